package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.internal.run.Terms;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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
    CompletableFuture<Optional<Admission>> admit(Terms caller, CallerTransactions transactions);

    /** Puts an admitted call under the guard that its method asks for. */
    default ThreadScope guard(Term term) {
        return ThreadScope.NONE;
    }
}
