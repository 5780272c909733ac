package io.mandate.election.store.records;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The leases of {@link EmulatedLeases}, each in a record of its own. The holder renews a lease by writing the record;
 * other clients end the lease when they have seen the record unchanged for long enough. Confined to the loop.
 *
 * <p>Why no lease ends too early: an observer receives a version after it was written. From then on it counts the TTL
 * and the drift bound by its own monotonic clock. It ends the lease by compare-and-set on that version, so a concurrent
 * renewal and this end exclude each other. No clock is compared with another machine's clock.
 *
 * <p>Why an ended lease never lives again: records are reused and not deleted, and a lease id consists of the record's
 * number and a generation, which grows with each lease of that record. A late renewal expects a version that has been
 * replaced, so it is refused. It then reads the record again, finds its own ended lease or another lease, and changes
 * neither. So an ended lease can be replaced at once, and the number of records does not grow with the number of past
 * leases.
 *
 * <p>A candidate that leads nothing takes a longer lease and renews it less often (see {@link Holder}). The record
 * states the duration, and observers honour it. Only a lease that its holder has bound to a connection ends sooner:
 * {@link ClosedConnections}.
 */
final class Leases {
    /**
     * The limit of concurrent leases, of which each process that uses the store needs one. The number is part of the
     * stored format.
     */
    static final int LEASES_MAX = 16_384;

    /** A grant looks for a free record among this many records, then among twice as many, and so on. */
    private static final int RECORDS_AT_FIRST = 16;

    private static final int PROBES = 4;

    /** The generation of the lease ids in a new record begins at a random number below this. */
    private static final long FIRST_GENERATIONS = 1L << 40;

    /**
     * The largest random step between two lease ids of one record. It leaves room for 500 million leases in each
     * record.
     */
    private static final long STEP_MAX = 1 << 20;

    /**
     * The extra step between lease ids for each epoch. It exceeds the number of leases that a failover can lose in one
     * record.
     */
    private static final long GENERATIONS_PER_EPOCH = 1 << 10;

    /**
     * The limit of rounds in the search for a free record. Ten of the rounds search among all records, so with half of
     * the records in use, one search in 10^12 fails.
     */
    private static final int ROUNDS_MAX = 20;

    /**
     * The limit of attempts to write a lease's record. Only the holder and the clients that end the lease write it, so
     * collisions are rare.
     */
    private static final int ATTEMPTS_MAX = 10;

    private static final double NANOS_PER_MILLI = 1_000_000;

    /** A version of a lease's record, and when this process first received it. */
    private record Seen(String version, LeaseRecord lease, Moment since) {}

    /**
     * A lease as this process wrote it last, and when it sent the write. With it, the next renewal need not read first.
     *
     * @param replaced the largest {@link LeaseRecord#renewals} count that a renewal has tried to overwrite, whether or
     *     not that renewal was answered
     */
    private record Held(String version, LeaseRecord lease, Moment sent, long replaced) {
        Held replacing(LeaseRecord next) {
            return next.leaseId() == lease.leaseId()
                    ? new Held(version, lease, sent, Math.max(replaced, next.renewals()))
                    : this;
        }

        /**
         * Whether no write is in flight that may still take effect. Such a write could shorten a waiting holder's
         * lease.
         */
        boolean isSettled() {
            return replaced < lease.renewals();
        }
    }

    /** A renewal, and when the holder asked for it. */
    private record Renewal(Holder holder, Moment asked) {}

    private final Records records;
    private final Scheduler loop;
    private final double driftBound;
    private final RandomGenerator random;
    /** The last seen state of each lease record, by record number. So it has at most {@link #LEASES_MAX} entries. */
    private final Map<Long, Seen> seen = new HashMap<>();

    private final Deletions deletions;

    /** The latest epoch in which a lease was read. */
    private long epoch;

    /** The leases that this client holds, by record number. */
    private final Map<Long, Held> held = new HashMap<>();
    /** The connections that this client's leases are bound to, by lease id. */
    private final Map<Long, LeaseRecord.Connection> connections = new HashMap<>();

    /**
     * The ids of the leases that were found to have ended. They must be remembered one by one: the ids of one record do
     * not show which lease is later, because somebody may have deleted the record between two leases.
     */
    private final Set<Long> ended = Collections.newSetFromMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Boolean> eldest) {
            return size() > LEASES_MAX;
        }
    });

    /**
     * @param driftBound how much faster or slower this machine's clocks may run than another client's, as a fraction
     */
    Leases(Records records, Deletions deletions, Scheduler loop, double driftBound, RandomGenerator random) {
        this.records = records;
        this.deletions = deletions;
        this.loop = loop;
        this.driftBound = driftBound;
        this.random = random;
    }

    private static long numberOf(long leaseId) {
        return Math.floorMod(leaseId, (long) LEASES_MAX);
    }

    /** The name of the record that holds a lease. */
    static String recordOf(long leaseId) {
        return nameOf(numberOf(leaseId));
    }

    private static String nameOf(long number) {
        return "lease/" + number;
    }

    private CompletableFuture<Seen> poll(long number) {
        return note(number, records.read(nameOf(number)));
    }

    /**
     * Reads a lease record with priority. This is for the client's own leases, which must not wait behind requests for
     * keys.
     */
    private CompletableFuture<Seen> pollFirst(long number) {
        return note(number, records.readFirst(nameOf(number)));
    }

    private CompletableFuture<Seen> note(long number, CompletableFuture<VersionedRecord> read) {
        return read.thenApply(found -> {
            epoch = Math.max(epoch, found.epoch());
            Seen before = seen.get(number);
            if (before != null && before.version.equals(found.version())) {
                return before;
            }
            Seen fresh = new Seen(found.version(), parse(number, found), loop.now());
            seen.put(number, fresh);
            return fresh;
        });
    }

    private LeaseRecord parse(long number, VersionedRecord found) {
        if (found.isAbsent()) {
            // Start at a random id. Somebody may have deleted the record of a lease whose holder is alive, and the next
            // lease must not get the same id.
            return new LeaseRecord(number + LEASES_MAX * random.nextLong(FIRST_GENERATIONS), 0, 0, 0, false, 0);
        }
        try {
            return LeaseRecord.of(found.content());
        } catch (IllegalArgumentException foreign) {
            throw new StoreException(
                    "record " + nameOf(number) + " of " + records.store() + " is no lease: " + foreign.getMessage()
                            + "; give Mandate a table of its own",
                    foreign);
        }
    }

    private CompletableFuture<Optional<String>> write(String expectedVersion, LeaseRecord lease) {
        long number = numberOf(lease.leaseId());
        return records.compareAndSet(nameOf(number), expectedVersion, lease.content(), lease.summary())
                .thenApply(written -> {
                    written.ifPresent(version -> seen.put(number, new Seen(version, lease, loop.now())));
                    return written;
                });
    }

    private boolean isOver(Seen last) {
        return untilOverNanos(last) < 0;
    }

    private long untilOverNanos(Seen last) {
        double lastsNanos = last.lease.lastsMillis() * NANOS_PER_MILLI * (1 + driftBound);
        return (long) lastsNanos - loop.now().nanosSince(last.since);
    }

    /**
     * Returns the time until this client may end the lease, unless it is renewed; empty if the client has not seen the
     * lease alive.
     */
    OptionalLong untilOverNanos(long leaseId) {
        Seen last = seen.get(numberOf(leaseId));
        return last == null || last.lease.leaseId() != leaseId || !last.lease.lives()
                ? OptionalLong.empty()
                : OptionalLong.of(untilOverNanos(last));
    }

    /** Returns whether a lease was found to have ended, without a request. An ended lease never comes back. */
    boolean isKnownToHaveEnded(long leaseId) {
        return ended.contains(leaseId);
    }

    /** Whether a lease has ended. Ends it first if it has not been renewed in time. */
    CompletableFuture<Boolean> hasEnded(long leaseId) {
        if (isKnownToHaveEnded(leaseId)) {
            return CompletableFuture.completedFuture(true);
        }
        return hasEnded(leaseId, ATTEMPTS_MAX).thenApply(over -> {
            if (over) {
                ended.add(leaseId);
            }
            return over;
        });
    }

    private CompletableFuture<Boolean> hasEnded(long leaseId, int attempts) {
        return poll(numberOf(leaseId)).thenCompose(found -> {
            if (found.lease.leaseId() != leaseId || !found.lease.lives()) {
                return CompletableFuture.completedFuture(true);
            }
            // If no attempts are left, the lease is alive: each attempt failed because the holder had renewed the
            // lease.
            if (attempts == 0 || !isOver(found)) {
                return CompletableFuture.completedFuture(false);
            }
            return write(found.version, found.lease.ended())
                    .thenCompose(ended -> ended.isPresent()
                            ? CompletableFuture.completedFuture(true)
                            : hasEnded(leaseId, attempts - 1));
        });
    }

    /** Ends a lease early, unless the lease has been renewed since its record had this content. */
    CompletableFuture<Void> endIfStill(LeaseRecord lease) {
        Seen last = seen.get(numberOf(lease.leaseId()));
        return last == null || !last.lease.equals(lease)
                ? CompletableFuture.completedFuture(null)
                : write(last.version, lease.ended())
                        .thenAccept(written -> written.ifPresent(version -> ended.add(lease.leaseId())));
    }

    /** Returns the given leases that have ended; see {@link #hasEnded}. */
    CompletableFuture<Set<Long>> endedAmong(Collection<Long> leaseIds) {
        Set<Long> found = new HashSet<>();
        CompletableFuture<?>[] polls = leaseIds.stream()
                .map(leaseId -> hasEnded(leaseId).thenAccept(over -> {
                    if (over) {
                        found.add(leaseId);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(polls).thenApply(done -> found);
    }

    /** The last known state of a lease that has not ended; empty if it was not read or written here. */
    Optional<LeaseRecord> lastKnown(long leaseId) {
        return Optional.ofNullable(seen.get(numberOf(leaseId)))
                .map(Seen::lease)
                .filter(lease -> lease.leaseId() == leaseId && lease.lives());
    }

    /** Whether this client has granted or renewed a lease, and has not lost or revoked it since. */
    boolean isHeldHere(long leaseId) {
        return heldHere(leaseId).isPresent();
    }

    private Optional<Held> heldHere(long leaseId) {
        return Optional.ofNullable(held.get(numberOf(leaseId))).filter(last -> last.lease.leaseId() == leaseId);
    }

    /**
     * Returns a precondition that the lease's record is as this client last wrote it. While that holds, the lease
     * lives.
     */
    Optional<CasStore.Witness> precondition(long leaseId) {
        return heldHere(leaseId)
                .filter(last -> hasTimeLeftHere(leaseId) && !isKnownToHaveEnded(leaseId))
                .map(last -> new CasStore.Witness(nameOf(numberOf(leaseId)), last.version));
    }

    /**
     * Returns whether this client has written the lease so recently that no observer can have ended it. The lease may
     * still have been revoked.
     */
    boolean hasTimeLeftHere(long leaseId) {
        return heldHere(leaseId)
                .filter(last -> last.isSettled() && !last.lease.isBound() && remainingMillis(last) > 0)
                .isPresent();
    }

    /**
     * Records a successful renewal unless a later renewal is recorded already, because answers may come in a different
     * order than the writes. A lease that was not held here does not count as {@linkplain Held#isSettled settled},
     * because other clients' writes to it are unknown.
     */
    private void renewed(String version, LeaseRecord lease, Moment sent) {
        Optional<Held> last = heldHere(lease.leaseId());
        if (last.isEmpty() || last.get().lease.renewals() < lease.renewals()) {
            long replaced = last.map(Held::replaced).orElse(Long.MAX_VALUE);
            held.put(numberOf(lease.leaseId()), new Held(version, lease, sent, replaced));
        }
    }

    /**
     * Returns how long the lease still lasts, allowing for a clock that is slower than the observers' clocks. The
     * elapsed time is the larger of the readings of the monotonic clock and the wall clock, because only the wall clock
     * is sure to run while a machine is suspended.
     */
    private double remainingMillis(Held last) {
        Moment now = loop.now();
        long passedNanos = Math.max(now.nanosSince(last.sent), now.wallNanos() - last.sent.wallNanos());
        return last.lease.lastsMillis() * (1 - driftBound) - passedNanos / NANOS_PER_MILLI;
    }

    CompletableFuture<LeaseGrant> grant(long ttlMillis) {
        return grant(ttlMillis, 0);
    }

    private CompletableFuture<LeaseGrant> grant(long ttlMillis, int round) {
        if (round == ROUNDS_MAX) {
            return CompletableFuture.failedFuture(new StoreException("nearly all of the " + LEASES_MAX + " leases of "
                    + records.store() + " are in use: let processes share a lease, or use another table"));
        }
        long among = Math.min(LEASES_MAX, (long) RECORDS_AT_FIRST << round);
        List<CompletableFuture<Seen>> probes = random.longs(PROBES, 0, among)
                .distinct()
                .mapToObj(this::pollFirst)
                .toList();
        return CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> probes.stream()
                        .map(CompletableFuture::join)
                        .filter(found -> !found.lease.lives() || isOver(found))
                        .findFirst()
                        .map(free -> grantAfter(free, ttlMillis, round))
                        .orElseGet(() -> grant(ttlMillis, round + 1)));
    }

    private CompletableFuture<LeaseGrant> grantAfter(Seen free, long ttlMillis, int round) {
        Moment sent = loop.now();
        // The step is random, so that no lease gets the id of a lease that a failover or a restore has lost.
        long step = 1 + random.nextLong(STEP_MAX);
        LeaseRecord lease = new LeaseRecord(
                free.lease.leaseId() + LEASES_MAX * (step + epoch * GENERATIONS_PER_EPOCH),
                ttlMillis,
                ttlMillis,
                0,
                true,
                sent.wallTime().toEpochMilli());
        return write(free.version, lease).thenCompose(written -> {
            if (written.isEmpty()) {
                return grant(ttlMillis, round + 1);
            }
            held.put(numberOf(lease.leaseId()), new Held(written.get(), lease, sent, -1));
            return CompletableFuture.completedFuture(new LeaseGrant(lease.leaseId(), ttlMillis));
        });
    }

    /** Sets the connection that the next renewals write into the lease's record, for early take-over. */
    void bind(long leaseId, LeaseRecord.Connection connection) {
        connections.put(leaseId, connection);
        connections.remove(leaseId, LeaseRecord.Connection.NONE);
    }

    private LeaseRecord.Connection connectionOf(long leaseId) {
        return connections.getOrDefault(leaseId, LeaseRecord.Connection.NONE);
    }

    /**
     * Renews a lease. For a holder that only waits, nothing is written as long as the last write lasts for at least
     * another TTL, names the current connection, and is not for a longer duration than the holder's role allows.
     */
    CompletableFuture<Optional<Long>> renew(long leaseId, Holder holder) {
        Renewal renewal = new Renewal(holder, loop.now());
        Optional<Held> last = heldHere(leaseId);
        if (last.isEmpty()) {
            return readAndRenew(leaseId, renewal, ATTEMPTS_MAX);
        }
        LeaseRecord lease = last.get().lease;
        boolean holds = lease.lastsMillis() <= holder.lastsMillis(lease.ttlMillis())
                && lease.connection().equals(connectionOf(leaseId));
        return holder != Holder.LEADING
                        && holds
                        && last.get().isSettled()
                        && remainingMillis(last.get()) >= lease.ttlMillis()
                ? CompletableFuture.completedFuture(Optional.of(lease.ttlMillis()))
                : renewAt(last.get().version, lease, renewal, ATTEMPTS_MAX);
    }

    private CompletableFuture<Optional<Long>> renewAt(
            String version, LeaseRecord lease, Renewal renewal, int attempts) {
        Moment sent = loop.now();
        LeaseRecord renewed =
                lease.renewed(renewal.holder, sent.wallTime().toEpochMilli(), connectionOf(lease.leaseId()));
        held.computeIfPresent(numberOf(lease.leaseId()), (number, last) -> last.replacing(lease));
        List<Deletions.Deletion> deleted = deletions.of(lease.leaseId());
        return write(version, renewed).thenCompose(written -> {
            if (written.isEmpty()) {
                return afterRefusal(lease, renewal, attempts - 1);
            }
            renewed(written.get(), renewed, sent);
            deletions.renewed(renewed, epoch, deleted);
            return CompletableFuture.completedFuture(Optional.of(lease.ttlMillis()));
        });
    }

    /**
     * Continues a renewal whose write was refused. On a slow store, a second renewal is sent before the first is
     * answered, and only one of the two writes can succeed. If the refused renewal read the record and wrote again, it
     * would in turn make the next renewal fail, and so on until the lease ran out. So if this client's own write has
     * won, the refused renewal builds on that write without a read. It needs no write at all if the winning write was
     * sent after the holder had asked for the refused renewal.
     */
    private CompletableFuture<Optional<Long>> afterRefusal(LeaseRecord tried, Renewal renewal, int attempts) {
        Held last = heldHere(tried.leaseId()).orElse(null);
        if (last == null || last.lease.renewals() <= tried.renewals() || attempts <= 0) {
            return readAndRenew(tried.leaseId(), renewal, attempts);
        }
        return last.sent.nanosSince(renewal.asked) > 0
                ? CompletableFuture.completedFuture(Optional.of(tried.ttlMillis()))
                : renewAt(last.version, last.lease, renewal, attempts);
    }

    /**
     * Reads a lease's record, and then renews the lease. If a rollback may have brought deleted keys back, the lease is
     * reported as gone, but is left to expire instead of being ended, because its holder still has terms to end.
     */
    private CompletableFuture<Optional<Long>> readAndRenew(long leaseId, Renewal renewal, int attempts) {
        long reliedOn = deletions.reliedOn(leaseId);
        long written = heldHere(leaseId).map(last -> last.lease.renewals()).orElse(0L);
        return findLiving(leaseId, attempts).thenCompose(living -> {
            if (living.isEmpty()) {
                deletions.leaseEnded(leaseId);
            } else if (living.get().lease.renewals() < written) {
                deletions.mayBeUndone(leaseId);
            }
            if (living.isEmpty() || living.get().lease.renewals() < reliedOn) {
                letGo(leaseId);
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return renewAt(living.get().version, living.get().lease, renewal, attempts);
        });
    }

    /**
     * Stops holding a lease. From now on this client observes it like another client's lease, because this client's
     * next candidates wait behind the lease's keys.
     */
    private void letGo(long leaseId) {
        heldHere(leaseId).ifPresent(last -> held.remove(numberOf(leaseId)));
    }

    /** Notes that this client has deleted a key, or may have. */
    void deleted(Entry entry, long epochOfKey) {
        if (isHeldHere(entry.leaseId())) {
            deletions.add(new Deletions.Deletion(entry, epochOfKey));
        }
    }

    long epoch() {
        return epoch;
    }

    CompletableFuture<Void> revoke(long leaseId) {
        letGo(leaseId);
        deletions.leaseEnded(leaseId);
        return end(leaseId, ATTEMPTS_MAX).thenRun(() -> ended.add(leaseId));
    }

    private CompletableFuture<Void> end(long leaseId, int attempts) {
        return findLiving(leaseId, attempts)
                .thenCompose(living -> living.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : write(living.get().version, living.get().lease.ended())
                                .thenCompose(ended -> ended.isPresent()
                                        ? CompletableFuture.completedFuture(null)
                                        : end(leaseId, attempts - 1)));
    }

    private CompletableFuture<Optional<Seen>> findLiving(long leaseId, int attempts) {
        if (attempts <= 0) {
            return CompletableFuture.failedFuture(new StoreException("record " + nameOf(numberOf(leaseId)) + " of "
                    + records.store() + " changed " + ATTEMPTS_MAX
                    + " times while it was to be written: more than one process renews this lease"));
        }
        return pollFirst(numberOf(leaseId))
                .thenApply(found -> Optional.of(found)
                        .filter(present -> present.lease.leaseId() == leaseId && present.lease.lives()));
    }
}
