package io.mandate.server.lease;

import io.mandate.keyspace.api.Command.Expiry;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.LeaseCheckpoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of the leases, kept in the leader's memory only. Pure: time is an argument, in nanoseconds of
 * {@link SuspensionAwareClock}. Not thread-safe.
 *
 * <table>
 *   <caption>States of a lease</caption>
 *   <tr><th>state</th><th>event</th><th>becomes</th></tr>
 *   <tr><td>absent</td><td>{@link #start}, {@link #renew}</td><td>running, due a full TTL from now</td></tr>
 *   <tr><td>absent</td><td>{@link #resume}</td><td>running, due when an earlier leader has said (L4)</td></tr>
 *   <tr><td>running</td><td>{@link #renew}</td><td>running, due a full TTL from now</td></tr>
 *   <tr><td>running</td><td>{@link #start} of another grant</td><td>running as that grant, due a full TTL from
 * now</td></tr>
 *   <tr><td>running</td><td>{@link #expireFirst}, when due</td><td>expiring: its expiry is about to be
 * proposed</td></tr>
 *   <tr><td>running</td><td>{@link #disconnect} of its connection</td><td>running, due after the grace</td></tr>
 *   <tr><td>running</td><td>{@link #postponeFirst}</td><td>running, checked again later</td></tr>
 *   <tr><td>expiring</td><td>{@link #renew}</td><td>expiring: the outcome of the expiry must be known first</td></tr>
 *   <tr><td>expiring</td><td>{@link #reinstate}, the expiry can never be applied</td><td>running, with its old
 * deadline</td></tr>
 *   <tr><td>any</td><td>{@link #end}</td><td>absent</td></tr>
 *   <tr><td>any</td><td>{@link #clear}</td><td>absent</td></tr>
 * </table>
 *
 * <p>A renewal only moves the deadline. The heap holds each running lease once, at a time that is never later than its
 * deadline unless it was postponed; a lease that is popped before its deadline goes back with it. So a renewal costs
 * one look-up, however many leases there are, and a lease takes some 55 bytes.
 */
final class LeaseClock {
    /** The state that a renewal finds. */
    enum State {
        RUNNING,
        EXPIRING
    }

    /**
     * The shortest TTL of a lease whose deadline is checkpointed. A shorter lease gets its full TTL from each new
     * leader, because its holder needs that time to find the leader.
     */
    static final long CHECKPOINTED_TTL_MILLIS_MIN = 5_000;

    /** A lease that was not renewed for this long is idle, however long its TTL is. */
    static final long IDLE_NANOS_MAX = 60_000_000_000L;

    private static final int SLOTS_FIRST = 64;
    private static final long TTL_NANOS_MAX = Long.MAX_VALUE / 4; // 73 years; adding it to a time must not overflow

    private final LongIndex index = new LongIndex(slot -> ids()[slot]);
    private final SlotHeap heap = new SlotHeap();
    private long[] ids = new long[SLOTS_FIRST];
    private long[] grants = new long[SLOTS_FIRST];
    private long[] ttlMillis = new long[SLOTS_FIRST];
    private long[] deadlines = new long[SLOTS_FIRST];
    /**
     * For each slot, the number of the latest connection on which the lease was renewed. It is negated if the lease has
     * since been renewed without a binding. The array grows only when a bound lease needs it.
     */
    private long[] connections = new long[0];

    private int slotsUsed;

    /** The slots of leases that were renewed since their start here. */
    private final BitSet renewed = new BitSet();

    /** The slots of leases whose deadline is replicated, or about to be. */
    private final BitSet checkpointed = new BitSet();

    /**
     * The slots of leases that are in the grace after their connection closed. That shortened deadline is not
     * checkpointed, because a holder may need longer than the grace to find the next leader.
     */
    private final BitSet disconnected = new BitSet();

    /** The slots of leases that this leader has granted, which no earlier one can have renewed. */
    private final BitSet grantedHere = new BitSet();

    /** When this leader took over. */
    private long inheritedNanos = Long.MIN_VALUE;

    /** Head of the free list, -1 if it is empty; each free slot has the next one in {@link #grants}. */
    private long freeSlot = -1;

    private long[] ids() {
        return ids;
    }

    void clear() {
        index.clear();
        heap.clear();
        renewed.clear();
        checkpointed.clear();
        disconnected.clear();
        grantedHere.clear();
        ids = new long[SLOTS_FIRST];
        grants = new long[SLOTS_FIRST];
        ttlMillis = new long[SLOTS_FIRST];
        deadlines = new long[SLOTS_FIRST];
        connections = new long[0];
        slotsUsed = 0;
        freeSlot = -1;
    }

    int size() {
        return index.size();
    }

    /** The number of slots in use, including free ones that were not reused yet. */
    int slots() {
        return slotsUsed;
    }

    /** Starts the time of a granted lease; no effect if this grant is known. */
    void start(Lease lease, long nowNanos) {
        slotOf(lease, nowNanos);
    }

    /** As {@link #start}, for a lease that this leader has granted. */
    void granted(Lease lease, long nowNanos) {
        grantedHere.set(slotOf(lease, nowNanos));
    }

    /** Starts a lease whose deadline is known. */
    void resume(Lease lease, long deadlineNanos) {
        checkpointed.set(add(lease, deadlineNanos));
    }

    /** The slot of this grant, whose time starts now if it is not known. */
    private int slotOf(Lease lease, long nowNanos) {
        int slot = index.slotOf(lease.id());
        if (slot >= 0 && grants[slot] == lease.grantIndex()) {
            return slot;
        }
        return add(lease, nowNanos + ttlNanos(lease.ttlMillis()));
    }

    private int add(Lease lease, long deadlineNanos) {
        end(lease.id());
        int fresh = takeSlot();
        ids[fresh] = lease.id();
        grants[fresh] = lease.grantIndex();
        ttlMillis[fresh] = lease.ttlMillis();
        deadlines[fresh] = deadlineNanos;
        index.add(fresh);
        heap.add(fresh, deadlines[fresh]);
        return fresh;
    }

    private int takeSlot() {
        if (freeSlot >= 0) {
            int slot = (int) freeSlot;
            freeSlot = grants[slot];
            return slot;
        }
        if (slotsUsed == ids.length) {
            int length = SlotHeap.grown(slotsUsed);
            ids = Arrays.copyOf(ids, length);
            grants = Arrays.copyOf(grants, length);
            ttlMillis = Arrays.copyOf(ttlMillis, length);
            deadlines = Arrays.copyOf(deadlines, length);
        }
        return slotsUsed++;
    }

    void end(long leaseId) {
        int slot = index.slotOf(leaseId);
        if (slot < 0) {
            return;
        }
        index.remove(leaseId);
        heap.remove(slot);
        renewed.clear(slot);
        disconnected.clear(slot);
        checkpointed.clear(slot);
        grantedHere.clear(slot);
        if (slot < connections.length) {
            connections[slot] = 0;
        }
        ttlMillis[slot] = 0;
        grants[slot] = freeSlot;
        freeSlot = slot;
    }

    /** Ends this grant, not a later one with the same id. */
    void end(Expiry expiry) {
        if (slotOf(expiry) >= 0) {
            end(expiry.leaseId());
        }
    }

    /**
     * Moves the deadline of an existing lease to a full TTL from now, unless the lease is expiring.
     *
     * @param connection see {@link LeaseItem#connection}
     */
    State renew(Lease lease, long connection, long nowNanos) {
        int slot = slotOf(lease, nowNanos);
        if (!heap.contains(slot)) {
            return State.EXPIRING;
        }
        deadlines[slot] = Math.max(deadlines[slot], nowNanos + ttlNanos(ttlMillis[slot]));
        renewed.set(slot);
        disconnected.clear(slot);
        checkpointed.clear(slot);
        bind(slot, connection);
        return State.RUNNING;
    }

    /**
     * Binds a lease to a connection, or unbinds it if the number is 0. A number below the latest is ignored: a renewal
     * that a paused node relays late must not bind the lease to a connection that its holder has left.
     */
    private void bind(int slot, long connection) {
        if (connection > 0 && slot >= connections.length) {
            connections = Arrays.copyOf(connections, ids.length);
        }
        if (slot < connections.length) {
            long latest = Math.abs(connections[slot]);
            if (connection == 0) {
                connections[slot] = -latest;
            } else if (connection >= latest) {
                connections[slot] = connection;
            }
        }
    }

    /**
     * Records when this leader took over. A lease that it has not {@link #granted} itself cannot end early until one
     * TTL after that, because an earlier leader may have renewed it on a later connection than this leader knows of.
     */
    void inherit(long nowNanos) {
        inheritedNanos = nowNanos;
    }

    /** Makes a running lease due after the grace at the latest, if it is bound to this connection. */
    void disconnect(Lease lease, long connection, long graceMillis, long nowNanos) {
        int slot = slotOf(lease, nowNanos);
        if (slot < connections.length && connections[slot] == connection && heap.contains(slot)) {
            long endNanos = nowNanos + ttlNanos(graceMillis);
            if (!grantedHere.get(slot)) {
                endNanos = Math.max(endNanos, inheritedNanos + ttlNanos(ttlMillis[slot]));
            }
            deadlines[slot] = Math.min(deadlines[slot], endNanos);
            heap.remove(slot);
            heap.add(slot, deadlines[slot]);
            disconnected.set(slot);
        }
    }

    /** The remaining and the granted time of an existing lease. */
    LeaseTime time(Lease lease, long nowNanos) {
        long remainingNanos = deadlines[slotOf(lease, nowNanos)] - nowNanos;
        return new LeaseTime(Math.max(0, remainingNanos / 1_000_000), lease.ttlMillis());
    }

    /** The time before which no lease is due; {@link Long#MAX_VALUE} if there is none. */
    long nextDueNanos() {
        while (!heap.isEmpty()) {
            long deadline = deadlines[heap.first()];
            if (deadline <= heap.firstTime()) {
                return heap.firstTime();
            }
            heap.postponeFirst(deadline);
        }
        return Long.MAX_VALUE;
    }

    /** The lease with the earliest deadline, if it is due at {@code cutoffNanos}; its state does not change. */
    @Nullable
    Expiry firstDue(long cutoffNanos) {
        if (nextDueNanos() > cutoffNanos) {
            return null;
        }
        int slot = heap.first();
        return new Expiry(ids[slot], grants[slot]);
    }

    /** Makes the lease that {@link #firstDue} returned expiring. */
    void expireFirst() {
        heap.remove(heap.first());
    }

    /** Defers the lease that {@link #firstDue} returned until {@code untilNanos}. */
    void postponeFirst(long untilNanos) {
        heap.postponeFirst(untilNanos);
    }

    /** Makes an expiring lease running again: its expiry was not applied and never will be. */
    void reinstate(Expiry expiry) {
        int slot = slotOf(expiry);
        if (slot >= 0 && !heap.contains(slot)) {
            heap.add(slot, deadlines[slot]);
        }
    }

    private int slotOf(Expiry expiry) {
        int slot = index.slotOf(expiry.leaseId());
        return slot >= 0 && grants[slot] == expiry.grantIndex() ? slot : -1;
    }

    /**
     * Returns the deadlines of the idle leases that need a checkpoint, and marks those leases as checkpointed.
     *
     * @param offsetNanos what must be added to a time of this clock to get the time of the replicated clock
     */
    List<LeaseCheckpoint.End> takeIdle(long nowNanos, long offsetNanos, int leasesMax) {
        List<LeaseCheckpoint.End> ends = new ArrayList<>();
        for (int slot = checkpointed.nextClearBit(0);
                slot < slotsUsed && ends.size() < leasesMax;
                slot = checkpointed.nextClearBit(slot + 1)) {
            if (ttlMillis[slot] >= CHECKPOINTED_TTL_MILLIS_MIN && !disconnected.get(slot) && isIdle(slot, nowNanos)) {
                checkpointed.set(slot);
                ends.add(new LeaseCheckpoint.End(ids[slot], grants[slot], Math.max(1, deadlines[slot] + offsetNanos)));
            }
        }
        return ends;
    }

    /**
     * Whether a lease is idle: it was not renewed on this leader, or not for half its TTL or {@link #IDLE_NANOS_MAX}.
     * Clients renew every third of the TTL, so a lease that is in use is not idle, unless its TTL is very long.
     */
    private boolean isIdle(int slot, long nowNanos) {
        long ttlNanos = ttlNanos(ttlMillis[slot]);
        long sinceRenewalNanos = nowNanos - (deadlines[slot] - ttlNanos);
        return !renewed.get(slot) || sinceRenewalNanos >= Math.min(ttlNanos / 2, IDLE_NANOS_MAX);
    }

    /** Has {@link #takeIdle} return a lease again, because its checkpoint may be lost. */
    void uncheckpoint(long leaseId) {
        int slot = index.slotOf(leaseId);
        if (slot >= 0) {
            checkpointed.clear(slot);
        }
    }

    boolean hasCheckpointed() {
        return !checkpointed.isEmpty();
    }

    private static long ttlNanos(long millis) {
        return millis > TTL_NANOS_MAX / 1_000_000 ? TTL_NANOS_MAX : millis * 1_000_000;
    }
}
