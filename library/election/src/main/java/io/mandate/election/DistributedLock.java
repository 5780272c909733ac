package io.mandate.election;

import io.mandate.election.internal.candidate.ElectionSettings;
import io.mandate.election.internal.lock.LockDriver;
import io.mandate.election.internal.lock.ThreadHoldings;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A lock in a store, for short critical sections: an election of which every acquisition is a candidate. First come,
 * first served. Threads of one process exclude each other like those of different processes. No history is kept.
 *
 * <p>As with every lock that can be lost to time, the resource needs a guard: the {@link LockHandle} has a term with a
 * fencing token. No thread is interrupted when the lock is lost; {@link Term#ended} and {@link Term#requireValid}
 * report it. Close the handle then too. Unlocking takes one request to the store.
 *
 * <p>A lock object that is not held needs no memory of the library, so making one for each key is cheap. But the lease
 * stays until all lock objects with its store and TTL are closed, or their runtime is.
 *
 * <p>A lock from {@link ElectionBuilder#lock} is not reentrant: a thread that holds it and acquires it again waits for
 * itself. A lock from {@link ElectionBuilder#reentrantLock} is:
 *
 * <ul>
 *   <li>A thread that holds the lock acquires it again at once, without the store and before all that wait. It gets
 *       another handle of the same term.
 *   <li>The lock is unlocked when all handles are closed, in any order and by any thread.
 *   <li>If the lock is lost, all handles report it. Until the thread has closed them, acquiring again fails with a
 *       {@link TermEndedException}: another term would hide from the outer section that others may have had the lock.
 *   <li>A handle from {@link #acquireAsync} belongs to no thread. That method never acquires again, but waits for the
 *       lock also if the calling thread holds it.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class DistributedLock implements AutoCloseable {
    /** {@link Duration#toNanos} refuses longer ones, which mean for ever. */
    private static final Duration WAIT_MAX = Duration.ofNanos(Long.MAX_VALUE);

    private final LockDriver<LockHandle> driver;
    private final @Nullable ThreadHoldings holdings;

    DistributedLock(ElectionSettings settings, Optional<Duration> holdLimit, boolean reentrant) {
        this.driver = new LockDriver<>(settings, holdLimit, LockHandle::new);
        this.holdings = reentrant ? new ThreadHoldings() : null;
    }

    /**
     * Waits for the lock.
     *
     * @return close it to unlock
     * @throws InterruptedException if the calling thread was interrupted; it has not acquired the lock
     * @throws CandidateClosedException if this object or its store was closed while the call waited
     * @throws TermEndedException if this lock is reentrant, and the thread has lost it and not closed all handles
     * @throws IllegalStateException if this object is closed
     */
    public LockHandle acquire() throws InterruptedException {
        return acquire(true, WAIT_MAX).orElseThrow();
    }

    /**
     * Waits for the lock, but no longer than this; empty if it could not be acquired in time. On a store without
     * leases, the lease of a dead holder ends a TTL after this process first saw it, also if the timeout is shorter: a
     * later call then acquires the lock.
     *
     * @param timeout includes the store's answers; zero or less is {@link #tryAcquire()}, which waits for them
     * @throws InterruptedException as {@link #acquire}
     * @throws CandidateClosedException as {@link #acquire}
     * @throws TermEndedException as {@link #acquire}
     * @throws IllegalStateException as {@link #acquire}
     */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        Objects.requireNonNull(timeout, "timeout");
        return timeout.isZero() || timeout.isNegative()
                ? tryAcquire()
                : acquire(true, timeout.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : timeout);
    }

    /**
     * Acquires the lock if no other holds it or waits for it; empty otherwise. Waits for the store's answers.
     *
     * <p>On a store without leases, a holder that has missed its renewals is observed first, until it renews or its
     * lease may be ended. So the first call after a holder's death takes up to a TTL, and acquires the lock.
     *
     * @throws InterruptedException as {@link #acquire}
     * @throws CandidateClosedException as {@link #acquire}
     * @throws TermEndedException as {@link #acquire}
     * @throws IllegalStateException as {@link #acquire}
     */
    public Optional<LockHandle> tryAcquire() throws InterruptedException {
        return acquire(false, WAIT_MAX);
    }

    /** @param waits false to give up if another holds the lock or waits for it */
    private Optional<LockHandle> acquire(boolean waits, Duration timeout) throws InterruptedException {
        Optional<LockHandle> again = acquireAgain();
        if (again.isPresent()) {
            return again;
        }
        LockDriver<LockHandle>.Acquisition acquisition = driver.begin(waits);
        try {
            LockHandle acquired = acquisition.held().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return Optional.of(holdings == null ? acquired : new LockHandle(holdings.first(acquired.holding())));
        } catch (TimeoutException late) {
            acquisition.giveUp();
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            acquisition.giveUp();
            throw interrupted;
        } catch (ExecutionException | CancellationException left) {
            if (waits || driver.isClosed()) {
                throw new CandidateClosedException(
                        "lock " + driver.name()
                                + " or its store was closed while a thread waited for it: make another one",
                        left);
            }
            return Optional.empty();
        }
    }

    /** Refuses what an acquisition from the store refuses too. */
    private Optional<LockHandle> acquireAgain() throws InterruptedException {
        if (holdings == null) {
            return Optional.empty();
        }
        driver.requireOpen();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return holdings.again().map(LockHandle::new);
    }

    /**
     * As {@link #acquire}, without waiting. Cancelling the future gives up, as does anything else that completes it,
     * such as {@code orTimeout}. A lock that was acquired by then, and whose handle was not taken out of the future, is
     * unlocked. Fails with a {@link CancellationException} if this object or its store is closed meanwhile.
     *
     * @throws IllegalStateException if this object is closed
     */
    public CompletableFuture<LockHandle> acquireAsync() {
        return driver.begin(true).held();
    }

    /**
     * As {@link #acquireAsync}, but fails with a {@link CancellationException} if another holds the lock or waits for
     * it.
     */
    public CompletableFuture<LockHandle> tryAcquireAsync() {
        return driver.begin(false).held();
    }

    /** As {@link #close}, without waiting. */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Ends all waiting for the lock by this object, and gives the lease back; if the lock is held, when it is unlocked.
     * A lock whose handle was not taken out of its future is unlocked. Waits for the store, not for holders of the
     * lock; after an attempt that gave up on a dead holder, also until its lease has ended. Harmless when repeated.
     */
    @Override
    public void close() {
        closeAsync().join();
    }
}
