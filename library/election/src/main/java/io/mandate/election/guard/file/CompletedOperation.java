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
    /** The space for operations in a version's header. Only several retentions together can exceed it. */
    static final int BYTES_MAX = 7 << 20;

    /** An upper bound of the header bytes that an operation needs besides its id and result. */
    private static final int OVERHEAD_BYTES = 96;

    /** For how long operations are remembered, and how many of those with this retention. */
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
     * The operations that their own retention or the writer's still covers. Each retention counts only its own
     * operations, so a busy guard does not displace those of another one. An age may be a difference of two machines'
     * clocks, so the last few are kept whatever their age: a successor repeats the last operations of its predecessor.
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

    /** The retained operations and the next one. If they do not fit a version, those that end first are dropped. */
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

    /** The id may be in the head twice: see {@link VersionNote}. */
    private int bytes() {
        return OVERHEAD_BYTES
                + 2 * id.getBytes(StandardCharsets.UTF_8).length
                + result.getBytes(StandardCharsets.UTF_8).length;
    }
}
