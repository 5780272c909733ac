package io.mandate.election;

import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.lock.LockDriver;
import io.mandate.election.internal.elections.lock.ThreadHoldings;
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
 * A fair lock in a store, for short critical sections. Callers acquire the lock in the order of their requests, and
 * threads of one process exclude each other like threads of different processes. The lock is an election in which every
 * acquisition is a candidate; it keeps no history.
 *
 * <p>The lock is lost when its lease expires, so the protected resource needs a guard: each {@link LockHandle} has a
 * term with a fencing token. No thread is interrupted when the lock is lost; {@link Term#ended} and
 * {@link Term#requireValid} report the loss. The handle of a lost lock must still be closed. Unlocking takes one
 * request to the store.
 *
 * <p>A lock object that is not in use takes no resources of the library, so it is cheap to create one for each key. The
 * shared lease stays until all lock objects with the same store and TTL are closed, or until their runtime is closed.
 *
 * <p>A lock from {@link ElectionBuilder#lock} is not reentrant: a thread that holds the lock and acquires it again
 * waits for itself. A lock from {@link ElectionBuilder#reentrantLock} is reentrant:
 *
 * <ul>
 *   <li>A thread that holds the lock acquires it again at once, without a request to the store and ahead of all
 *       waiters. The thread gets another handle with the same term.
 *   <li>The lock is released when all handles are closed, in any order and by any thread.
 *   <li>If the lock is lost, all handles report the loss. Until the thread has closed all its handles, acquiring the
 *       lock again throws a {@link TermEndedException}, because a new term would hide from the outer critical section
 *       that other callers may have held the lock.
 *   <li>A handle from {@link #acquireAsync} belongs to no thread. That method is never reentrant: it waits for the lock
 *       even if the calling thread holds it.
 * </ul>
 *
 * <p>If a {@linkplain ElectionMove move} has taken the lock to a store that this process does not follow, every attempt
 * to acquire it fails at once with a {@link LockMovedException}.
 *
 * <p>This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class DistributedLock implements AutoCloseable {
    /** The longest timeout that {@link Duration#toNanos} accepts. A longer timeout means waiting for ever. */
    private static final Duration WAIT_MAX = Duration.ofNanos(Long.MAX_VALUE);

    private final LockDriver<LockHandle> driver;
    private final @Nullable ThreadHoldings holdings;

    DistributedLock(ElectionSettings settings, Optional<Duration> holdLimit, boolean reentrant) {
        this.driver = new LockDriver<>(settings, holdLimit, LockHandle::new);
        this.holdings = reentrant ? new ThreadHoldings() : null;
    }

    /**
     * Waits until the lock is acquired.
     *
     * @return the handle, which the caller closes to release the lock
     * @throws InterruptedException if the calling thread was interrupted; the lock is not acquired
     * @throws CandidateClosedException if this lock object or its store was closed while the call waited
     * @throws TermEndedException if this lock is reentrant, and the thread has lost the lock and not closed all its
     *     handles
     * @throws IllegalStateException if this lock object is closed
     */
    public LockHandle acquire() throws InterruptedException {
        return acquire(true, WAIT_MAX).orElseThrow();
    }

    /**
     * Waits until the lock is acquired or the timeout has passed.
     *
     * <p>On a store without native leases, the lease of a dead holder ends one TTL after this process first saw that
     * lease, even if the timeout is shorter. A later call then acquires the lock.
     *
     * @param timeout the longest wait, including the requests to the store. With zero or less, this method behaves like
     *     {@link #tryAcquire()}, which waits for the store without a timeout
     * @return the handle, or an empty optional if the lock was not acquired in time
     * @throws InterruptedException if the calling thread was interrupted; the lock is not acquired
     * @throws CandidateClosedException if this lock object or its store was closed while the call waited
     * @throws TermEndedException if this lock is reentrant, and the thread has lost the lock and not closed all its
     *     handles
     * @throws IllegalStateException if this lock object is closed
     */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        Objects.requireNonNull(timeout, "timeout");
        return timeout.isZero() || timeout.isNegative()
                ? tryAcquire()
                : acquire(true, timeout.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : timeout);
    }

    /**
     * Acquires the lock if no other caller holds it or waits for it. This method blocks until the store has answered.
     *
     * <p>On a store without native leases, this method first observes a holder that has missed its renewals, until the
     * holder renews its lease or the lease has expired. The first call after the death of a holder therefore takes up
     * to one TTL, and acquires the lock.
     *
     * @return the handle, or an empty optional if the lock is not free
     * @throws InterruptedException if the calling thread was interrupted; the lock is not acquired
     * @throws CandidateClosedException if this lock object or its store was closed while the call waited
     * @throws TermEndedException if this lock is reentrant, and the thread has lost the lock and not closed all its
     *     handles
     * @throws IllegalStateException if this lock object is closed
     */
    public Optional<LockHandle> tryAcquire() throws InterruptedException {
        return acquire(false, WAIT_MAX);
    }

    /**
     * Acquires the lock within the timeout; empty if it was not acquired.
     *
     * @param waits false to give up if another caller holds the lock or waits for it
     */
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
            LockMovedException.rethrowFrom(left);
            if (waits || driver.isClosed()) {
                throw new CandidateClosedException(
                        "lock " + driver.name()
                                + " or its store was closed while a thread waited for it: build a new lock object",
                        left);
            }
            return Optional.empty();
        }
    }

    /**
     * Returns another handle if the calling thread already holds this reentrant lock, and otherwise empty. Throws if
     * the lock is closed or the thread is interrupted.
     */
    private Optional<LockHandle> acquireAgain() throws InterruptedException {
        driver.requireOpen();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return holdings == null ? Optional.empty() : holdings.again().map(LockHandle::new);
    }

    /**
     * Requests the lock without blocking, and returns a future that completes when the lock is acquired. The future
     * fails with a {@link CancellationException} if this lock object or its store is closed first.
     *
     * <p>Cancelling the future withdraws the request, and so does completing the future in any other way, for example
     * by {@code orTimeout}. If the lock was acquired at that moment and the handle was not taken out of the future, the
     * lock is released.
     *
     * @throws IllegalStateException if this object is closed
     */
    public CompletableFuture<LockHandle> acquireAsync() {
        return driver.begin(true).held();
    }

    /**
     * Requests the lock without blocking, and gives up if the lock is not free. The future behaves like that of
     * {@link #acquireAsync}, but also fails with a {@link CancellationException} if another caller holds the lock or
     * waits for it.
     */
    public CompletableFuture<LockHandle> tryAcquireAsync() {
        return driver.begin(false).held();
    }

    /** Starts to {@linkplain #close close} this lock object, and returns a future that completes when it is closed. */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Closes this lock object: withdraws all its pending requests, and gives up its share of the lease. If the lock is
     * held, the holder keeps the lock and the lease until it unlocks. A lock whose handle was not taken out of its
     * future is released.
     *
     * <p>This method waits for the store, but not for holders of the lock. If an earlier attempt timed out behind a
     * dead holder, this method also waits until the lease of that holder has ended. Further calls have no effect.
     */
    @Override
    public void close() {
        closeAsync().join();
    }
}
