package io.mandate.election.guard.file;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An operation that was done.
 *
 * @param at by the clock of the writer's machine, in whole milliseconds
 */
record CompletedOperation(String id, String result, Instant at) {
    /** The result of an operation; empty if it is not among these. */
    static Optional<String> result(List<CompletedOperation> done, String id) {
        return done.stream()
                .filter(operation -> operation.id().equals(id))
                .map(CompletedOperation::result)
                .findFirst();
    }

    /**
     * The latest operations, up to a count, without those that are too old. Their age may be a difference of two
     * machines' clocks, so the last few are kept whatever their age: a successor repeats the last operations of its
     * predecessor.
     */
    static List<CompletedOperation> retained(List<CompletedOperation> done, Instant oldest, int count) {
        int latest = Math.max(0, done.size() - FileOptions.RETENTION_COUNT_MIN);
        List<CompletedOperation> kept = new ArrayList<>();
        for (int i = 0; i < done.size(); i++) {
            if (i >= latest || !done.get(i).at().isBefore(oldest)) {
                kept.add(done.get(i));
            }
        }
        return kept.subList(Math.max(0, kept.size() - count), kept.size());
    }

    /** These operations and the next one, without the oldest if there are more than {@code count}. */
    static List<CompletedOperation> with(List<CompletedOperation> done, CompletedOperation next, int count) {
        List<CompletedOperation> all = new ArrayList<>(done.subList(Math.max(0, done.size() + 1 - count), done.size()));
        all.add(next);
        return all;
    }
}
