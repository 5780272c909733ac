package io.mandate.shedlock;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A ShedLock provider that holds each lock in two other providers, so that an application can change its provider
 * without downtime.
 *
 * <p>The change takes two rolling deployments: first from the old provider to this class, and then from this class to
 * the new provider. Instances of two successive versions always share a provider, so they exclude each other. This
 * class is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class MigratingLockProvider implements ExtensibleLockProvider {
    private final LockProvider from;
    private final LockProvider to;

    /**
     * Creates a provider that acquires each lock first in {@code from} and then in {@code to}.
     *
     * @param from the old provider
     * @param to the new provider, such as a {@link MandateLockProvider}
     */
    public MigratingLockProvider(LockProvider from, LockProvider to) {
        this.from = Objects.requireNonNull(from, "from");
        this.to = Objects.requireNonNull(to, "to");
    }

    /**
     * Acquires the lock if both providers grant it. If the new provider refuses, the lock of the old provider is
     * released again. The returned lock can be extended only if both providers support extension.
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        Optional<SimpleLock> first = from.lock(configuration);
        if (first.isEmpty()) {
            return first;
        }
        Optional<SimpleLock> second = Optional.empty();
        try {
            second = to.lock(configuration);
            return second.map(granted -> new BothLocks(first.get(), granted));
        } finally {
            if (second.isEmpty()) {
                first.get().unlock();
            }
        }
    }

    private static final class BothLocks implements SimpleLock {
        private final SimpleLock second;
        /**
         * The old provider's lock. An extension replaces this field, because the caller keeps using this object if the
         * new provider's lock then cannot be extended.
         */
        private volatile SimpleLock first;

        BothLocks(SimpleLock first, SimpleLock second) {
            this.first = first;
            this.second = second;
        }

        @Override
        public void unlock() {
            try {
                second.unlock();
            } finally {
                first.unlock();
            }
        }

        @Override
        public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
            return first.extend(lockAtMostFor, lockAtLeastFor).flatMap(extended -> {
                first = extended;
                return second.extend(lockAtMostFor, lockAtLeastFor).map(too -> new BothLocks(extended, too));
            });
        }
    }
}
