package io.mandate.spring.boot.internal.calls;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a call of a {@code LeaderOnly} or {@code WithLock} method may run, and in which term. An
 * implementation checks the leadership or acquires the lock.
 */
public interface Gate {
    /**
     * Admits a call, perhaps after a wait.
     *
     * @param caller the terms that the caller works in
     * @return empty if the call is skipped
     */
    CompletableFuture<Optional<Admission>> admit(@Nullable TermScope caller, CallerTransactions transactions);
}
