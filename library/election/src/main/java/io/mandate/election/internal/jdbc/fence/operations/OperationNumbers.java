package io.mandate.election.internal.jdbc.fence.operations;

import java.util.HashSet;
import java.util.Set;

/**
 * Numbers the operations of one resource that a term records in several lanes at once, where no row lock orders them. A
 * number whose transaction rolls back stays unused. Thread-safe.
 */
public final class OperationNumbers {
    private final Set<Long> taken = new HashSet<>();

    synchronized long after(long lastSeen) {
        long number = lastSeen + 1;
        while (!taken.add(number)) {
            number++;
        }
        return number;
    }
}
