package io.mandate.verify.history;

import java.util.List;

/**
 * All that is known about one run of a store.
 *
 * @param firstRevision the revision of the first write
 * @param log all changes since then, as a watch of the whole store delivered them
 * @param operations all operations since then, in any order
 */
public record History(long firstRevision, List<LogEntry> log, List<ClientOperation> operations) {
    public History {
        log = List.copyOf(log);
        operations = List.copyOf(operations);
    }

    /** The verdict of {@link HistoryChecker}. */
    public List<Violation> violations() {
        return HistoryChecker.check(log, firstRevision, operations);
    }
}
