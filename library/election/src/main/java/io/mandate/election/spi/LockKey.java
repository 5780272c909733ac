package io.mandate.election.spi;

import io.mandate.election.guard.Guard;
import io.mandate.election.internal.elections.queue.TimedKeys;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The store operations of one acquisition of a {@link TimedLock}: it creates, extends and releases the lock's key,
 * whose format is in {@link TimedKeys}. Each acquisition creates the key anew, so its creation version grows and serves
 * as a fencing token (invariant E1). Not thread-safe.
 */
final class LockKey {
    private static final int NAME_BYTES_MAX = 200;

    private final LeaseStore store;
    private final InstantSource clock;
    private final String name;
    private final String key;
    private final Retries retries;
    private final Sweeps sweeps;
    private final String holder;
    private long version;
    private long creation;
    /** The latest of all expiry times that this acquisition has sent to the store, whether or not they were written. */
    private Instant latestEnd = Instant.EPOCH;
    /** Whether a request to create the key was not answered. It may take effect at any time, even after a release. */
    private boolean mayAppear;

    /** Whether the key was found with a lock that had run out without being released. */
    private boolean followsOverrun;

    LockKey(
            LeaseStore store,
            InstantSource clock,
            String kind,
            String name,
            String host,
            Retries retries,
            Sweeps sweeps) {
        Guard.requireName("name of a lock", name);
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > NAME_BYTES_MAX) {
            throw new IllegalArgumentException("the name of lock '" + name + "' has " + bytes + " bytes, more than "
                    + NAME_BYTES_MAX + ": shorten it");
        }
        this.store = store;
        this.clock = clock;
        this.name = name;
        this.holder = "\t" + host + "\t" + UUID.randomUUID();
        this.retries = retries;
        this.sweeps = sweeps;
        this.key = TimedKeys.key(kind + "/" + name);
    }

    long creation() {
        return creation;
    }

    boolean followsOverrun() {
        return followsOverrun;
    }

    boolean acquire(Instant end) {
        boolean acquired = false;
        try {
            acquired = retries.untilInterrupted(end, () -> tryToAcquire(end));
            return acquired;
        } finally {
            if (!acquired && mayAppear) {
                sweep(Instant.EPOCH);
            }
        }
    }

    private boolean tryToAcquire(Instant end) {
        Entry present = await(store.read(key)).orElse(null);
        if (present != null && present.value().equals(end + holder)) {
            // An earlier try has created the key, although its answer was lost.
            version = present.version();
            creation = present.creation();
            return true;
        }
        if (present != null) {
            if (endOf(present).isAfter(clock.instant())) {
                return false;
            }
            // The lock has expired, but its holder may be extending it. A delete cannot be conditional on the version,
            // so overwrite the key by compare-and-set first, and delete it only if that write wins.
            // The write keeps the suffix of a release, for other processes that try at this moment.
            followsOverrun = !present.value().endsWith(TimedKeys.RELEASED);
            if (write(present.version(), Instant.EPOCH, followsOverrun ? "" : TimedKeys.RELEASED)) {
                await(store.delete(key, creation));
            }
        }
        try {
            return write(0, end);
        } catch (TimedLockException unknown) {
            mayAppear = true;
            throw unknown;
        }
    }

    /**
     * Changes the lock's expiry time. Returns false if another process has taken the lock.
     *
     * @param presentEnd the current expiry time, after which a retry is of no use
     */
    boolean moveEnd(Instant end, Instant presentEnd) {
        return retries.untilInterrupted(presentEnd, () -> write(version, end));
    }

    void release(Instant notBefore) {
        try {
            retries.despiteInterruption(
                    latestEnd,
                    () -> notBefore.isAfter(clock.instant())
                            ? write(version, notBefore, TimedKeys.RELEASED)
                            : await(store.delete(key, creation)));
        } catch (TimedLockException failed) {
            if (sweep(notBefore)) {
                throw new TimedLockException(
                        failed.getMessage() + "; the release goes on in the background",
                        Objects.requireNonNullElse(failed.getCause(), failed));
            }
            throw failed;
        }
        if (mayAppear) {
            sweep(notBefore);
        }
    }

    private boolean sweep(Instant notBefore) {
        return sweeps.begin(latestEnd, mayAppear, () -> releaseIfOurs(notBefore));
    }

    /**
     * Releases the lock if the key belongs to this acquisition. Completes with false if the key has changed between the
     * read and the write, and with true if nothing is left to do. Runs on any thread, so it uses no field that changes.
     */
    private CompletionStage<Boolean> releaseIfOurs(Instant notBefore) {
        return store.read(key).thenCompose(found -> {
            Entry ours = found.filter(entry -> entry.value().contains(holder)).orElse(null);
            if (ours == null || ours.value().startsWith(notBefore + holder)) {
                return CompletableFuture.completedFuture(true);
            }
            return notBefore.isAfter(clock.instant())
                    ? store.compareAndSet(key, ours.version(), notBefore + holder + TimedKeys.RELEASED, 0)
                            .thenApply(result -> result instanceof CasResult.Written)
                    : store.delete(key, ours.creation()).thenApply(deleted -> true);
        });
    }

    private boolean write(long expectedVersion, Instant end) {
        return write(expectedVersion, end, "");
    }

    private boolean write(long expectedVersion, Instant end, String mark) {
        latestEnd = end.isAfter(latestEnd) ? end : latestEnd;
        CasResult result = await(store.compareAndSet(key, expectedVersion, end + holder + mark, 0));
        if (result instanceof CasResult.Written written) {
            version = written.entry().version();
            creation = written.entry().creation();
            return true;
        }
        // If the key is still ours, an earlier write took effect and its answer was lost. Write again at that version.
        return result instanceof CasResult.Refused refused
                && refused.present() != null
                && refused.present().value().contains(holder)
                && write(refused.present().version(), end, mark);
    }

    private Instant endOf(Entry entry) {
        return TimedKeys.endOf(entry)
                .orElseThrow(() -> new TimedLockException(
                        "the key " + key + " holds no lock: delete it, or rename lock " + name, null));
    }

    /**
     * Waits for an answer; the store's request timeout bounds the wait. An interruption does not end the wait, because
     * interrupted work must still unlock.
     */
    <A> A await(CompletionStage<A> answer) {
        try {
            return answer.toCompletableFuture().join();
        } catch (CompletionException failed) {
            Throwable cause = Causes.unwrap(failed);
            throw new TimedLockException("lock " + name + ": " + cause.getMessage(), cause);
        }
    }
}
