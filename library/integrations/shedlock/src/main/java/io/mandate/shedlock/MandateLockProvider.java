package io.mandate.shedlock;

import io.mandate.election.Term;
import io.mandate.election.spi.TimedLockException;
import io.mandate.election.spi.TimedLocks;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * ShedLock's locks on any store, each with a fencing token.
 *
 * <pre>{@code
 * void bill() { // under a lock of this provider
 *     guard.update(MandateLockProvider.currentTerm(), connection -> ...);
 * }
 * }</pre>
 *
 * <p>A lock means what it means with every provider: it lasts for {@code lockAtMostFor} unless it is extended, and for
 * {@code lockAtLeastFor} in any case, also if its process dies. Both count on the wall clocks of the processes. If
 * those differ, or work takes too long, two processes work at once; a guard then refuses the writes of the earlier one.
 *
 * <p>Locking, extending and unlocking are tried again for up to 30 s while the store fails, and then throw a
 * {@link LockException}. A lock that is not released by then, or that was perhaps acquired, is released in the
 * background for as long as the store is open. Thread-safe.
 */
public final class MandateLockProvider implements ExtensibleLockProvider {
    /** As long as a provider on HikariCP waits for a connection by default. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    private final TimedLocks locks;

    /**
     * A provider on a store, which the caller closes.
     *
     * @throws IllegalArgumentException if the store cannot give growing tokens
     */
    public MandateLockProvider(LeaseStore store) {
        this(store, RETRY_TIMEOUT);
    }

    MandateLockProvider(LeaseStore store, Duration retryTimeout) {
        this.locks = TimedLocks.on(store, "shedlock", Utils.getHostname(), ClockProvider::now, retryTimeout);
    }

    /**
     * The term of the last lock that this thread has acquired and that is not unlocked; its time may be over. The
     * term's election is {@code shedlock/} and the lock's name.
     *
     * @throws IllegalStateException if there is none
     */
    public static Term currentTerm() {
        return FencedLock.innermostTerm();
    }

    /**
     * Acquires a lock if it is free.
     *
     * @param configuration with a name of up to 200 bytes of UTF-8
     * @return a {@link FencedLock}
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        try {
            return locks.tryAcquire(configuration.getName(), configuration.getLockAtMostUntil())
                    .map(lock -> FencedLock.begin(lock, configuration));
        } catch (TimedLockException failed) {
            throw FencedLock.translated(failed);
        }
    }
}
