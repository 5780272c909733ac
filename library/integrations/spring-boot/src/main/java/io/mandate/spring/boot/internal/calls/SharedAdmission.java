package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A reference count on a held lock or leadership ({@link Admission}). The call that obtained it, the transactions that
 * it works in, and later calls in those transactions each hold a share, and the lock or leadership is released together
 * with the last share. Thread-safe.
 */
public final class SharedAdmission {
    private final Object key;
    private final Admission admission;
    private final boolean hasHoldLimit;
    private int users = 1;

    private SharedAdmission(Object key, Admission admission, boolean hasHoldLimit) {
        this.key = key;
        this.admission = admission;
        this.hasHoldLimit = hasHoldLimit;
    }

    /**
     * Makes an admission shareable, and returns the first share, which belongs to the admitted call.
     *
     * @param key identifies the lock or election within its application context
     */
    public static Admission of(Object key, Admission admission, boolean hasHoldLimit) {
        return new SharedAdmission(key, admission, hasHoldLimit).share();
    }

    Object key() {
        return key;
    }

    Term term() {
        return admission.term();
    }

    /** Returns another share; empty if the last share was released. */
    synchronized Optional<Admission> enter() {
        if (users == 0) {
            return Optional.empty();
        }
        users++;
        return Optional.of(share());
    }

    private Admission share() {
        return new Admission(term(), this::leave, this);
    }

    private CompletableFuture<Void> leave() {
        synchronized (this) {
            if (--users > 0) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return admission.leave();
    }

    /**
     * Throws if the term was lost. A term that ended at its hold limit does not count as lost, because by setting that
     * limit the application has chosen to continue without the lock.
     */
    void requireHeld() {
        try {
            term().requireValid(Duration.ZERO);
        } catch (TermEndedException over) {
            if (!hasHoldLimit || !over.reason().equals(Optional.of(TermEnd.OVERDUE))) {
                throw new TermEndedException(
                        "the transaction is rolled back, because another instance may have taken over"
                                + " the work of a call in it: "
                                + over.getMessage() + "; run the transaction again",
                        over.reason().orElse(null));
            }
        }
    }
}
