package io.mandate.election.guard.file;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The id and result of a completed {@link FileGuard#once} call. It is stored in the file's later versions, so that a
 * retry returns the same result instead of running the work again.
 *
 * @param at when it completed, by the clock of the writer's machine, in whole milliseconds
 * @param retention the retention of the guard that ran the operation
 */
record CompletedOperation(String id, String result, Instant at, Retention retention) {
    /**
     * The space for operations in a version's header. Only operations recorded under several different retention
     * settings can together exceed it.
     */
    static final int BYTES_MAX = 7 << 20;

    /** An upper bound of the header bytes that an operation needs besides its id and result. */
    private static final int OVERHEAD_BYTES = 96;

    /** A retention setting: how long operations are remembered, and how many operations with this setting are kept. */
    record Retention(Duration age, int count) {
        static final Retention DEFAULT =
                new Retention(FileOptions.RETENTION_AGE_DEFAULT, FileOptions.RETENTION_COUNT_DEFAULT);

        Retention {
            age = Duration.ofMillis(age.toMillis());
        }
    }

    /** The result of an operation; empty if it is not among these. */
    static Optional<String> result(List<CompletedOperation> done, String id) {
        return done.stream()
                .filter(operation -> operation.id().equals(id))
                .map(CompletedOperation::result)
                .findFirst();
    }

    /**
     * Returns the operations to keep in the next version. An operation is dropped if it is too old, or if too many
     * newer operations have the same retention. For each limit, the larger of the operation's own value and the
     * writer's applies. Operations are counted per retention, so that a busy guard does not displace those of a guard
     * with other settings. The last few are exempt from the age limit, because an age may be computed from two
     * machines' clocks, and a successor repeats the last operations of its predecessor.
     */
    static List<CompletedOperation> retained(List<CompletedOperation> done, Instant now, Retention writer) {
        List<CompletedOperation> kept = new ArrayList<>();
        Map<Retention, Integer> counts = new HashMap<>();
        for (int i = done.size() - 1; i >= 0; i--) {
            CompletedOperation operation = done.get(i);
            Retention own = operation.retention;
            boolean young = done.size() - i <= FileOptions.RETENTION_COUNT_MIN
                    || !operation.end().isBefore(now)
                    || !operation.at.plus(writer.age).isBefore(now);
            if (young && counts.merge(own, 1, Integer::sum) <= Math.max(own.count, writer.count)) {
                kept.add(operation);
            }
        }
        Collections.reverse(kept);
        return kept;
    }

    /**
     * Appends a new operation, and returns the operations to keep. If they do not fit into a version's header, those
     * whose retention expires first are dropped, but never the new one.
     */
    static List<CompletedOperation> with(List<CompletedOperation> done, CompletedOperation next) {
        List<CompletedOperation> all = new ArrayList<>(done);
        all.add(next);
        List<CompletedOperation> kept = retained(all, next.at, next.retention);
        long bytes = kept.stream().mapToLong(CompletedOperation::bytes).sum();
        while (bytes > BYTES_MAX) {
            CompletedOperation first =
                    Collections.min(kept.subList(0, kept.size() - 1), Comparator.comparing(CompletedOperation::end));
            kept.remove(first);
            bytes -= first.bytes();
        }
        return kept;
    }

    private Instant end() {
        return at.plus(retention.age);
    }

    /**
     * Returns an upper bound on this operation's size in the header. The id counts twice, because the
     * {@link VersionNote} may repeat it.
     */
    private int bytes() {
        return OVERHEAD_BYTES
                + 2 * id.getBytes(StandardCharsets.UTF_8).length
                + result.getBytes(StandardCharsets.UTF_8).length;
    }
}
