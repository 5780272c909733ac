package io.mandate.server.etcd.call;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.DataSize;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.StateMachineListener;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the data of one group within two bounds: keys and values within the space quota, as in etcd, and all that the
 * keyspace holds within what {@link Share#DATA} gives the group. Beyond either it raises the NOSPACE alarm, and all
 * members then refuse the commands that need space. Where no retention is set, it first drops {@link OldHistory}.
 * Thread-safe.
 *
 * <p>The quota leaves out the tombstones at the compacted revision: only the compaction of a later revision frees them,
 * and a full store could not make one. Pinned history raises no alarm either.
 */
public final class Quota implements StateMachineListener {

    private static final Logger LOG = LoggerFactory.getLogger(Quota.class);

    /** What the keyspace counts for a change beside its key and value. */
    private static final int CHANGE_BYTES = 100;

    private static final int LEASE_BYTES = 56 + DataSize.LEASE_CLOCK_BYTES;

    /**
     * The number of copies of a very large write for which heap is kept free, up to the size of the whole data share.
     * The room for {@link DataSize#COPIES} copies is capped at three quarters of the share, which is too little for the
     * largest values.
     */
    private static final int COPIES_OF_LARGEST = 8;

    /** Smaller writes are not reserved: the limit of calls in progress bounds their sum. */
    private static final int RESERVED_BYTES_MIN = 1 << 10;

    /** History is dropped only if it takes this part of the limit, or else every few writes would compact. */
    private static final int HISTORY_PART_MIN = 10;

    static final long REFUSED = -1;

    /** The write may fit after {@link #dropHistory}. */
    static final long AFTER_DROP = -2;

    private final Replica replica;
    private final @Nullable OldHistory history;
    private final long quotaBytes;
    private final long shareBytes;
    private final long heapBytesMax;
    private final int groups;
    private final AtomicLong admittedBytes = new AtomicLong();
    private final AtomicBoolean raising = new AtomicBoolean();

    /**
     * Creates the quota of a group.
     *
     * @param quotaBytes the group's share of the space quota
     * @param history null if history is not dropped to make room
     */
    public Quota(Replica replica, long quotaBytes, int groups, AnswerLimits answers, @Nullable OldHistory history) {
        this.replica = replica;
        this.history = history;
        this.quotaBytes = quotaBytes;
        this.groups = groups;
        this.shareBytes = replica.memory().bytes(Share.DATA) / groups;
        this.heapBytesMax = shareBytes + shareBytes / 2 + answers.keptBytesMax();
    }

    /**
     * Admits a write. Returns the bytes to {@link #release} when it is decided, {@link #REFUSED} or
     * {@link #AFTER_DROP}.
     *
     * @param hasWaited whether history was dropped for this write, which then goes on however little is left
     */
    long admit(Request request, int requestBytes, boolean hasWaited) {
        Command command = request.command();
        Keyspace keyspace = replica.keyspace();
        if (!command.growsData()) {
            // The alarm does not stop changes of users, so that a full store can be administered.
            boolean adds = command instanceof AuthChange change && change.adds();
            return adds && heapBytes(keyspace) + requestBytes > heapBytesMax ? REFUSED : 0;
        }
        long growth = requestBytes + (command instanceof TxnOperation operation ? beyondItsBytes(operation) : 0);
        long reserved = growth < RESERVED_BYTES_MIN ? 0 : growth;
        long coming = reserved == 0 ? admittedBytes.get() + growth : admittedBytes.addAndGet(reserved);
        if (exceeds(keyspace, coming, requestBytes)
                && exceeds(keyspace, coming - pinnedBytes(keyspace), requestBytes)) {
            release(reserved);
            long droppable = droppableBytes(hasWaited);
            if (droppable > 0 && !exceeds(keyspace, growth - droppable, requestBytes)) {
                return AFTER_DROP;
            }
            raiseAlarm(keyspace);
            return REFUSED;
        }
        return reserved;
    }

    private long droppableBytes(boolean howeverFew) {
        long bytes = history == null ? 0 : history.bytes();
        return howeverFew || bytes >= limitBytes() / HISTORY_PART_MIN ? bytes : 0;
    }

    CompletableFuture<?> dropHistory() {
        return Objects.requireNonNull(history).drop();
    }

    /**
     * The size of the data at which writes are refused: the quota, or less if leases or small keys fill the heap first.
     * An alert on the quota then comes before the alarm, whichever bound is reached.
     */
    public long limitBytes() {
        Keyspace keyspace = replica.keyspace();
        long sizeBytes = keyspace.sizeBytes();
        long inMemory = Math.min(shareBytes - besideBytes(keyspace), sizeBytes + heapBytesMax - heapBytes(keyspace));
        return Math.min(quotaBytes, Math.max(sizeBytes, inMemory));
    }

    private static long besideBytes(Keyspace keyspace) {
        return (long) LEASE_BYTES * keyspace.leaseCount() + keyspace.keyPaddingBytes();
    }

    private boolean exceeds(Keyspace keyspace, long moreBytes, int requestBytes) {
        return keyspace.sizeInQuotaBytes() + moreBytes > quotaBytes
                || exceedsMemory(keyspace, moreBytes)
                || lacksRoomForCopies(keyspace, moreBytes, requestBytes);
    }

    /**
     * An upper bound of the history that is in memory only because of a pin. It does not count against a write, because
     * a backup must not make a store full. If the memory is needed, the write's entry waits before it is applied, and
     * that wait eventually ends the pin.
     */
    private static long pinnedBytes(Keyspace keyspace) {
        return keyspace.isTrimHeldBack() ? keyspace.sizeInQuotaBytes() - keyspace.sizeInUseBytes() : 0;
    }

    void release(long reserved) {
        admittedBytes.addAndGet(-reserved);
    }

    private long heapBytes(Keyspace keyspace) {
        return keyspace.heapBytes() + (long) DataSize.LEASE_CLOCK_BYTES * keyspace.leaseCount();
    }

    /**
     * Whether {@code moreBytes} of further data would be too much for the heap. Keys, values and leases must stay
     * within the data share. The keyspace's whole heap must stay within one and a half times that share plus the limit
     * for kept answers, including the tombstones that deleting the smallest keys would need.
     */
    private boolean exceedsMemory(Keyspace keyspace, long moreBytes) {
        return keyspace.sizeInQuotaBytes() + besideBytes(keyspace) + moreBytes > shareBytes
                || heapBytes(keyspace) + moreBytes > heapBytesMax;
    }

    /**
     * Logs an error if the next write would be refused. It raises no alarm, so a restart with a larger quota or heap is
     * enough to accept writes again.
     */
    public void tellIfExceeded(int group) {
        Keyspace keyspace = replica.keyspace();
        boolean isTrimming = keyspace.trimmedRevision() < keyspace.compactedRevision();
        long leavingBytes =
                isTrimming ? keyspace.sizeInQuotaBytes() - keyspace.sizeInUseBytes() : droppableBytes(false);
        if (!exceeds(keyspace, CHANGE_BYTES - leavingBytes, 0)) {
            return;
        }
        long bytes = keyspace.sizeInQuotaBytes();
        long memoryBytes = Math.max(bytes + besideBytes(keyspace), heapBytes(keyspace) / 3 * 2);
        DataSize size = new DataSize(bytes, memoryBytes, 0).times(groups);
        LOG.error(
                "data-above-quota group={} size-bytes={} quota-bytes={} effect=\"writes are refused\" remedy=\"start"
                        + " each member with at least {} and --quota-backend-bytes {}, or delete and compact\"",
                group,
                bytes,
                quotaBytes,
                size.heapOption(),
                size.quotaBytes());
    }

    /**
     * Whether the heap lacks room for the temporary copies of a write: in a request, a log entry, an answer and a
     * snapshot. Each share of the memory accepts one value at a time that is larger than the share, so those copies can
     * exceed their shares. A heap of less than 64 times the value's size makes room for them by storing fewer of the
     * largest values.
     */
    private boolean lacksRoomForCopies(Keyspace keyspace, long moreBytes, int requestBytes) {
        long each = requestBytes / groups;
        long copies = Math.max(
                Math.min(DataSize.COPIES * each, shareBytes * 3 / 4), Math.min(COPIES_OF_LARGEST * each, shareBytes));
        return heapBytes(keyspace) + moreBytes + copies > heapBytesMax;
    }

    /**
     * The bytes by which an operation can grow the data beyond the size of its request. Each put adds a constant. A put
     * that keeps the key's current value also adds that value, which the request lacks, but which is a whole copy in a
     * snapshot and after a restart.
     */
    private long beyondItsBytes(TxnOperation operation) {
        if (operation instanceof TxnOperation.Put put) {
            return CHANGE_BYTES + (put.ignoreValue() ? presentValueBytes(put) : 0);
        }
        return operation instanceof TxnOperation.Txn txn
                ? Math.max(beyondTheirBytes(txn.success()), beyondTheirBytes(txn.failure()))
                : 0;
    }

    private long beyondTheirBytes(List<TxnOperation> operations) {
        long bytes = 0;
        for (TxnOperation operation : operations) {
            bytes += beyondItsBytes(operation);
        }
        return bytes;
    }

    private long presentValueBytes(TxnOperation.Put put) {
        Outcome present = replica.keyspace().range(TxnOperation.Range.latest(KeyRange.single(put.key())));
        return present instanceof Outcome.Ranged found && !found.keyValues().isEmpty()
                ? found.keyValues().get(0).value().size()
                : 0;
    }

    /**
     * Raises the NOSPACE alarm if applied writes have made the data too large for this member's heap. So a member with
     * a smaller heap than the others stops the writes that they admit, before it runs out of memory.
     */
    @Override
    public void applied(long term, List<Applied> batch) {
        Keyspace keyspace = replica.keyspace();
        if (exceedsMemory(keyspace, 0)
                && keyspace.trimmedRevision() >= keyspace.compactedRevision()
                && replica.hasCaughtUp()
                && batch.stream().anyMatch(Quota::hasAdded)) {
            if (droppableBytes(false) > 0) {
                dropHistory();
            } else {
                raiseAlarm(keyspace);
            }
        }
    }

    private static boolean hasAdded(Applied applied) {
        return applied.outcome() instanceof Outcome.Granted
                || applied.events().stream().anyMatch(event -> event.type() == Event.Type.PUT);
    }

    private void raiseAlarm(Keyspace keyspace) {
        Alarm alarm = new Alarm(replica.status().memberId(), Alarm.Kind.NO_SPACE);
        if (keyspace.alarms().contains(alarm) || !raising.compareAndSet(false, true)) {
            return;
        }
        LOG.error(
                "quota-exceeded size-bytes={} quota-bytes={} leases={} heap-bytes={} heap-bytes-max={}"
                        + " remedy=\"delete and compact, or raise the quota and the heap: {} holds twice as much\"",
                keyspace.sizeBytes(),
                quotaBytes,
                keyspace.leaseCount(),
                heapBytes(keyspace),
                heapBytesMax,
                MemoryBudget.optionFor(2L * groups * Math.max(keyspace.sizeBytes(), quotaBytes)));
        replica.propose(Request.of(new Command.SetAlarm(alarm, true)))
                .whenComplete((outcome, failure) -> raising.set(false));
    }
}
