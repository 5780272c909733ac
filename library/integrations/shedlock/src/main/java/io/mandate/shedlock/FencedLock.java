package io.mandate.shedlock;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A lock of ShedLock that has a term. After {@link #extend} has succeeded, use the lock that it returned. Thread-safe.
 */
public final class FencedLock implements SimpleLock {
    /** Locks that are left to expire are never unlocked; beyond so many, a thread forgets its oldest. */
    private static final int NESTED_MAX = 1_000;

    private static final ThreadLocal<Deque<Term>> OF_THREAD = ThreadLocal.withInitial(LinkedBlockingDeque::new);

    private final LockKey key;
    private final LockTerm state;
    private final LockConfiguration configuration;
    private final Deque<Term> ofAcquirer;
    private final AtomicBoolean used = new AtomicBoolean();

    private FencedLock(LockKey key, LockTerm state, LockConfiguration configuration, Deque<Term> ofAcquirer) {
        this.key = key;
        this.state = state;
        this.configuration = configuration;
        this.ofAcquirer = ofAcquirer;
    }

    static FencedLock begin(LockKey key, LockTerm state, LockConfiguration configuration) {
        Deque<Term> terms = OF_THREAD.get();
        if (terms.size() >= NESTED_MAX) {
            terms.pollFirst();
        }
        terms.addLast(state.term());
        return new FencedLock(key, state, configuration, terms);
    }

    static Term innermostTerm() {
        Term term = OF_THREAD.get().peekLast();
        if (term == null) {
            throw new IllegalStateException(
                    "this thread holds no lock of a MandateLockProvider: get the term in the locked"
                            + " method, and pass it on");
        }
        return term;
    }

    /** The term, for guards: the same through all extensions. Its deadline is the end of {@code lockAtMostFor}. */
    public Term term() {
        return state.term();
    }

    /** Also after an extension that has failed. Never affects a later holder of the lock. */
    @Override
    public void unlock() {
        use();
        ofAcquirer.removeLastOccurrence(term());
        state.end(TermEnd.RESIGNED);
        key.release(configuration.getLockAtLeastUntil());
    }

    @Override
    public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
        LockConfiguration next =
                new LockConfiguration(ClockProvider.now(), configuration.getName(), lockAtMostFor, lockAtLeastFor);
        use();
        boolean extended = false;
        try {
            extended = moveTo(LockTerm.Expiry.at(next.getLockAtMostUntil()));
        } finally {
            used.set(extended);
        }
        return extended ? Optional.of(new FencedLock(key, state, next, ofAcquirer)) : Optional.empty();
    }

    private boolean moveTo(LockTerm.Expiry expiry) {
        if (state.remaining().isZero()) {
            return false;
        }
        if (expiry.wallTime().isBefore(state.deadline())) {
            // The write may take effect without an answer.
            state.moveTo(expiry);
        }
        if (key.moveEnd(expiry.wallTime(), state.deadline())) {
            state.moveTo(expiry);
        } else {
            state.superseded();
        }
        return !state.remaining().isZero();
    }

    private void use() {
        if (used.getAndSet(true)) {
            throw new IllegalStateException("lock " + configuration.getName()
                    + " was unlocked or extended: use the lock that extend() returned");
        }
    }
}
