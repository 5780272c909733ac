package io.mandate.shedlock;

import io.mandate.election.Term;
import io.mandate.election.spi.TimedLock;
import io.mandate.election.spi.TimedLockException;
import java.lang.ref.Cleaner;
import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;

/**
 * A ShedLock lock that has a {@link Term}, and therefore a fencing token for guards. {@link MandateLockProvider#lock}
 * returns locks of this type.
 *
 * <p>After {@link #extend} has succeeded, use the lock that it returned: the old object then throws
 * {@link IllegalStateException}. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class FencedLock implements SimpleLock {
    /**
     * The maximum number of terms that a thread remembers; beyond it, the oldest is forgotten. The limit is needed
     * because locks that are left to expire are never unlocked.
     */
    private static final int NESTED_MAX = 1_000;

    private static final ThreadLocal<Deque<Term>> OF_THREAD = ThreadLocal.withInitial(LinkedBlockingDeque::new);

    /** What the extensions of one lock share. It becomes unreachable if the lock is left to expire. */
    private static final class Holding {
        private static final Cleaner ABANDONED = Cleaner.create();

        final Deque<Term> ofAcquirer = OF_THREAD.get();
        final Runnable end;

        Holding(@Nullable Runnable ofObserver) {
            this.end = ofObserver == null ? () -> {} : ABANDONED.register(this, ofObserver)::clean;
        }
    }

    private final TimedLock lock;
    private final LockConfiguration configuration;
    private final Holding holding;
    private final AtomicBoolean used = new AtomicBoolean();

    private FencedLock(TimedLock lock, LockConfiguration configuration, Holding holding) {
        this.lock = lock;
        this.configuration = configuration;
        this.holding = holding;
    }

    static FencedLock begin(
            TimedLock lock, LockConfiguration configuration, @Nullable Function<Term, Runnable> observer) {
        Holding holding = new Holding(observer == null ? null : observer.apply(lock.term()));
        Deque<Term> terms = holding.ofAcquirer;
        if (terms.size() >= NESTED_MAX) {
            terms.pollFirst();
        }
        terms.addLast(lock.term());
        return new FencedLock(lock, configuration, holding);
    }

    static Optional<Term> innermostTerm() {
        return Optional.ofNullable(OF_THREAD.get().peekLast());
    }

    /**
     * Returns the term of this lock, which you pass to guards. Extending the lock keeps the term and its token. The
     * term's deadline is the end of {@code lockAtMostFor}.
     */
    public Term term() {
        return lock.term();
    }

    /**
     * Releases the lock, which stays taken until {@code lockAtLeastFor} has passed. You may also call this method after
     * an extension has failed. It never affects a later holder of the lock.
     *
     * @throws LockException if the store fails for 30 s
     * @throws IllegalStateException if this object was already unlocked or successfully extended
     */
    @Override
    public void unlock() {
        use();
        holding.ofAcquirer.removeLastOccurrence(term());
        holding.end.run();
        try {
            lock.release(configuration.getLockAtLeastUntil());
        } catch (TimedLockException failed) {
            throw translated(failed);
        }
    }

    @Override
    public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
        LockConfiguration next =
                new LockConfiguration(ClockProvider.now(), configuration.getName(), lockAtMostFor, lockAtLeastFor);
        use();
        boolean extended = false;
        try {
            extended = lock.moveEnd(next.getLockAtMostUntil());
        } catch (TimedLockException failed) {
            throw translated(failed);
        } finally {
            used.set(extended);
        }
        return extended ? Optional.of(new FencedLock(lock, next, holding)) : Optional.empty();
    }

    static LockException translated(TimedLockException failed) {
        return new LockException(
                String.valueOf(failed.getMessage()), Objects.requireNonNullElse(failed.getCause(), failed));
    }

    private void use() {
        if (used.getAndSet(true)) {
            throw new IllegalStateException("lock " + configuration.getName()
                    + " was unlocked or extended: use the lock that extend() returned");
        }
    }
}
