package io.mandate.spring.boot;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a call of a {@link LeaderOnly} or {@link WithLock} method may run, and in which term. An
 * implementation checks the leadership or acquires the lock.
 */
interface Gate {
    /**
     * Admits a call, perhaps after a wait.
     *
     * @param caller the terms that the caller works in
     * @return empty if the call is skipped
     */
    CompletableFuture<Optional<Admission>> admit(@Nullable CurrentTerm caller, CallerTransactions transactions);
}
