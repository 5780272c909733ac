package io.mandate.keyspace;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.HashKv;
import io.mandate.keyspace.api.HistoryPage;
import io.mandate.keyspace.api.HistoryQuery;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.KeyspaceReleasedException;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.index.Version;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.keyspace.state.Applier;
import io.mandate.keyspace.state.ReadSize;
import io.mandate.keyspace.state.State;
import io.mandate.keyspace.state.Trimmer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The deterministic state machine: executes commands and answers reads.
 *
 * <p>Threads: {@link #apply} and the methods marked "writer only" must be called by one thread at a time. All other
 * methods may be called by any thread at any time, and see one complete revision. Readers take no locks and never block
 * the writer.
 */
public final class Keyspace {
    /**
     * The maximum ratio of the keys' {@link #heapBytes} to their {@link #sizeBytes}, even if all keys are deleted at
     * once. The worst case is keys and values of a few bytes that were overwritten and are on a lease. For keys that
     * are neither, the ratio is 1.5, and it falls towards 1 as values grow: 1.2 for 100 bytes, 1.04 for 1,000.
     */
    public static final double HEAP_BYTES_PER_SIZE_BYTE_MAX = 1.75;

    /** What {@link #sizeBytes} counts for each version beside its key and value. */
    public static final int VERSION_OVERHEAD_BYTES = Version.OVERHEAD_BYTES;

    private final State state;
    private final Applier applier;
    private final Trimmer trimmer;
    private final Reader reader;
    private final boolean released;

    /** Creates an empty keyspace. */
    public Keyspace(KeyspaceLimits limits) {
        this(new State(limits), false);
    }

    /**
     * Creates the keyspace of a snapshot.
     *
     * @param reader has read the whole snapshot; must not be used any more
     * @throws MalformedDataException if the snapshot is incomplete
     */
    public static Keyspace restore(KeyspaceSnapshotReader reader) {
        return new Keyspace(reader.finish(), false);
    }

    Keyspace(State state, boolean released) {
        this.released = released;
        this.state = state;
        this.applier = new Applier(state);
        this.trimmer = new Trimmer(state);
        this.reader = new Reader(state);
    }

    /**
     * Applies a request from the log. Writer only.
     *
     * @param index the log index of the entry; several requests of a batch may share it
     * @param term the term of the entry
     */
    public Applied apply(long index, long term, Request request, AnswerRules rules) {
        return applier.apply(index, term, request, rules);
    }

    /** Applies a request whose answer is known to be small. Writer only. */
    public Applied apply(long index, long term, Request request) {
        return apply(index, term, request, AnswerRules.UNLIMITED);
    }

    /**
     * Reads a range at one revision. Returns {@link Outcome.Ranged}, or {@link Outcome.Refused} for a compacted or
     * future revision, and for an {@linkplain AnswerSize answer} above {@code answerBytesMax}. The key-values are
     * created only when they are read; until then, the outcome's memory is at most a 20th of the answer's size.
     */
    public Outcome range(TxnOperation.Range range, long answerBytesMax) {
        requireContent();
        return reader.range(range, answerBytesMax);
    }

    /**
     * Reads a range without a size limit. Use it only if the answer is known to be small, for example because the range
     * has a limit.
     */
    public Outcome range(TxnOperation.Range range) {
        return range(range, Long.MAX_VALUE);
    }

    /**
     * Executes a {@linkplain TxnOperation.Txn#isReadOnly read-only} transaction at one revision. The bound applies to
     * all its ranges together.
     *
     * @throws IllegalArgumentException if the transaction is not read-only
     */
    public Outcome read(TxnOperation.Txn txn, long answerBytesMax) {
        if (!txn.isReadOnly()) {
            throw new IllegalArgumentException("a transaction that is not read-only must be applied");
        }
        requireContent();
        return reader.txn(txn, answerBytesMax);
    }

    /** Executes a read-only transaction whose answer is known to be small. */
    public Outcome read(TxnOperation.Txn txn) {
        return read(txn, Long.MAX_VALUE);
    }

    /**
     * Whether a read takes only microseconds, so that a thread with other work can execute it. That is so if it reads
     * one key, or if the latest versions that it examines are few and short.
     */
    public boolean isSmall(TxnOperation read) {
        boolean isOfOneKey =
                read instanceof TxnOperation.Range range && range.keys().isSingle();
        return isOfOneKey || new ReadSize(state).isSmall(read);
    }

    /**
     * Reads a page of history from {@code fromRevision} on. The page ends before the first revision that would make it
     * exceed the query's size limit.
     *
     * @param eventsMax the number of changes to examine, 1 or more, including changes of keys outside the query. The
     *     revision in which this number is reached is completed, and ends the page
     */
    public HistoryPage history(long fromRevision, HistoryQuery query, int eventsMax) {
        if (eventsMax < 1) {
            throw new IllegalArgumentException("eventsMax " + eventsMax + " is below 1");
        }
        requireContent();
        return HistoryReader.read(state, fromRevision, query, eventsMax);
    }

    /**
     * All events of a revision that is {@linkplain HistoryPage.TooLarge too large} for a page; none if the revision is
     * compacted. The list takes one reference for each event, and is valid only while the preceding revision is pinned.
     */
    public List<Event> eventsOf(long revision, HistoryQuery query) {
        requireContent();
        return HistoryReader.eventsOf(state, revision, query);
    }

    /**
     * Pins a revision, or the compacted revision if that is later, while an answer refers to stored values. Versions
     * that are read afterwards, at that revision or a later one, stay in the keyspace and count towards its sizes until
     * the pin is closed or revoked.
     */
    public Pin.Own pinForAnswer(long revision) {
        requireContent();
        return state.pin(Math.max(revision, state.compactedRevision()), Pin.Holder.ANSWER);
    }

    /** Reads the history of a range of keys whose revisions are known to be small. */
    public HistoryPage history(long fromRevision, KeyRange keys, int eventsMax) {
        return history(fromRevision, HistoryQuery.of(keys, Long.MAX_VALUE), eventsMax);
    }

    /** The latest revision; 1 for an empty store. */
    public long revision() {
        return state.revision();
    }

    /** The revision of the last compaction; -1 if there was none. */
    public long compactedRevision() {
        return state.compactedRevision();
    }

    /**
     * The revision up to which superseded versions have been removed; -1 if none. Reaches {@link #compactedRevision}
     * when trimming is complete.
     */
    public long trimmedRevision() {
        return state.trimmedRevision();
    }

    /**
     * Frees compacted versions: it processes at most {@code stepsMax} history entries, and removes the versions that
     * they have superseded. Writer only. Must be called again while it returns true, and from time to time after it has
     * returned false: a long read, such as that of a snapshot, delays the removal until it ends or its {@link Pin} is
     * revoked.
     *
     * @return whether more can be removed now
     */
    public boolean trim(int stepsMax) {
        return trimmer.trim(stepsMax);
    }

    public Optional<Lease> lease(long leaseId) {
        requireContent();
        return state.lease(leaseId);
    }

    /** The lease clock of the last {@link io.mandate.keyspace.api.LeaseCheckpoint}; 0 if there was none. */
    public long leaseClockNanos() {
        return state.leaseClockNanos();
    }

    /** The number of leases. */
    public int leaseCount() {
        return state.leaseCount();
    }

    /** All leases, in no particular order: a view, which may show later changes. */
    public Collection<Lease> leases() {
        requireContent();
        return state.leases();
    }

    /** The keys attached to a lease, in key order: a view, as {@link #leases}. Empty if there is no such lease. */
    public Collection<Bytes> keysOf(long leaseId) {
        requireContent();
        return state.keysOf(leaseId);
    }

    /** The users and roles; the same object until they change. */
    public AuthState auth() {
        return state.auth();
    }

    /** The oldest {@link AuthState#version} by which requests are still accepted. */
    public long authFence() {
        return state.authFence();
    }

    /** Whether the keyspace is from a backup, and must not serve before {@link Command.FinishRestore}. */
    public boolean isRestoring() {
        return state.restorePlan() != null;
    }

    /** The restore that has begun and is not finished yet; empty if there is none. */
    public Optional<RestorePlan> restorePlan() {
        return Optional.ofNullable(state.restorePlan());
    }

    /** The mapping from time to the revision at which a restore of this keyspace would continue. */
    public RevisionClock revisionClock() {
        return state.revisionClock();
    }

    /** The active alarms, in the order of their members' ids. */
    public List<Alarm> alarms() {
        return state.alarms();
    }

    /** The size of the keys and values of all versions, plus 100 bytes for each version. */
    public long sizeBytes() {
        return state.sizeBytes();
    }

    /**
     * The size that the space quota limits: {@link #sizeBytes} without the tombstones at the compacted revision. Only
     * the compaction of a later revision removes those tombstones. If they counted and kept the store full, it could
     * never create that later revision.
     */
    public long sizeInQuotaBytes() {
        return state.sizeBytes() - state.compactedTombstoneBytes();
    }

    /** As {@link #sizeBytes}, without superseded versions. */
    public long sizeInUseBytes() {
        return state.sizeInUseBytes();
    }

    /**
     * An upper bound for the heap that the keyspace needs: for keys and their history, leases, users, roles, alarms,
     * sessions and kept answers, and for the tombstones that deleting all existing keys would create. So a delete, a
     * revocation or an expiry adds nothing to it, except for an answer that is kept.
     *
     * <p>Keys take up to {@link #HEAP_BYTES_PER_SIZE_BYTE_MAX} times {@link #sizeBytes}. The following is not part of
     * {@code sizeBytes}: 64 bytes for a lease and 176 more if it has several keys, 96 for a session, and up to 1.75
     * times the bound of kept answers. A fixed overhead of up to 1 MB for each keyspace is not counted. The bound
     * assumes compressed references; with references of 8 bytes, small keys take up to 1.5 times as much.
     */
    public long heapBytes() {
        return state.heapBytes();
    }

    /**
     * The part of {@link #heapBytes} that the garbage collector may leave unused around the arrays of keys that are
     * longer than {@link Bytes#PIECE_BYTES}.
     */
    public long keyPaddingBytes() {
        return state.keyPaddingBytes();
    }

    /** The size of the answers kept for retries, as {@link AnswerRules#keptBytesMax} counts it. Writer only. */
    public long keptAnswerBytes() {
        return state.keptAnswerBytes();
    }

    /** The log index of the last applied entry. */
    public long appliedIndex() {
        return state.appliedIndex();
    }

    /** The term of the last applied entry. */
    public long appliedTerm() {
        return state.appliedTerm();
    }

    /** The members, in the order of their ids. */
    public List<Member> members() {
        return state.members();
    }

    /**
     * A hash of all keys and their history from the last compaction up to {@code revision} (0 or less: the latest), by
     * which members are compared. Members with the same compacted revision have the same hash, whether or not
     * superseded versions were removed. Takes as long as reading all data, and delays the removal meanwhile.
     */
    public HashKv hashKv(long revision) {
        requireContent();
        return reader.hashKv(revision);
    }

    /**
     * Captures the current content, in microseconds whatever its size. Writer only. Another thread can read the
     * snapshot while the keyspace changes.
     */
    public KeyspaceSnapshot capture() {
        requireContent();
        return new KeyspaceSnapshot(state);
    }

    /**
     * Returns a placeholder that replaces this keyspace while a snapshot is loaded, so that this keyspace can be
     * garbage collected. The placeholder has the counters, members, alarms and users; a read of keys, history or leases
     * throws {@link KeyspaceReleasedException}, and nothing may be applied to it. Reads of this keyspace that are under
     * way are not affected. Writer only.
     */
    public Keyspace released() {
        return new Keyspace(state.withoutContent(), true);
    }

    /** Whether this is the result of {@link #released}. */
    public boolean isReleased() {
        return released;
    }

    /** Whether a captured snapshot is open, or a long read is under way. */
    public boolean isPinned() {
        return state.isPinned();
    }

    /** The pins of captured snapshots and long reads, in no particular order. */
    public List<Pin> pins() {
        return state.pins();
    }

    /** Whether the sizes count compacted history that would be gone if it had not been pinned. */
    public boolean isTrimHeldBack() {
        return state.isTrimHeldBack();
    }

    private void requireContent() {
        if (released) {
            throw new KeyspaceReleasedException();
        }
    }
}
