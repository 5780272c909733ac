package io.mandate.verify.history;

import io.mandate.verify.history.ClientOperation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A part of one key's history that can be judged alone. The history is linearizable if and only if all its windows are.
 *
 * @param initial the value of the key before the window
 * @param operations in the order of their calls, all with a known outcome
 */
record Window(long initial, List<RegisterOperation> operations) {

    /**
     * Cuts after each operation that overlaps no other. Every order has it at that place, and its answer tells the
     * value after it.
     */
    static List<Window> cut(List<RegisterOperation> history) {
        List<RegisterOperation> operations = decided(history);
        List<Window> windows = new ArrayList<>();
        long initial = RegisterOperation.ABSENT;
        long busyUntilNanos = Long.MIN_VALUE;
        int from = 0;
        for (int next = 1; next <= operations.size(); next++) {
            RegisterOperation last = operations.get(next - 1);
            if (next == operations.size()
                    || (busyUntilNanos < last.callNanos()
                            && last.returnNanos() < operations.get(next).callNanos())) {
                windows.add(new Window(initial, operations.subList(from, next)));
                initial = last.valueAfter();
                from = next;
            }
            busyUntilNanos = Math.max(busyUntilNanos, last.returnNanos());
        }
        return windows;
    }

    /**
     * A write without an answer would overlap all that follows. Values are unique, so if its value was seen, it took
     * effect before the first such answer. Otherwise nothing depends on it, and it is left out.
     */
    private static List<RegisterOperation> decided(List<RegisterOperation> history) {
        Map<Long, Long> firstSeenNanos = new HashMap<>();
        history.stream()
                .filter(RegisterOperation::sees)
                .forEach(operation -> firstSeenNanos.merge(operation.seen(), operation.returnNanos(), Math::min));
        List<RegisterOperation> decided = new ArrayList<>();
        for (RegisterOperation operation : history) {
            Long seenNanos = firstSeenNanos.get(operation.value());
            if (operation.outcome() != Outcome.UNKNOWN) {
                decided.add(operation);
            } else if (seenNanos != null) {
                decided.add(operation.appliedUntil(Math.max(operation.callNanos(), seenNanos)));
            }
        }
        return decided;
    }
}
