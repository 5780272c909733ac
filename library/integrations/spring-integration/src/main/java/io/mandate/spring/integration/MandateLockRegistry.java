package io.mandate.spring.integration;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A Spring Integration {@link LockRegistry} on any Mandate store. Its locks are reentrant, are granted in the order of
 * the requests, are renewed while they are held, and have fencing tokens.
 *
 * <p>The registry keeps only the locks that are currently held, so unused locks do not need to be expired. This class
 * is thread-safe.
 *
 * @apiNote For applications.
 */
public final class MandateLockRegistry implements LockRegistry, AutoCloseable {
    private static final int KEY_CHARS_MAX = 128;

    private final Supplier<ElectionBuilder> builders;
    private final String region;
    private final Map<TermLock.Owner, TermLock.Holding> holdings = new ConcurrentHashMap<>();

    /** A lock that is never acquired. It stays open so that the lease is kept between acquisitions of other locks. */
    private final DistributedLock anchor;

    private volatile boolean closed;

    /**
     * Creates a registry. Locks with the same store, region and key exclude each other, in all processes.
     *
     * @param builders a supplier of new builders with the store and the TTL, such as {@code () -> Election.on(store)}
     * @param region the prefix of all lock names, which must be a valid election name of up to 127 bytes
     */
    public MandateLockRegistry(Supplier<ElectionBuilder> builders, String region) {
        this.builders = builders;
        this.region = region;
        this.anchor = builders.get().name(region).lock();
    }

    /**
     * Returns the lock for a key, without acquiring it and without a request to the store.
     *
     * @param lockKey a {@code CharSequence}, {@code Number}, {@code UUID} or enum constant, because their
     *     {@code toString()} is the same in every process
     * @throws IllegalArgumentException if the key has any other type
     */
    @Override
    public TermLock obtain(Object lockKey) {
        if (!(lockKey instanceof CharSequence
                || lockKey instanceof Number
                || lockKey instanceof UUID
                || lockKey instanceof Enum)) {
            throw new IllegalArgumentException("a " + lockKey.getClass().getName()
                    + " may have a different toString() in each process: use a text as the key");
        }
        String key = URLEncoder.encode(lockKey.toString(), StandardCharsets.UTF_8);
        if (key.isEmpty() || key.length() > KEY_CHARS_MAX) {
            key = "#" + UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
        }
        String name = region + "/" + key;
        return new TermLock(name, () -> open(name), () -> storeAnswers(name), holdings);
    }

    /** Whether the store answers a read within a second, and the last request for these locks has not failed. */
    private boolean storeAnswers(String name) {
        Election probe = builders.get().name(name).join();
        try {
            return probe.health().storeFailure().isEmpty()
                    && probe.history()
                            .orTimeout(1, TimeUnit.SECONDS)
                            .handle((terms, failure) -> failure == null)
                            .join();
        } finally {
            probe.closeAsync();
        }
    }

    private DistributedLock open(String name) {
        if (closed) {
            throw new IllegalStateException("the lock registry " + region + " is closed: make another one");
        }
        return builders.get().name(name).lock();
    }

    /**
     * Closes the registry, so that further acquisitions fail. Locks that are held remain held until they are unlocked,
     * and threads that are already waiting continue to wait.
     */
    @Override
    public void close() {
        closed = true;
        anchor.close();
    }
}
