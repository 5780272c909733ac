package io.mandate.keyspace;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.HistoryPage;
import io.mandate.keyspace.api.HistoryQuery;
import io.mandate.keyspace.index.Version;
import io.mandate.keyspace.state.State;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads one page of past events for a watcher, while the keyspace's writer thread goes on applying commands. A page has
 * a bounded size and never splits a revision.
 */
final class HistoryReader {
    /**
     * The number of changes of one revision after which the reader tries to find the remaining matches in the key
     * index, instead of scanning on.
     */
    static final int LARGE_REVISION_CHANGES = 1_024;

    /** The maximum number of keys that {@link #selectRestByIndex} looks up before it gives up. */
    private static final int LOOKED_UP_KEYS_MAX = 256;

    private final State state;
    private final HistoryQuery query;
    private final long compacted;
    private final List<Version> selected = new ArrayList<>();
    private long bytes;
    private long position;

    private HistoryReader(State state, HistoryQuery query) {
        this.state = state;
        this.query = query;
        this.compacted = state.compactedRevision();
    }

    static HistoryPage read(State state, long fromRevision, HistoryQuery query, int changesMax) {
        HistoryReader reader = new HistoryReader(state, query);
        if (fromRevision < reader.compacted) {
            return new HistoryPage.Compacted(reader.compacted);
        }
        HistoryPage page = reader.page(fromRevision, changesMax);
        return state.cutRevision() > fromRevision ? new HistoryPage.Compacted(state.compactedRevision()) : page;
    }

    static List<Event> eventsOf(State state, long revision, HistoryQuery query) {
        HistoryReader reader = new HistoryReader(
                state,
                new HistoryQuery(
                        query.keys(), query.puts(), query.deletes(), query.previousKeyValues(), Long.MAX_VALUE));
        if (revision < reader.compacted) {
            return List.of();
        }
        reader.position = state.historyPosition(revision);
        reader.select(revision);
        return state.cutRevision() > revision ? List.of() : reader.new SelectedEvents();
    }

    private final class SelectedEvents extends AbstractList<Event> {
        @Override
        public Event get(int index) {
            return event(selected.get(index));
        }

        @Override
        public int size() {
            return selected.size();
        }
    }

    private HistoryPage page(long fromRevision, int changesMax) {
        long latest = state.revision();
        position = state.historyPosition(fromRevision);
        long start = position;
        for (Version first = state.historyAt(position);
                first != null && first.modRevision() <= latest;
                first = state.historyAt(position)) {
            long revision = first.modRevision();
            if (position - start >= changesMax) {
                return events(selected, revision, latest);
            }
            int before = selected.size();
            if (!select(revision)) {
                return before == 0
                        ? new HistoryPage.TooLarge(revision)
                        : events(selected.subList(0, before), revision, latest);
            }
        }
        return events(selected, Math.max(fromRevision, latest + 1), latest);
    }

    /**
     * Adds the changes of a revision that match the query to the page, and advances the position past the revision.
     * Returns false if the page gets too large.
     */
    private boolean select(long revision) {
        long start = position;
        int before = selected.size();
        for (Version change = state.historyAt(position);
                change != null && change.modRevision() == revision && bytes <= query.bytesMax();
                change = state.historyAt(position)) {
            if (isOfWantedKind(change) && query.keys().contains(Bytes.owning(change.key()))) {
                add(change);
            }
            if (++position - start == LARGE_REVISION_CHANGES && selectRestByIndex(revision, before)) {
                position = state.historyPosition(revision + 1);
            }
        }
        return bytes <= query.bytesMax();
    }

    /**
     * Tries to find a revision's remaining matches in the key index, so that a watcher of a few keys need not scan a
     * delete of millions. The index does not know the order of changes, so this works only if at most one match
     * remains. Returns false if the caller must go on scanning.
     */
    private boolean selectRestByIndex(long revision, int selectedBefore) {
        List<Version> found = selected.subList(selectedBefore, selected.size());
        List<Version> missing = new ArrayList<>();
        int keys = 0;
        for (Version head : state.newestVersions(query.keys())) {
            for (Version change = head.at(revision);
                    change != null && change.modRevision() == revision;
                    change = change.older()) {
                if (isOfWantedKind(change) && !found.contains(change)) {
                    missing.add(change);
                }
            }
            if (++keys > LOOKED_UP_KEYS_MAX || missing.size() > 1) {
                return false;
            }
        }
        // Give up if the trimmer has reached this revision. If a key changed twice in it, the index may have lost the
        // first change.
        if (state.cutRevision() >= revision) {
            return false;
        }
        missing.forEach(this::add);
        return true;
    }

    private boolean isOfWantedKind(Version change) {
        return change.isTombstone() ? query.deletes() : query.puts();
    }

    private void add(Version change) {
        selected.add(change);
        bytes += AnswerSize.of(event(change));
    }

    private Event event(Version change) {
        return change.toEvent(query.previousKeyValues() && change.modRevision() > compacted ? change.previous() : null);
    }

    private HistoryPage events(List<Version> changes, long nextRevision, long latest) {
        return new HistoryPage.Events(changes.stream().map(this::event).toList(), nextRevision, latest);
    }
}
