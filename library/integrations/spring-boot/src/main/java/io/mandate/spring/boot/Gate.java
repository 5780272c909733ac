package io.mandate.spring.boot;

import org.jspecify.annotations.Nullable;
import java.util.concurrent.CompletableFuture;
import java.util.Optional;
/** Decides whether an intercepted call runs, and in which term. */
interface Gate {
    /**
     * Admits a call, perhaps after a wait.
     *
     * @param caller the terms that the caller works in
     * @return empty if the call is skipped
     */
    CompletableFuture<Optional<Admission>> admit(@Nullable CurrentTerm caller, CallerTransactions transactions);
}
