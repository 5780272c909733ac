package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.index.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Builds the {@link Applied} result of a request, with a watch event for each change that the request added to the
 * history. If there are too many changes, the events are omitted, and watchers read them from the history. Used only by
 * the thread that applies commands.
 */
final class Changes {
    private Changes() {}

    /**
     * Returns the result of the request that was just applied.
     *
     * @param first the position in history of the request's first change; its changes run from there to the end of
     *     history
     */
    static Applied report(State state, long first, Outcome outcome, List<Applied.LeaseChange> leaseChanges) {
        long end = state.history.staged();
        if (!areFewEnough(end - first)) {
            return new Applied(outcome, List.of(), leaseChanges, new Applied.Omitted(putBytes(state, first, end)));
        }
        List<Event> events = end == first ? List.of() : new ArrayList<>((int) (end - first));
        for (long position = first; position < end; position++) {
            Version change = Objects.requireNonNull(state.history.at(position));
            events.add(change.toEvent(change.previous()));
        }
        return new Applied(outcome, events, leaseChanges);
    }

    /** Events take more memory than the keys that they are about, so only a bounded number is built. */
    private static boolean areFewEnough(long changes) {
        return changes <= Applied.EVENTS_MAX;
    }

    private static long putBytes(State state, long first, long end) {
        long bytes = 0;
        for (long position = first; position < end; position++) {
            Version change = Objects.requireNonNull(state.history.at(position));
            bytes += change.isTombstone() ? 0 : (long) change.key().length + change.valueBytes();
        }
        return bytes;
    }
}
