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

    /** Returns the part that a log which has ended early can judge: without the answers of later revisions. */
    public History upToEndOfLog() {
        long last = log.isEmpty() ? firstRevision - 1 : log.getLast().revision();
        return new History(
                firstRevision,
                log,
                operations.stream()
                        .filter(operation -> revisionOf(operation) <= last)
                        .toList());
    }

    private static long revisionOf(ClientOperation operation) {
        return operation instanceof ClientOperation.Write write
                ? write.revision()
                : ((ClientOperation.Read) operation).revision();
    }

    /** The verdict of {@link HistoryChecker}. */
    public List<Violation> violations() {
        return HistoryChecker.check(log, firstRevision, operations);
    }
}
