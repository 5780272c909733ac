package io.mandate.election.spi;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One acquisition of a lock from {@link TimedLocks}. This class is thread-safe: a change of the lock waits for a change
 * that is in progress.
 *
 * @apiNote For integrations.
 */
public final class TimedLock {
    private final LockKey key;
    private final LockTerm state;
    private final InstantSource clock;

    /** Serialises changes, because two concurrent changes could leave the term with a later end than the key. */
    private final ReentrantLock changing = new ReentrantLock();

    TimedLock(LockKey key, LockTerm state, InstantSource clock) {
        this.key = key;
        this.state = state;
        this.clock = clock;
    }

    /**
     * Returns the term of this acquisition, for guards. The name of its election is the kind, a slash and the lock's
     * name. The term ends as {@link TermEnd#OVERDUE} when the lock expires by the wall clock or by the monotonic clock,
     * whichever comes first.
     */
    public Term term() {
        return state.term();
    }

    /**
     * Changes the time at which the lock expires. An earlier time applies to the term at once, and a later time applies
     * when the store has accepted it. This method waits for the store as {@link TimedLocks#tryAcquire} does, and starts
     * no attempt after the current expiry.
     *
     * @return true if the term continues; false if the term has ended, or another process has taken the lock
     * @throws TimedLockException if the store fails; the term then ends at the earlier of the two times
     */
    public boolean moveEnd(Instant end) {
        changing.lock();
        try {
            if (state.remaining().isZero()) {
                return false;
            }
            LockTerm.Expiry expiry = LockTerm.Expiry.at(clock, end);
            if (end.isBefore(state.deadline())) {
                // Shorten the term before the write, because the write may take effect without an answer.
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

    /** As {@link #moveEnd}, unless the holder has meanwhile chosen a later time. */
    void prolong(Instant end) {
        changing.lock();
        try {
            if (end.isAfter(state.deadline())) {
                moveEnd(end);
            }
        } finally {
            changing.unlock();
        }
    }

    /**
     * Ends the term as {@link TermEnd#RESIGNED}, unless it has already ended, and then releases the lock. The release
     * never affects a later holder. This method waits for the store for up to the retry timeout, even on an interrupted
     * thread.
     *
     * @param notBefore the time until which no process may acquire the lock; a time in the past frees the lock at once
     * @throws TimedLockException if the store fails; the message says so if the release continues in the background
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
