package io.mandate.shedlock;

import io.mandate.election.Term;
import io.mandate.election.spi.TimedLockException;
import io.mandate.election.spi.TimedLocks;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * A ShedLock provider that keeps locks in any Mandate store, and gives each lock a fencing token.
 *
 * <pre>{@code
 * void bill() { // under a lock of this provider
 *     guard.update(MandateLockProvider.currentTerm(), connection -> ...);
 * }
 * }</pre>
 *
 * <p>Locks behave as with every other provider. A lock is held for at most {@code lockAtMostFor} unless it is extended,
 * and for at least {@code lockAtLeastFor}, even if its process dies. Both durations are measured on the wall clocks of
 * the processes. If the clocks differ, or the work outlasts {@code lockAtMostFor}, two processes work at the same time.
 * A guard then refuses the writes of the earlier holder.
 *
 * <p>While the store fails, locking, extending and unlocking are retried for up to 30 s, and then throw a
 * {@link LockException}. If a lock could not be released in that time, or if it is unknown whether the lock was
 * acquired, the provider keeps trying to release it in the background while the store is open.
 *
 * <p>This class is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class MandateLockProvider implements ExtensibleLockProvider {
    /** How long failed requests are retried. It equals HikariCP's default timeout for getting a connection. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    /** The observers by store, because a provider is often hidden in another one. */
    private static final Map<LeaseStore, Function<Term, Runnable>> OBSERVERS = new ConcurrentHashMap<>();

    private final LeaseStore store;
    private final TimedLocks locks;

    /**
     * Creates a provider that keeps its locks in the given store. The caller remains responsible for closing the store.
     *
     * @throws IllegalArgumentException if the store does not guarantee increasing fencing tokens
     */
    public MandateLockProvider(LeaseStore store) {
        this(store, RETRY_TIMEOUT);
    }

    MandateLockProvider(LeaseStore store, Duration retryTimeout) {
        this.store = store;
        this.locks = TimedLocks.on(store, "shedlock", Utils.getHostname(), ClockProvider::now, retryTimeout);
    }

    /**
     * Returns the term of the lock that the current thread acquired most recently and has not unlocked. The term may
     * already have expired. Its election name is {@code shedlock/} followed by the name of the lock.
     *
     * @throws IllegalStateException if the current thread holds no lock of a {@code MandateLockProvider}
     */
    public static Term currentTerm() {
        return findCurrentTerm()
                .orElseThrow(() -> new IllegalStateException("this thread holds no lock of a MandateLockProvider: get"
                        + " the term in the locked method, and pass it on"));
    }

    /** As {@link #currentTerm}, but empty if the current thread holds no such lock. */
    public static Optional<Term> findCurrentTerm() {
        return FencedLock.innermostTerm();
    }

    /** Returns the store of the locks. */
    public LeaseStore store() {
        return store;
    }

    /**
     * Sets the one observer of the providers on a store, for integrations, and returns an action that removes it.
     *
     * @param acquired is told of each lock on the thread that has acquired it, and must not block or throw. Its result
     *     runs before the lock is released, or on any thread once nobody can release it any more
     */
    public static Runnable observe(LeaseStore store, Function<Term, Runnable> acquired) {
        OBSERVERS.put(store, acquired);
        return () -> OBSERVERS.remove(store, acquired);
    }

    /**
     * Acquires a lock if it is free, without waiting for another holder.
     *
     * @param configuration the name and durations of the lock; the name may have up to 200 bytes of UTF-8
     * @return a {@link FencedLock}, or empty if the lock is taken
     * @throws LockException if the store fails for 30 s
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        try {
            return locks.tryAcquire(configuration.getName(), configuration.getLockAtMostUntil())
                    .map(lock -> FencedLock.begin(lock, configuration, OBSERVERS.get(store)));
        } catch (TimedLockException failed) {
            throw FencedLock.translated(failed);
        }
    }
}
