package io.mandate.election.store.records;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.Watch;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements the watches of {@link EmulatedLeases} by polling the watched records, batched into one request. Confined
 * to the loop.
 *
 * <p>A key may change, or its lease may end. Nobody reports the end of a lease whose holder has died, so each client
 * polls one lease for a watch: the watched key's lease or, in a directory where the client has keys of its own, the
 * lease of the key created before its keys. So every lease is observed by one other client, and not by all. The client
 * that finds a lease ended removes that lease's key, and the other clients see the removal.
 *
 * <p>A record is polled often after it has changed, and then less and less, down to once for each renewal of the
 * observed lease. If the store reports changes of records itself, only leases are polled.
 */
final class KeyWatches implements Keys.Listener {
    /** The longest pause between polls, so that a resignation is noticed within this time even if leases are long. */
    private static final long POLL_NANOS_MAX = 5_000_000_000L;

    private static final long POLL_NANOS_MIN = 25_000_000;

    /** The longest pause between polls of a record in which no lease is observed. */
    private static final long POLL_NANOS_WITHOUT_LEASE = 1_000_000_000;

    /** The pause before a poll is the time since the record last changed, divided by this number. */
    private static final int POLLS_SINCE_CHANGE = 4;

    /** A waiting candidate's renewal is expected to be visible after a lag of the TTL divided by this number. */
    private static final int LAGS_PER_TTL = 20;
    /**
     * A leader's renewal is expected to be visible after a lag of the TTL divided by this number. With the drift bound,
     * that leaves 0.09 TTLs for the requests of a take-over that must finish within 1.2 TTLs.
     */
    private static final int LEADER_LAGS_PER_TTL = 10;

    private static final int RIDING_RECORDS_MAX = 8;
    private static final int LEADER_RENEWALS_PER_TTL = 3;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final class KeyWatch {
        final String prefix;
        final Runnable changed;
        List<Entry> last = List.of();

        KeyWatch(String prefix, Runnable changed) {
            this.prefix = prefix;
            this.changed = changed;
        }

        /** The entry whose lease this client observes for the watch; null for none. */
        @Nullable
        Entry observed() {
            int own = 0;
            while (own < last.size() && !leases.isHeldHere(last.get(own).leaseId())) {
                own++;
            }
            if (own == last.size()) {
                return last.stream()
                        .filter(entry -> entry.leaseId() != 0)
                        .findFirst()
                        .orElse(null);
            }
            for (int before = 1; before < last.size(); before++) {
                Entry entry = last.get(Math.floorMod(own - before, last.size()));
                if (entry.leaseId() != 0 && !leases.isHeldHere(entry.leaseId())) {
                    return entry;
                }
            }
            return null;
        }

        void see(KeysRecord found) {
            last = livingEntries(found, prefix);
        }

        /**
         * Whether the watch covers a single key, and that key is this client's. Other clients hardly ever change it.
         */
        boolean isOfOwnKey() {
            return !prefix.endsWith("/")
                    && last.size() == 1
                    && leases.isHeldHere(last.get(0).leaseId());
        }
    }

    private final class WatchedRecord {
        final String name;
        final Set<KeyWatch> watches = new LinkedHashSet<>();
        final Watch ofStore;
        Moment changed = loop.now();
        /** When the next poll is due; null while a poll is under way. */
        @Nullable
        Moment due = changed;

        WatchedRecord(String name) {
            this.name = name;
            this.ofStore = records.watch(name, () -> keys.find(name));
        }

        List<Entry> observed() {
            return watches.stream()
                    .flatMap(watch -> Stream.ofNullable(watch.observed()))
                    .toList();
        }
    }

    private final Records records;
    private final Leases leases;
    private final Keys keys;
    private final ClosedConnections connections;
    private final Scheduler loop;
    private final Map<String, WatchedRecord> watched = new HashMap<>();
    private Scheduler.@Nullable Timer timer;
    private @Nullable Moment wakeAt;
    private boolean planning;

    KeyWatches(Records records, Leases leases, Scheduler loop, RandomGenerator random) {
        this.records = records;
        this.leases = leases;
        this.loop = loop;
        this.keys = new Keys(records, leases, loop, random, this);
        this.connections = new ClosedConnections(records, leases, loop, this::pollNow);
    }

    Keys keys() {
        return keys;
    }

    /** Begins a watch. The callback runs once at the start, because there may have been changes before. */
    Watch watch(String prefix, Runnable changed) {
        KeyWatch watch = new KeyWatch(prefix, changed);
        WatchedRecord record = watched.computeIfAbsent(KeysRecord.nameFor(prefix), WatchedRecord::new);
        keys.lastKnown(record.name).ifPresent(watch::see);
        record.watches.add(watch);
        record.due = loop.now();
        plan();
        loop.execute(changed);
        return () -> loop.execute(() -> {
            record.watches.remove(watch);
            if (record.watches.isEmpty() && watched.remove(record.name, record)) {
                record.ofStore.close();
            }
        });
    }

    private List<Entry> livingEntries(KeysRecord found, String prefix) {
        return found.list(prefix).stream()
                .filter(entry -> !leases.isKnownToHaveEnded(entry.leaseId()))
                .toList();
    }

    private Optional<Entry> firstOfQueue(KeysRecord found, Entry queued) {
        String directory = queued.key().substring(0, queued.key().lastIndexOf('/') + 1);
        return livingEntries(found, directory).stream()
                .filter(entry -> entry.leaseId() != 0)
                .findFirst();
    }

    @Override
    public void found(String name, KeysRecord found) {
        WatchedRecord record = watched.get(name);
        if (record == null) {
            return;
        }
        for (KeyWatch watch : List.copyOf(record.watches)) {
            List<Entry> before = watch.last;
            watch.see(found);
            if (!watch.last.equals(before)) {
                pollSoon(record);
                watch.changed.run();
            }
        }
    }

    /** Polls a record that has just changed sooner, because more changes are likely to follow. */
    private void pollSoon(WatchedRecord record) {
        Moment now = loop.now();
        record.changed = now;
        if (record.due != null) {
            Moment soon = now.plusNanos(pauseNanos(record, now));
            record.due = soon.nanosSince(record.due) < 0 ? soon : record.due;
            plan();
        }
    }

    private void pollNow(long leaseId) {
        for (WatchedRecord record : watched.values()) {
            if (record.observed().stream().anyMatch(entry -> entry.leaseId() == leaseId)) {
                record.changed = loop.now();
                record.due = record.due == null ? null : record.changed;
            }
        }
        plan();
    }

    /** Whether this client waits directly behind a leader. */
    boolean observesLeader() {
        return watched.values().stream()
                .flatMap(record -> record.observed().stream())
                .flatMap(entry -> leases.lastKnown(entry.leaseId()).stream())
                .anyMatch(lease -> lease.isOf(Holder.LEADING));
    }

    private void poll() {
        timer = null;
        wakeAt = null;
        pollThoseDueSoon();
    }

    /**
     * Sends the polls that are due soon, so that they share a request with the read that the caller is about to send.
     * This is skipped if many records are watched, because a caller that lists many times in a row would then iterate
     * over all these records each time.
     */
    void pollWithRead() {
        if (watched.size() <= RIDING_RECORDS_MAX) {
            pollThoseDueSoon();
        }
    }

    /** Polls the records that are due soon, so that they are read in one request. */
    private void pollThoseDueSoon() {
        Moment now = loop.now();
        for (WatchedRecord record : List.copyOf(watched.values())) {
            if (record.due != null && record.due.nanosSince(now) <= pauseNanos(record, now) / 4) {
                poll(record);
            }
        }
        plan();
    }

    private void poll(WatchedRecord record) {
        record.due = null;
        List<Entry> observed = record.observed();
        boolean reads =
                !records.guarantees().watches() && !record.watches.stream().allMatch(KeyWatch::isOfOwnKey);
        (reads ? keys.find(record.name).thenApply(found -> true) : CompletableFuture.completedFuture(true))
                .thenCombine(
                        leases.endedAmong(observed.stream().map(Entry::leaseId).toList()), (found, ended) -> ended)
                .whenComplete((ended, failure) -> {
                    Moment now = loop.now();
                    record.due = now.plusNanos(pauseNanos(record, now));
                    if (ended != null) {
                        observed.forEach(entry -> polled(record, entry));
                    }
                    if (ended != null && !ended.isEmpty()) {
                        keys.lastKnown(record.name).ifPresent(last -> found(record.name, last));
                        observed.stream()
                                .filter(entry -> ended.contains(entry.leaseId()))
                                .forEach(entry -> keys.removeEnded(entry.key()));
                    }
                    plan();
                });
    }

    /**
     * Handles the poll of an observed lease, and has its connection observed for early take-over. If the observed
     * candidate is next in the queue and has missed a renewal, nobody may be observing the leader, so this also reads
     * the leader's lease. The leader's TTL counts from when this client first sees that lease, so an early read
     * shortens the failover.
     */
    private void polled(WatchedRecord record, Entry observed) {
        connections.observe(observed.leaseId());
        boolean isLate = leases.lastKnown(observed.leaseId())
                .filter(lease -> lease.isOf(Holder.NEXT)
                        && leases.untilOverNanos(lease.leaseId()).orElse(0) < lease.ttlMillis() * NANOS_PER_MILLI)
                .isPresent();
        if (isLate) {
            keys.lastKnown(record.name)
                    .flatMap(found -> firstOfQueue(found, observed))
                    .ifPresent(leader -> leases.hasEnded(leader.leaseId()));
        }
    }

    private long pauseNanos(WatchedRecord record, Moment now) {
        long longest = POLL_NANOS_MAX;
        boolean observes = false;
        for (KeyWatch watch : record.watches) {
            Entry entry = watch.observed();
            if (entry != null) {
                observes = true;
                longest = Math.min(longest, pauseNanos(entry));
            }
        }
        if (!observes) {
            longest = POLL_NANOS_WITHOUT_LEASE;
        }
        long soon = Math.max(POLL_NANOS_MIN, now.nanosSince(record.changed) / POLLS_SINCE_CHANGE);
        long floor = Math.max(records.guarantees().pollMillisMin() * NANOS_PER_MILLI, 2 * records.latencyNanos());
        return Math.max(floor, Math.min(longest, soon));
    }

    /** Returns the pause before the next poll, cut short to end just after the lease's possible expiry. */
    private long pauseNanos(Entry observed) {
        long pauseNanos =
                leases.lastKnown(observed.leaseId()).map(this::pauseNanos).orElse(POLL_NANOS_WITHOUT_LEASE);
        long untilOverNanos = leases.untilOverNanos(observed.leaseId()).orElse(pauseNanos) + NANOS_PER_MILLI;
        return Math.min(pauseNanos, Math.max(0, untilOverNanos));
    }

    /**
     * Returns the pause before the next poll of a lease. The TTL counts from when a renewal is seen, so the leases of a
     * leader and of the next candidate are polled just after each renewal is due. Other leases are polled once in a
     * TTL. If this machine's wall clock disagrees with the holder's, that only shifts the polls.
     */
    private long pauseNanos(LeaseRecord lease) {
        long ttlNanos = lease.ttlMillis() * NANOS_PER_MILLI;
        if (lease.isOf(Holder.LEADING)) {
            return untilAfterWriteNanos(lease, ttlNanos / LEADER_RENEWALS_PER_TTL, ttlNanos / LEADER_LAGS_PER_TTL);
        }
        return lease.isOf(Holder.NEXT) ? untilAfterWriteNanos(lease, ttlNanos, ttlNanos / LAGS_PER_TTL) : ttlNanos;
    }

    /**
     * Returns the time until the holder's next write should be visible, which is {@code lagNanos} after that write is
     * due. If the current poll is less than half a lag early for a write, it counts as the poll for that write.
     */
    private long untilAfterWriteNanos(LeaseRecord lease, long intervalNanos, long lagNanos) {
        long sinceWriteNanos = loop.now().wallNanos() - lease.writtenAtMillis() * NANOS_PER_MILLI;
        return lagNanos / 2 + Math.floorMod(lagNanos / 2 - sinceWriteNanos, intervalNanos);
    }

    /** Schedules the next poll in a separate task, so that all changes in one iteration of the loop share that work. */
    private void plan() {
        if (!planning) {
            planning = true;
            loop.execute(this::planNextPoll);
        }
    }

    private void planNextPoll() {
        planning = false;
        Moment next = null;
        for (WatchedRecord record : watched.values()) {
            if (record.due != null && (next == null || record.due.nanosSince(next) < 0)) {
                next = record.due;
            }
        }
        if (next == null || (wakeAt != null && wakeAt.nanosSince(next) <= 0)) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        wakeAt = next;
        timer = loop.schedule(next.nanosSince(loop.now()), this::poll);
    }
}
