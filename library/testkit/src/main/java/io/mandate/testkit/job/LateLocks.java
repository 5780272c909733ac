package io.mandate.testkit.job;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the work of one run that holds a distributed lock, but sees data from before that lock. Such work can undo what
 * the lock's last holder wrote. Thread-safe.
 */
final class LateLocks {
    private record Lock(String name, BooleanSupplier isHeld) {}

    private final List<Lock> requested = new ArrayList<>();

    /** The first work that used stale data under each lock, by the name of the lock. */
    private final Map<String, String> staleWork = new LinkedHashMap<>();

    private final Set<String> judgedByFramework = new HashSet<>();

    synchronized void requested(String lock, BooleanSupplier isHeld) {
        requested.add(new Lock(lock, isHeld));
    }

    /** Returns how many locks the run has requested so far. */
    synchronized int count() {
        return requested.size();
    }

    /**
     * Records a statement as stale under each held lock that was requested after the statement's snapshot began.
     *
     * @param locksBefore how many locks the run had requested when the snapshot began
     */
    synchronized void usesSnapshot(Step step, int locksBefore) {
        for (Lock lock : requested.subList(locksBefore, requested.size())) {
            if (lock.isHeld.getAsBoolean() && !judgedByFramework.contains(lock.name)) {
                staleWork.putIfAbsent(lock.name, step.toString());
            }
        }
    }

    synchronized void judged(String lock, @Nullable String stale) {
        if (judgedByFramework.add(lock)) {
            staleWork.remove(lock);
        }
        if (stale != null) {
            staleWork.putIfAbsent(lock, stale);
        }
    }

    /** Describes the first finding, as the rest of a sentence that begins with the job's name. */
    synchronized Optional<String> finding() {
        return staleWork.entrySet().stream()
                .findFirst()
                .map(first -> "takes the lock " + first.getKey() + " after its transaction has begun a snapshot or"
                        + " loaded entities, so " + first.getValue() + " can undo what the lock's last holder wrote."
                        + " Make each locked call a piece or a transaction of its own, pass a guard's fence under the"
                        + " lock, or use READ COMMITTED and load the entities under the lock");
    }
}
