package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.index.LeaseEntry;
import io.mandate.keyspace.index.Version;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The uncommitted changes of the request that is being applied, which become the next revision. New versions go into
 * the index and the history at once: reads of the same request find them, and other readers skip them because their
 * revision is not published yet. {@link #commit} completes the revision, and {@link #undo} rolls it back. A request
 * without a change makes no revision.
 *
 * <p>There is no separate undo log: a change is stored only as its version in the index and in the history.
 */
final class Draft implements TxnBranches.Executor {
    /**
     * A delete of more than an eighth of all keys scans the whole index, because scanning a key costs about an eighth
     * of a lookup.
     */
    private static final int SWEPT_SHARE = 8;

    private static final int SWEPT_KEYS_MIN = 64;

    /**
     * The sizes and the leases' sets of keys are updated at the commit, so that readers do not see changes that are
     * rolled back. With more changes than this they are updated at once, because detaching a key from its lease frees
     * the memory that its tombstone takes.
     */
    private static final int UNCOUNTED_MAX = 4_096;

    private final State state;
    private final Allowance allowance;
    private final boolean refusesLargeAnswer;
    private final long baseRevision;
    private final long firstChange;

    /** The position in history up to which the changes are counted in the sizes and in the leases' keys. */
    private long counted;

    /**
     * Starts a draft on the current revision.
     *
     * @param refusesLargeAnswer true if an operation that exceeds the allowance is refused, false if it takes effect
     *     anyway
     */
    Draft(State state, Allowance allowance, boolean refusesLargeAnswer) {
        this.state = state;
        this.allowance = allowance;
        this.refusesLargeAnswer = refusesLargeAnswer;
        this.baseRevision = state.revision();
        this.firstChange = state.history.staged();
        this.counted = firstChange;
    }

    /**
     * The revision that operations read at and that their outcomes report. It is the previous revision until the
     * request's first change, and the new one afterwards.
     */
    @Override
    public long revision() {
        return state.history.staged() == firstChange ? baseRevision : baseRevision + 1;
    }

    @Override
    public Outcome range(TxnOperation.Range range) {
        Outcome.Ranged ranged = read(range);
        return isAnswerRefused() ? answerTooLarge() : ranged;
    }

    private Outcome.Ranged read(TxnOperation.Range range) {
        long revision = revision();
        return RangeScan.readInCommand(
                state, range, range.revision() > 0 ? range.revision() : revision, revision, allowance);
    }

    @Override
    public Outcome put(TxnOperation.Put put) {
        byte[] key = put.key().sharedArray();
        Version head = state.index.head(key);
        Version current = head == null || head.isTombstone() ? null : head;
        if (current == null && (put.ignoreValue() || put.ignoreLease())) {
            return new Outcome.Refused(baseRevision, Outcome.Refused.Reason.KEY_NOT_FOUND);
        }
        KeyValue previous = put.previousKeyValue() && current != null && allowance.take(current, false)
                ? current.toKeyValue()
                : null;
        if (isAnswerRefused()) {
            return answerTooLarge();
        }
        long revision = baseRevision + 1;
        Bytes value = current != null && put.ignoreValue() ? current.value() : put.value();
        long leaseId = current != null && put.ignoreLease() ? current.leaseId() : put.leaseId();
        state.index.push(staged(Version.put(
                head == null ? key : head.key(),
                value,
                revision,
                current == null ? revision : current.createRevision(),
                current == null ? 1 : current.version() + 1,
                leaseId,
                head)));
        return new Outcome.Written(revision, previous);
    }

    @Override
    public Outcome deleteRange(TxnOperation.DeleteRange deleteRange) {
        List<KeyValue> previous = deleteRange.previousKeyValues()
                ? read(TxnOperation.Range.latest(deleteRange.keys())).keyValues()
                : List.of();
        if (isAnswerRefused()) {
            return answerTooLarge();
        }
        long before = state.history.staged();
        delete(deleteRange.keys());
        return new Outcome.Deleted(revision(), state.history.staged() - before, previous);
    }

    private void delete(KeyRange keys) {
        long searchesEnd = state.history.staged() + searchesMax();
        boolean isDone = state.index.scan(keys, baseRevision + 1, current -> {
            state.index.push(tombstone(current));
            return state.history.staged() < searchesEnd;
        });
        if (!isDone) {
            sweep(current -> keys.contains(Bytes.owning(current.key())));
        }
    }

    /** Deletes the keys of a lease that has been removed, in key order. */
    void deleteKeysOf(LeaseEntry lease) {
        if (lease.keyCount() > searchesMax()) {
            lease.dropKeys();
            sweep(current -> current.leaseId() == lease.id());
            return;
        }
        for (Bytes key : lease.keys()) {
            Version current = state.index.live(key.sharedArray(), baseRevision);
            if (current != null) {
                state.index.push(tombstone(current));
            }
        }
        lease.dropKeys();
    }

    private int searchesMax() {
        return Math.max(SWEPT_KEYS_MIN, state.index.size() / SWEPT_SHARE);
    }

    private void sweep(Predicate<Version> isDeleted) {
        state.index.replaceAll(head -> !head.isTombstone() && isDeleted.test(head) ? tombstone(head) : head);
    }

    private Version tombstone(Version current) {
        return staged(Version.tombstone(current.key(), baseRevision + 1, current));
    }

    private Version staged(Version version) {
        state.history.stage(version);
        if (state.history.staged() - counted > UNCOUNTED_MAX) {
            count();
        }
        return version;
    }

    private void count() {
        for (; counted < state.history.staged(); counted++) {
            state.added(Objects.requireNonNull(state.history.at(counted)));
        }
    }

    private boolean isAnswerRefused() {
        return refusesLargeAnswer && allowance.isExceeded();
    }

    private Outcome answerTooLarge() {
        return new Outcome.Refused(baseRevision, Outcome.Refused.Reason.ANSWER_TOO_LARGE);
    }

    /** Publishes the revision, if there are changes. */
    void commit() {
        if (state.history.staged() == firstChange) {
            return;
        }
        count();
        state.history.commit();
        state.publish(baseRevision + 1);
    }

    /** Removes the changes. */
    void undo() {
        while (state.history.staged() > firstChange) {
            Version version = state.history.unstage();
            state.index.pop(version);
            if (state.history.staged() < counted) {
                state.withdrawn(version);
            }
        }
    }
}
