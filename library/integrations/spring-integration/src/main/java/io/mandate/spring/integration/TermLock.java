package io.mandate.spring.integration;

import io.mandate.election.CandidateClosedException;
import io.mandate.election.DistributedLock;
import io.mandate.election.LockHandle;
import io.mandate.election.LockMovedException;
import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.dao.CannotAcquireLockException;

/**
 * A reentrant lock from a {@link MandateLockRegistry}. The lock can be lost while it is held, for example during a long
 * pause, so pass its {@link #term} to a guard.
 *
 * <p>If a thread acquires a lost lock again before unlocking it, the call throws
 * {@link io.mandate.election.TermEndedException}. If the lock has moved to a store that this process does not follow,
 * every acquisition throws {@link CannotAcquireLockException}. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class TermLock implements Lock {
    private static final long ANSWER_SECONDS_MAX = 10;

    record Owner(String lock, Thread thread) {}

    record Holding(LockHandle handle, int count) {}

    private final String name;
    private final Supplier<DistributedLock> locks;
    private final BooleanSupplier storeAnswers;
    private final Map<Owner, Holding> holdings;

    TermLock(String name, Supplier<DistributedLock> locks, BooleanSupplier storeAnswers, Map<Owner, Holding> holdings) {
        this.name = name;
        this.locks = locks;
        this.storeAnswers = storeAnswers;
        this.holdings = holdings;
    }

    /**
     * Returns the term in which the current thread holds the lock.
     *
     * @throws IllegalMonitorStateException if the current thread has not acquired the lock
     */
    public Term term() {
        return holding().handle.term();
    }

    /**
     * Waits until the lock is acquired. There is no timeout, even while the store does not answer.
     *
     * @throws CannotAcquireLockException if the store is closed during the wait
     */
    @Override
    public void lock() {
        if (!reenter()) {
            try (DistributedLock lock = locks.get()) {
                hold(lock.acquireAsync().join());
            } catch (CancellationException closed) {
                requireNotMoved(closed);
                throw storeClosed(closed);
            }
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        var _ = tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }

    /**
     * Acquires the lock if no other thread or process holds it or waits for it. If the holder seems to be dead, this
     * method waits for the holder's lease to expire, like {@link DistributedLock#tryAcquire()}.
     *
     * @throws CannotAcquireLockException if the store does not answer within 10 s
     */
    @Override
    public boolean tryLock() {
        if (reenter()) {
            return true;
        }
        DistributedLock lock = locks.get();
        try {
            hold(whileStoreAnswers(lock.tryAcquireAsync()));
            return true;
        } catch (CancellationException taken) {
            requireNotMoved(taken);
            return false;
        } catch (CompletionException late) {
            throw new CannotAcquireLockException(
                    "lock " + name + ": no answer of the store within " + ANSWER_SECONDS_MAX + " s; the log says why",
                    late);
        } finally {
            lock.closeAsync();
        }
    }

    /**
     * Waits for an attempt to acquire the lock, for as long as the store keeps answering. There is no fixed timeout,
     * because the attempt may have to wait until a dead holder's lease expires.
     */
    private LockHandle whileStoreAnswers(CompletableFuture<LockHandle> attempt) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return attempt.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
                } catch (InterruptedException ignoredByTryLock) {
                    interrupted = true;
                } catch (ExecutionException failed) {
                    throw new CompletionException(failed.getCause());
                } catch (TimeoutException late) {
                    if (!storeAnswers.getAsBoolean()) {
                        throw new CompletionException(late);
                    }
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits up to the given time for the lock, and returns whether the lock was acquired. The time includes the
     * requests to the store. If the time is less than a second, this method first calls {@link #tryLock()}, so that it
     * acquires a free lock even when the store is slower than that.
     *
     * @throws CannotAcquireLockException if the store does not answer that first attempt within 10 s, or is closed
     *     during the wait
     */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (time <= 0 || holdings.containsKey(owner())) {
            return tryLock();
        }
        if (unit.toSeconds(time) == 0 && tryLock()) {
            return true;
        }
        DistributedLock lock = locks.get();
        try {
            Optional<LockHandle> handle = lock.tryAcquire(Duration.ofNanos(unit.toNanos(time)));
            handle.ifPresent(this::hold);
            return handle.isPresent();
        } catch (LockMovedException moved) {
            throw new CannotAcquireLockException(moved.getMessage(), moved);
        } catch (CandidateClosedException closed) {
            throw storeClosed(closed);
        } finally {
            lock.closeAsync();
        }
    }

    /**
     * Releases one hold of the current thread, and releases the lock in the store with the last hold.
     *
     * @throws ConcurrentModificationException if the lock was lost while it was held, as in Spring's own registries;
     *     the thread no longer holds the lock then
     * @throws IllegalMonitorStateException if the current thread has not acquired the lock
     */
    @Override
    public void unlock() {
        Holding holding = holding();
        if (holding.count > 1) {
            holdings.put(owner(), new Holding(holding.handle, holding.count - 1));
            return;
        }
        holdings.remove(owner());
        try (LockHandle handle = holding.handle) {
            handle.term().requireValid(Duration.ZERO);
        } catch (TermEndedException lost) {
            throw new ConcurrentModificationException(
                    "lock " + name + " was lost while it was held: check what was written without a guard", lost);
        }
    }

    /** Throws {@link UnsupportedOperationException}, because a distributed lock has no conditions. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a lock in a store has no conditions");
    }

    private static void requireNotMoved(CancellationException cancelled) {
        try {
            LockMovedException.rethrowFrom(cancelled);
        } catch (LockMovedException moved) {
            throw new CannotAcquireLockException(moved.getMessage(), moved);
        }
    }

    private CannotAcquireLockException storeClosed(RuntimeException cause) {
        return new CannotAcquireLockException("lock " + name + ": its store was closed while a thread waited", cause);
    }

    private boolean reenter() {
        Holding holding = holdings.get(owner());
        if (holding != null) {
            holding.handle.term().requireValid(Duration.ZERO);
            holdings.put(owner(), new Holding(holding.handle, holding.count + 1));
        }
        return holding != null;
    }

    private void hold(LockHandle handle) {
        holdings.put(owner(), new Holding(handle, 1));
    }

    private Holding holding() {
        Holding holding = holdings.get(owner());
        if (holding == null) {
            throw new IllegalMonitorStateException("this thread has not acquired lock " + name);
        }
        return holding;
    }

    private Owner owner() {
        return new Owner(name, Thread.currentThread());
    }
}
