package io.mandate.election.spi;

import io.mandate.election.guard.Guard;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.origin.Clearance;
import io.mandate.election.internal.elections.origin.OriginReader;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.StorePair;
import io.mandate.election.internal.elections.queue.Names;
import io.mandate.election.internal.elections.queue.TimedKeys;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks that expire at a wall-clock time and have a fencing token, for integrations with libraries that have such
 * locks, like ShedLock. A timed lock has no lease and no queue, and outlives its process. Applications should use
 * {@link io.mandate.election.DistributedLock}, which does not need synchronised clocks.
 *
 * <p>If the clocks of two processes differ, both processes may hold a lock at the same time; a guard then refuses the
 * writes of the earlier holder.
 *
 * <p>If a release fails, or the outcome of an acquisition is unknown, the lock is released in the background for as
 * long as the store is open. Up to 1,000 such releases can be pending; further locks are left to expire. This class is
 * thread-safe.
 *
 * @apiNote For integrations.
 */
public final class TimedLocks {
    private static final Logger LOG = LoggerFactory.getLogger(TimedLocks.class);

    /** The longest name of a holder, in bytes. It is enough for the name of any host. */
    private static final int HOLDER_BYTES_MAX = 256;

    /**
     * The limit of tries to read the store's origins, which show whether a lock has moved. It exceeds the tries that
     * the {@link OriginReader} needs to learn that the store's user may not read or write the origins.
     */
    private static final int ORIGIN_TRIES_MAX = 12;

    private static final Duration RETRY_TIMEOUT_MAX = Duration.ofDays(1);

    private final LeaseStore store;
    private final String kind;
    private final String holder;
    private final InstantSource clock;
    private final Duration retryTimeout;
    private final Retries retries;
    private final Sweeps sweeps;
    private final AtomicBoolean warnedOfFormerStore = new AtomicBoolean();
    private final OriginReader origins;

    /** The locks of this kind in the other store of a move that this process follows; null until they are needed. */
    private volatile @Nullable TimedLocks twin;

    private TimedLocks(LeaseStore store, String kind, String holder, InstantSource clock, Duration retryTimeout) {
        this.store = store;
        this.kind = kind;
        this.holder = holder;
        this.clock = clock;
        this.retryTimeout = retryTimeout;
        this.retries = new Retries(store, clock, retryTimeout);
        this.sweeps = new Sweeps(store, clock);
        this.origins = new OriginReader(CheckedStore.of(store));
    }

    /**
     * Returns the locks of one kind in the given store, without sending a request. The caller remains responsible for
     * closing the store.
     *
     * @param kind the name of the integration, such as {@code shedlock}: up to 32 lower-case letters, digits and
     *     hyphens that begin with a letter and end with "lock". The kind and a slash are the prefix of the locks' keys
     *     and of their terms' elections, so do not use that prefix for another election
     * @param holder the name of this process in the store and in terms: printable text of 1 to 256 bytes of UTF-8
     * @param clock the wall clock by which the locks expire
     * @param retryTimeout how long an operation is retried while the store fails, from zero to one day
     * @throws IllegalArgumentException if an argument is out of its bounds, or the store cannot give growing tokens
     */
    public static TimedLocks on(
            LeaseStore store, String kind, String holder, InstantSource clock, Duration retryTimeout) {
        if (!TimedKeys.KIND.matcher(kind).matches()) {
            throw new IllegalArgumentException("'" + kind + "' is no kind of lock: choose up to 32 lower-case letters,"
                    + " digits and hyphens that begin with a letter and end with 'lock', such as 'joblock'");
        }
        Names.requireText("holder of locks", holder, HOLDER_BYTES_MAX);
        if (retryTimeout.isNegative() || retryTimeout.compareTo(RETRY_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a retry timeout of " + retryTimeout + " is not between zero and "
                    + RETRY_TIMEOUT_MAX + ": say how long a job may wait for the store");
        }
        if (!store.guarantees().creationsGrow()) {
            throw new IllegalArgumentException(
                    store.guarantees().store() + " cannot give growing fencing tokens: use another store");
        }
        return new TimedLocks(store, kind, holder, Objects.requireNonNull(clock, "clock"), retryTimeout);
    }

    /**
     * Acquires a lock if it is free or has expired. This method waits for the store, but not for the lock. It starts no
     * attempt after the retry timeout, after {@code end}, or on an interrupted thread.
     *
     * @param name the name of the lock, which has up to 200 bytes of UTF-8 and passes {@link Guard#requireName}
     * @param end when the lock expires, unless {@link TimedLock#moveEnd} changes the time
     * @return the lock, or an empty optional if the lock is held, even by this process
     * @throws IllegalArgumentException if the name is out of its bounds
     * @throws TimedLockException if the store fails, the lock's key holds other data, or the locks were moved to a
     *     store or name that this process does not follow
     */
    public Optional<TimedLock> tryAcquire(String name, Instant end) {
        Optional<StorePair> pair = StorePair.of(store, kind + "/" + name);
        CompletableFuture<Boolean> returned = new CompletableFuture<>();
        pair.ifPresent(found -> found.useUntil(returned));
        try {
            // During a move, first find the store in which the lock lives. All instances try at the same instant, and
            // if they tried in different stores, each instance would mistake another instance's key for a holder.
            LeaseStore home = pair.map(found -> found.findHome(store, kind + "/" + name)
                            .toCompletableFuture()
                            .join())
                    .orElse(store);
            return tryAcquireIn(home, name, end, 0);
        } finally {
            returned.complete(true);
        }
    }

    private Optional<TimedLock> tryAcquireIn(LeaseStore home, String name, Instant end, int redirects) {
        TimedLocks there = in(home);
        LockKey key = new LockKey(home, clock, kind, name, holder, there.retries, there.sweeps);
        LockTerm.Expiry expiry = LockTerm.Expiry.at(clock, end);
        if (!key.acquire(end)) {
            return Optional.empty();
        }
        Clearance.Verdict verdict = there.clear(key, kind + "/" + name);
        if (verdict instanceof Clearance.Begin begin) {
            TermOrigin ofTerm = begin.origin()
                    .ofTerm(key.creation(), ThreadLocalRandom.current().nextLong());
            LockTerm term = new LockTerm(kind, name, holder, begin.origin().token(key.creation()), ofTerm, expiry);
            TimedLock lock = new TimedLock(key, term, clock);
            if (key.followsOverrun()) {
                term.offer(new Overtime(term.term(), clock, expiry.length(), lock::prolong));
            }
            return Optional.of(lock);
        }
        key.release(Instant.EPOCH);
        if (verdict instanceof Clearance.Elsewhere elsewhere) {
            StorePair pair = elsewhere
                    .pair()
                    .filter(found -> redirects < Clearance.REDIRECTS_MAX)
                    .orElseThrow(() -> new TimedLockException("lock " + name + ": " + elsewhere.why(), null));
            return tryAcquireIn(pair.otherThan(home), name, end, redirects + 1);
        }
        if (verdict instanceof Clearance.Wait wait && !warnedOfFormerStore.getAndSet(true)) {
            LOG.warn(
                    "held-in-former-store election={} remedy=\"{}\"",
                    LogText.word(kind + "/" + name),
                    LogText.escaped(wait.why()));
        }
        return Optional.empty();
    }

    private TimedLocks in(LeaseStore home) {
        TimedLocks there = home == store ? this : twin;
        if (there == null || there.store != home) {
            there = new TimedLocks(home, kind, holder, clock, retryTimeout);
            twin = there;
        }
        return there;
    }

    /**
     * Decides whether the term of an acquired key may begin, since the lock may be moving to another store. Releases
     * the key and throws if that cannot be decided.
     */
    private Clearance.Verdict clear(LockKey key, String lock) {
        try {
            return key.await(new Clearance(store, lock, Clearance.Kind.TIMED_LOCK)
                    .decide(origins(lock, key.creation()), clock.instant()));
        } catch (TimedLockException failed) {
            key.release(Instant.EPOCH);
            throw failed;
        }
    }

    private Origins origins(String lock, long creation) {
        Optional<Origins> read = Optional.empty();
        for (int tries = 0; read.isEmpty() && tries < ORIGIN_TRIES_MAX; tries++) {
            read = origins.forTerm(
                            lock, true, creation, ThreadLocalRandom.current().nextLong())
                    .toCompletableFuture()
                    .join();
        }
        return read.orElseThrow(() -> new TimedLockException(
                "lock " + lock + ": the store has not said whether the lock has moved; try again", null));
    }
}
