package io.mandate.keyspace.api;

import java.util.List;

/** A part of the keyspace's history, unless its start was compacted. */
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

    /** The events of {@code revision} alone are above the query's bound; earlier revisions have none for it. */
    record TooLarge(long revision) implements HistoryPage {}

    /** The requested revision is older than {@code compactedRevision}. */
    record Compacted(long compactedRevision) implements HistoryPage {}
}
