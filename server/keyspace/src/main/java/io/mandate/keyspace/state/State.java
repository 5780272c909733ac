package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.dedup.ClientSessions;
import io.mandate.keyspace.index.HeapBytes;
import io.mandate.keyspace.index.History;
import io.mandate.keyspace.index.KeyIndex;
import io.mandate.keyspace.index.LeaseEntry;
import io.mandate.keyspace.index.LeaseTable;
import io.mandate.keyspace.index.Pins;
import io.mandate.keyspace.index.Version;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of a keyspace. The public methods read it, on any thread. Only the classes of this package change it, on
 * one thread at a time. Readers see what belongs to {@link #revision}, which is published when all changes of the
 * revision are complete.
 */
public final class State {
    /** The estimated heap of one alarm, including its references in the copies that are made when the list changes. */
    private static final int ALARM_HEAP_BYTES = 64;

    final KeyIndex index = new KeyIndex();
    final History history = new History();
    final LeaseTable leases = new LeaseTable();
    final RangeCounts counts = new RangeCounts(this);
    final ClientSessions sessions;
    private final Pins pins = new Pins();
    private volatile long revision = 1;
    private volatile long compactedRevision = -1;
    private volatile long cutRevision = -1;
    private volatile long trimmedRevision = -1;
    private volatile long heldBackRevision = -1;
    private volatile long sizeBytes;
    private volatile long sizeInUseBytes;
    private volatile long appliedIndex;
    private volatile long appliedTerm;
    private volatile List<Alarm> alarms = List.of();
    private volatile List<Member> members = List.of();
    private volatile AuthState auth = AuthState.INITIAL;
    private volatile long authFence;
    private volatile long leaseClockNanos;
    private volatile @Nullable RestorePlan restorePlan;
    private volatile RevisionClock revisionClock = RevisionClock.INITIAL;
    private volatile long compactedTombstoneBytes;
    private volatile long heapBytes;
    private volatile long keyPaddingBytes;
    private long grants;
    private long keysHeapBytes;
    private long authHeapBytes;

    /** The state of a new store. */
    public State(KeyspaceLimits limits) {
        this.sessions = new ClientSessions(limits);
    }

    public long revision() {
        return revision;
    }

    public long compactedRevision() {
        return compactedRevision;
    }

    /**
     * The revision up to which superseded versions are being removed. It is published before the first of them is
     * removed, so a reader at this revision or a later one has missed nothing.
     */
    public long cutRevision() {
        return cutRevision;
    }

    /** The revision up to which superseded versions have been removed. */
    public long trimmedRevision() {
        return trimmedRevision;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    public long sizeInUseBytes() {
        return sizeInUseBytes;
    }

    /** The size of the tombstones that a compaction has left. */
    public long compactedTombstoneBytes() {
        return compactedTombstoneBytes;
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long keyPaddingBytes() {
        return keyPaddingBytes;
    }

    /** The size of the answers that are kept for retries. Must be called on the writer's thread. */
    public long keptAnswerBytes() {
        return sessions.bytes();
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    public long appliedTerm() {
        return appliedTerm;
    }

    /** The active alarms, sorted by member, then kind. */
    public List<Alarm> alarms() {
        return alarms;
    }

    /** The members, sorted by id. */
    public List<Member> members() {
        return members;
    }

    public AuthState auth() {
        return auth;
    }

    public long authFence() {
        return authFence;
    }

    public RevisionClock revisionClock() {
        return revisionClock;
    }

    /** The restore that has begun and is not finished, if any. */
    public @Nullable RestorePlan restorePlan() {
        return restorePlan;
    }

    public Optional<Lease> lease(long leaseId) {
        return Optional.ofNullable(leases.get(leaseId)).map(LeaseEntry::toLease);
    }

    public long leaseClockNanos() {
        return leaseClockNanos;
    }

    /** The number of leases. */
    public int leaseCount() {
        return leases.size();
    }

    /** A view of all leases, in no particular order. */
    public Collection<Lease> leases() {
        return leases.view();
    }

    /** A view of the keys attached to a lease, in key order; empty if there is no such lease. */
    public Collection<Bytes> keysOf(long leaseId) {
        LeaseEntry lease = leases.get(leaseId);
        return lease == null ? List.of() : lease.keys();
    }

    /** The newest version of every key, in key order, at the time when the iteration reaches it. */
    public Iterable<Version> newestVersions() {
        return index.heads();
    }

    /** As {@link #newestVersions()}, in a range of keys. */
    public Iterable<Version> newestVersions(KeyRange keys) {
        return index.heads(keys);
    }

    /** The position of the first change in history whose revision is {@code fromRevision} or later. */
    public long historyPosition(long fromRevision) {
        return history.positionOf(fromRevision);
    }

    /** The change at a position in history; null if it was removed or does not exist yet. */
    public @Nullable Version historyAt(long position) {
        return history.at(position);
    }

    /** Keeps the versions that can be read at {@code pinnedRevision} or later while the pin is held. */
    public Pins.Held pin(long pinnedRevision, Pin.Holder holder) {
        return pins.pin(pinnedRevision, holder);
    }

    public List<Pin> pins() {
        return pins.all();
    }

    /**
     * Whether a pin has kept the trimmer from removing compacted history that is still in memory. The pin may have been
     * released since.
     */
    public boolean isTrimHeldBack() {
        return lowestPin() < compactedRevision || trimmedRevision < heldBackRevision;
    }

    /** If a pin holds the trimmer back, records the revision up to which it could otherwise trim. */
    void noteHeldBack() {
        if (lowestPin() < compactedRevision) {
            heldBackRevision = compactedRevision;
        }
    }

    /** Whether a captured state or a long read is under way. */
    public boolean isPinned() {
        return lowestPin() != Long.MAX_VALUE;
    }

    /** A state with the same counters, members, alarms and users, and without keys, leases and sessions. */
    public State withoutContent() {
        State copy = new State(KeyspaceLimits.DEFAULT);
        copy.revision = revision;
        copy.compactedRevision = compactedRevision;
        copy.cutRevision = compactedRevision;
        copy.trimmedRevision = compactedRevision;
        copy.sizes(sizeBytes, sizeInUseBytes);
        copy.applied(appliedIndex, appliedTerm);
        copy.alarms = alarms;
        copy.members = members;
        copy.auth = auth;
        copy.authFence = authFence;
        copy.restorePlan = restorePlan;
        copy.leaseClockNanos = leaseClockNanos;
        copy.revisionClock = revisionClock;
        return copy;
    }

    /** Captures the state, in microseconds whatever its size. Must be called on the writer's thread. */
    public CapturedState capture() {
        return new CapturedState(
                this,
                new StateHeader(appliedIndex, appliedTerm, revision, compactedRevision, grants, sessions.stamps()),
                members,
                alarms,
                auth,
                authFence,
                restorePlan,
                revisionClock,
                leaseClockNanos,
                leases.capture(),
                sessions.capture());
    }

    void publish(long newRevision) {
        revision = newRevision;
    }

    void compactedRevision(long newRevision) {
        compactedRevision = newRevision;
    }

    void cutRevision(long newRevision) {
        cutRevision = newRevision;
    }

    void trimmedRevision(long newRevision) {
        trimmedRevision = newRevision;
    }

    /** The lowest pinned revision; {@link Long#MAX_VALUE} if there is none. */
    long lowestPin() {
        return pins.lowest();
    }

    private void sizes(long newSizeBytes, long newSizeInUseBytes) {
        sizeBytes = newSizeBytes;
        sizeInUseBytes = newSizeInUseBytes;
    }

    /**
     * Updates the sizes for a version that the trimmer has removed.
     *
     * @param withKey whether it was the last version of its key, so that the key was removed too
     */
    void removed(Version version, boolean withKey) {
        countIfTombstone(version, -1);
        sizes(sizeBytes - version.sizeBytes(), sizeInUseBytes);
        keysHeapBytes -= version.heapBytes() + (withKey ? version.keyHeapBytes() : 0);
        if (withKey) {
            countPadding(version, -1);
        }
        publishHeapBytes();
    }

    /** Notes that a version has no older one any more. */
    void becameOldest(Version version) {
        countIfTombstone(version, 1);
    }

    private void countIfTombstone(Version oldest, int sign) {
        if (oldest.isTombstone()) {
            long bytes = compactedTombstoneBytes + sign * oldest.sizeBytes();
            compactedTombstoneBytes = bytes;
        }
    }

    private void countPadding(Version first, int sign) {
        long padding = HeapBytes.padding(first.key().length);
        if (padding > 0) {
            long bytes = keyPaddingBytes + sign * padding;
            keyPaddingBytes = bytes;
        }
    }

    private void publishHeapBytes() {
        heapBytes = keysHeapBytes
                + leases.heapBytes()
                + sessions.heapBytes()
                + authHeapBytes
                + (long) ALARM_HEAP_BYTES * alarms.size();
    }

    void applied(long index, long term) {
        publishHeapBytes();
        appliedTerm = term;
        appliedIndex = index;
    }

    void alarms(List<Alarm> newAlarms) {
        alarms = List.copyOf(newAlarms);
    }

    void auth(AuthState newAuth) {
        auth = newAuth;
        authHeapBytes = AuthSize.heapBytes(newAuth);
    }

    void leaseClockNanos(long newNanos) {
        leaseClockNanos = newNanos;
    }

    void authFence(long newFence) {
        authFence = newFence;
    }

    void revisionClock(RevisionClock newClock) {
        revisionClock = newClock;
    }

    void restorePlan(@Nullable RestorePlan newRestorePlan) {
        restorePlan = newRestorePlan;
    }

    boolean hasAlarm(Alarm.Kind kind) {
        for (Alarm alarm : alarms) {
            if (alarm.kind() == kind) {
                return true;
            }
        }
        return false;
    }

    void members(List<Member> newMembers) {
        members = List.copyOf(newMembers);
    }

    /** Updates the sizes and the leases' keys for a version that was just added to the index. */
    void added(Version version) {
        count(version, 1);
        moveKey(version.key(), leaseBefore(version), version.leaseId());
    }

    /** Reverses {@link #added} for the newest version. */
    void withdrawn(Version version) {
        count(version, -1);
        moveKey(version.key(), version.leaseId(), leaseBefore(version));
    }

    private void count(Version version, int sign) {
        Version older = version.older();
        Version replaced = older == null || older.isTombstone() ? null : older;
        long inUseBytes =
                (version.isTombstone() ? 0 : version.sizeBytes()) - (replaced == null ? 0 : replaced.sizeBytes());
        sizes(sizeBytes + sign * version.sizeBytes(), sizeInUseBytes + sign * inUseBytes);
        // The heap of a key's tombstone is counted as soon as the key exists, so that a delete never needs more memory
        // than is counted. Until the delete, those bytes cover the key's entry in its lease's set of keys.
        long created = (version.isTombstone() ? 0L : 1L) - (replaced == null ? 0L : 1L);
        long keyBytes = older == null ? version.keyHeapBytes() : 0;
        keysHeapBytes += sign * (version.heapBytes() + keyBytes + created * HeapBytes.TOMBSTONE);
        if (older == null) {
            countPadding(version, sign);
        }
    }

    private static long leaseBefore(Version version) {
        Version older = version.older();
        return older == null ? 0 : older.leaseId();
    }

    private void moveKey(byte[] key, long fromLease, long toLease) {
        if (fromLease != toLease) {
            leases.detach(fromLease, key);
            leases.attach(toLease, key);
        }
    }

    /** The number of leases granted so far. */
    long grants() {
        return grants;
    }

    void grants(long newGrants) {
        grants = newGrants;
    }
}
