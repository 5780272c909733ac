package io.mandate.keyspace.api;

import java.util.List;

/**
 * The result of a {@link HistoryQuery}: a page of events, or the notice that the requested revision was compacted or is
 * too large for a page.
 */
public sealed interface HistoryPage {

    /**
     * The events of complete revisions, in order.
     *
     * @param nextRevision the first revision of the next page
     * @param storeRevision the latest revision when the page was read
     */
    record Events(List<Event> events, long nextRevision, long storeRevision) implements HistoryPage {
        public Events {
            events = List.copyOf(events);
        }

        /** Whether the page includes the latest revision. */
        public boolean isCaughtUp() {
            return nextRevision > storeRevision;
        }
    }

    /**
     * The events of {@code revision} alone exceed the query's size limit. The requested revisions before it have no
     * events that match the query.
     */
    record TooLarge(long revision) implements HistoryPage {}

    /** The requested revision is older than {@code compactedRevision}. */
    record Compacted(long compactedRevision) implements HistoryPage {}
}
