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
 * Spring Integration's locks on any store: reentrant, first come first served, renewed while they are held, and each
 * with a fencing token. The registry remembers only the locks that are held, so nothing needs to expire. Thread-safe.
 */
public final class MandateLockRegistry implements LockRegistry, AutoCloseable {
    private static final int KEY_CHARS_MAX = 128;

    private final Supplier<ElectionBuilder> builders;
    private final String region;
    private final Map<TermLock.Owner, TermLock.Holding> holdings = new ConcurrentHashMap<>();

    /** Keeps the lease between acquisitions. */
    private final DistributedLock anchor;

    private volatile boolean closed;

    /**
     * A registry whose locks exclude those with the same region and key.
     *
     * @param builders describes store and TTL, as {@code () -> Election.on(store)}
     * @param region what the names of the locks begin with: as the name of an election, and up to 127 bytes
     */
    public MandateLockRegistry(Supplier<ElectionBuilder> builders, String region) {
        this.builders = builders;
        this.region = region;
        this.anchor = builders.get().name(region).lock();
    }

    /**
     * The lock of a key, without a request to the store.
     *
     * @param lockKey a text, a number, a UUID or a constant: what reads the same in every process
     * @throws IllegalArgumentException for other keys
     */
    @Override
    public TermLock obtain(Object lockKey) {
        if (!(lockKey instanceof CharSequence
                || lockKey instanceof Number
                || lockKey instanceof UUID
                || lockKey instanceof Enum)) {
            throw new IllegalArgumentException("a " + lockKey.getClass().getName()
                    + " may read differently in each process: use a text as the key");
        }
        String key = URLEncoder.encode(lockKey.toString(), StandardCharsets.UTF_8);
        if (key.isEmpty() || key.length() > KEY_CHARS_MAX) {
            key = "#" + UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
        }
        String name = region + "/" + key;
        return new TermLock(name, () -> open(name), () -> storeAnswers(name), holdings);
    }

    /** Whether the store answers a read within a second, and has not failed the last request of the locks. */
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
     * Refuses further acquisitions. Locks that are held stay so until they are unlocked, and threads that wait go on
     * waiting.
     */
    @Override
    public void close() {
        closed = true;
        anchor.close();
    }
}
