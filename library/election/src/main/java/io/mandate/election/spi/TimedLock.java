package io.mandate.election.spi;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;

/** One acquisition of a lock of {@link TimedLocks}. Thread-safe: a change waits for the one that is under way. */
public final class TimedLock {
    private final LockKey key;
    private final LockTerm state;
    private final InstantSource clock;

    /** Two changes at once could leave the term with a later end than the key. */
    private final ReentrantLock changing = new ReentrantLock();

    TimedLock(LockKey key, LockTerm state, InstantSource clock) {
        this.key = key;
        this.state = state;
        this.clock = clock;
    }

    /**
     * The term, for guards. Its election is the kind, a slash and the lock's name. It ends as {@link TermEnd#OVERDUE}
     * when the lock's end has come on the wall clock or on the monotonic clock, whichever is first.
     */
    public Term term() {
        return state.term();
    }

    /**
     * Moves the end of the lock. The term gets an earlier end at once, and a later one when the store has taken it.
     * Waits for the store as {@link TimedLocks#tryAcquire} does, and begins no try after the present end.
     *
     * @return whether the term lasts; false if it was over, or another process has taken the lock
     * @throws TimedLockException if the store fails; the term then has the earlier of the two ends
     */
    public boolean moveEnd(Instant end) {
        changing.lock();
        try {
            if (state.remaining().isZero()) {
                return false;
            }
            LockTerm.Expiry expiry = LockTerm.Expiry.at(clock, end);
            if (end.isBefore(state.deadline())) {
                // The write may take effect without an answer.
                state.moveTo(expiry);
            }
            if (key.moveEnd(end, state.deadline())) {
                state.moveTo(expiry);
            } else {
                state.superseded();
            }
            return !state.remaining().isZero();
        } finally {
            changing.unlock();
        }
    }

    /**
     * Ends the term as {@link TermEnd#RESIGNED}, unless it is over, and then frees the lock. Never affects a later
     * holder. Waits for the store for up to the retry timeout, also on an interrupted thread.
     *
     * @param notBefore until when nobody may acquire the lock; a time in the past frees it at once
     * @throws TimedLockException if the store fails; the message says so if the release goes on in the background
     */
    public void release(Instant notBefore) {
        state.end(TermEnd.RESIGNED);
        changing.lock();
        try {
            key.release(notBefore);
        } finally {
            changing.unlock();
        }
    }
}
