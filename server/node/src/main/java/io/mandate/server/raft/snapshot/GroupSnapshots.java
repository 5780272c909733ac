package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.raft.Message;
import io.mandate.raft.RaftCore;
import io.mandate.raft.Ready;
import io.mandate.raft.Snapshot;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.FoundDamage;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.snapshot.SnapshotFiles.Loaded;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import io.mandate.server.raft.transport.PeerNetwork;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a group: they are saved from time to time, so that the log can begin later; they are sent to members
 * that lack the beginning of the log; and {@linkplain LeaderSnapshots those of a leader} are installed. Snapshots also
 * repair (heal) files: a new snapshot from memory replaces a damaged snapshot, or damaged log entries.
 *
 * <p>Runs on the node's loop, except where a method says otherwise, and for what is called before the group has
 * started. Files are read and written in the background.
 */
public final class GroupSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshots.class);

    /**
     * How many entries stay in the log although a snapshot covers them, so that a member that is slightly behind does
     * not need the whole snapshot.
     */
    private static final long TRAILING_ENTRIES = 1_000;

    /**
     * For a connected member that is catching up, the log keeps its entries back to this many snapshots ago. Otherwise,
     * under load, the entries after the snapshot that the member was sent would be dropped before it has received them.
     */
    private static final int CATCHING_UP_SNAPSHOTS_MAX = 10;

    /**
     * The memory that the log's index needs for each entry of a snapshot interval: 8 bytes, doubled because the index's
     * ring buffer may be half empty, and doubled again because the log spans two intervals.
     */
    private static final int INDEX_BYTES = 32;

    private static final long ENTRIES_MIN = 10 * TRAILING_ENTRIES;

    private final int group;
    private final long self;
    private final PeerNetwork network;
    private final LoopTasks loop;
    private final Executor background;
    private final long snapshotCount;
    private final long entriesMax;
    private final SnapshotInterval interval;
    private final SnapshotFiles files;
    private final SnapshotSender sender;
    private final LeaderSnapshots ofLeaders;
    private final FoundDamage damage;

    /** The indexes of the latest snapshots, up to {@link #CATCHING_UP_SNAPSHOTS_MAX}. */
    private final Deque<Long> saved = new ArrayDeque<>();

    private volatile boolean restoring;
    private boolean saving;

    /** Whether a snapshot is due because the one on the disk is damaged, or the log is. */
    private boolean healingDue;

    /** Whether the next snapshot must drop all entries that it covers from the log, because the log is damaged. */
    private boolean dropDue;

    /** True from the request for a healing snapshot until that snapshot has been saved, or has failed. */
    private volatile boolean healing;

    /**
     * The members to which a transfer is under way. No snapshot is saved meanwhile, as that would delay them and
     * shorten the log.
     */
    private final Set<Long> sending = new HashSet<>();

    /** The first entry that the log must keep; 0 if nothing has changed since the log was told. */
    private long keepFrom;

    /**
     * Creates the snapshot manager of a group.
     *
     * @param background reads and writes the files, one task at a time
     */
    public GroupSnapshots(
            int group,
            ReplicaOptions options,
            PeerNetwork network,
            LoopTasks loop,
            Executor background,
            MemoryBudget memory) {
        this.group = group;
        this.self = options.memberId();
        this.network = network;
        this.loop = loop;
        this.damage = new FoundDamage(loop.repairs());
        this.background = background;
        this.snapshotCount = options.settings().snapshotCount();
        this.entriesMax = Math.max(
                ENTRIES_MIN,
                memory.bytes(Share.LOG) / INDEX_BYTES / options.settings().groups());
        this.interval = new SnapshotInterval(snapshotCount, entriesMax);
        this.files = SnapshotFiles.of(options, group);
        this.sender = new SnapshotSender(network, self, options.settings().groups(), files, background);
        this.ofLeaders = new LeaderSnapshots(self, files, loop, background);
    }

    /**
     * Registers the handlers that receive snapshots from other members. They refuse until {@link #deliverTo} is called.
     */
    public void handleCalls() {
        ofLeaders.handleCalls(network);
    }

    /**
     * Called when the group has started. From then on {@code started} gets a message, on the loop, for each snapshot
     * that has arrived.
     */
    public void deliverTo(Consumer<Message> started) {
        ofLeaders.deliverTo(started);
    }

    /** Whether a snapshot, the leader's or the one on disk, is being loaded. Thread-safe. */
    public boolean isLoading() {
        return restoring || ofLeaders.isLoading();
    }

    /**
     * Loads the snapshot from which the log continues, if there is one, and passes its keyspace to {@code installer}.
     * Called before the loop runs the group.
     */
    public Optional<Snapshot> restore(SegmentLog log, Consumer<Keyspace> installer) {
        restoring = true;
        files.deleteUnfinished();
        StartingSnapshot start = new StartingSnapshot(files, log);
        Optional<Loaded> latest = start.load(damage);
        latest.ifPresent(loaded -> {
            StoredSnapshot stored = loaded.stored();
            start.requireLogReaches(stored);
            installer.accept(loaded.content());
            files.startedFrom(stored);
            interval.saved(stored.bytes());
            if (stored.origin() == Origin.FORMAT_5 || damage.count() > 0) {
                heal();
            }
        });
        restoring = false;
        Optional<Snapshot> snapshot = latest.map(loaded -> loaded.stored().snapshot());
        saved.add(snapshot.map(present -> present.last().index()).orElse(0L));
        return snapshot;
    }

    // Saving.

    /** Counts commands that were applied, and the bytes of their entries; returns whether a snapshot is due. */
    public boolean isDueAfter(long appliedEntries, int appliedCommands, long entryBytes) {
        interval.applied(appliedEntries, appliedCommands, entryBytes);
        return interval.isOver() && !saving && sending.isEmpty();
    }

    /** Saves a snapshot in the background, and then drops the log entries that are not needed any more. */
    public void save(RaftCore core, Snapshot snapshot, KeyspaceSnapshot content) {
        saving = true;
        interval.restart();
        long index = snapshot.last().index();
        boolean dropsLog = dropDue;
        healingDue = false;
        dropDue = false;
        background.execute(() -> {
            try {
                StoredSnapshot stored = files.write(content, snapshot);
                files.deleteBefore(stored);
                files.deleteDamagedAfter(stored);
                loop.execute(() -> {
                    interval.saved(stored.bytes());
                    compact(core, index, dropsLog);
                });
            } catch (CancellationException stopping) {
                // The log keeps everything for the next start.
            } catch (RuntimeException failed) {
                // The log keeps everything, and the next snapshot may succeed.
                LOG.error("snapshot-failed group={} cause={}", group, Quoted.of(failed));
            } finally {
                loop.execute(() -> {
                    saving = false;
                    healing = healingDue;
                });
            }
        });
    }

    /** Cancels a save that is under way, because the data directory stays locked until the save has ended. */
    public void stop() {
        files.cancelWrites();
    }

    private void compact(RaftCore core, long snapshotIndex, boolean dropsLog) {
        saved.add(snapshotIndex);
        if (saved.size() > CATCHING_UP_SNAPSHOTS_MAX) {
            saved.remove();
        }
        long trailing = Math.min(TRAILING_ENTRIES, snapshotCount);
        long lastDropped = Math.min(snapshotIndex - trailing, Math.max(slowestMatchIndex(core), saved.element()));
        lastDropped = Math.max(lastDropped, snapshotIndex - entriesMax);
        if (dropsLog) {
            lastDropped = snapshotIndex;
            // The log is shortened with the core's next Ready. An idle member without peers produces none, so this read
            // forces one.
            core.requestRead();
        }
        if (lastDropped > 0) {
            core.compact(lastDropped);
            keepFrom = Math.max(keepFrom, lastDropped + 1);
        }
    }

    /**
     * Returns the index up to which all other connected members have this leader's log. It is {@code Long.MAX_VALUE} if
     * there are none, or this member does not lead.
     */
    private long slowestMatchIndex(RaftCore core) {
        return core.status().matchIndexes().entrySet().stream()
                .filter(member -> member.getKey() != self && network.isConnected(member.getKey()))
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Removes from the log what snapshots have made superfluous. */
    public void shorten(LogBatch batch) {
        if (keepFrom > 0) {
            batch.truncatePrefix(group, keepFrom);
            keepFrom = 0;
        }
    }

    // Healing.

    /** Counts the damage that was found in this group's files. Thread-safe. */
    public FoundDamage damage() {
        return damage;
    }

    /**
     * Opens the current snapshot file for a check; empty if there is none or it is being replaced. Runs in the
     * background.
     */
    public Optional<SnapshotReader> openForCheck() {
        return healing ? Optional.empty() : files.openCurrent();
    }

    /**
     * Handles a failure to read the group's snapshot: if the file is at fault, reports the damage and requests a new
     * snapshot.
     */
    public void snapshotDamaged(RuntimeException failed) {
        if (!healing && FoundDamage.isOfFile(failed)) {
            damage.report(failed);
            heal();
        }
    }

    /**
     * Requests a snapshot, and that all entries which it covers are then dropped, because a file of the log is damaged.
     */
    public void dropLog() {
        dropDue = true;
        heal();
    }

    private void heal() {
        healingDue = true;
        healing = true;
    }

    /** Whether a healing snapshot was asked for, and has not been saved yet. Thread-safe. */
    public boolean isHealing() {
        return healing;
    }

    /** Whether a healing snapshot must be saved now. */
    public boolean isHealingDue() {
        return healingDue && !saving;
    }

    // Sending.

    /** Sends the snapshot. If that is not possible now, the core asks again with a later heartbeat. */
    public void send(RaftCore core, Ready.SnapshotRequest request) {
        long member = request.member();
        if (isUnderWay(member)) {
            return;
        }
        if (healing || !network.isConnected(member)) {
            loop.execute(() -> core.snapshotSent(member));
            return;
        }
        sending.add(member);
        sender.send(member, request.term()).whenComplete((sent, failure) -> {
            loop.execute(() -> {
                sending.remove(member);
                Throwable cause = failure == null ? null : ReplicationException.causeOf(failure);
                if (cause instanceof DamagedFileException || cause instanceof UncheckedIOException) {
                    snapshotDamaged((RuntimeException) cause);
                } else {
                    logSent(member, cause);
                }
                core.snapshotSent(member);
            });
        });
    }

    /**
     * Whether a snapshot is being sent to a member, perhaps since an earlier term. A second transfer would cancel the
     * first, because a member receives only one at a time.
     */
    private boolean isUnderWay(long member) {
        return sending.contains(member);
    }

    /**
     * Logs the result of a transfer. A failure is not logged if the member is disconnected, because it gets another
     * snapshot when it returns.
     */
    private void logSent(long member, @Nullable Throwable failure) {
        String hex = Long.toHexString(member);
        if (failure == null) {
            LOG.info("snapshot-sent group={} member={}", group, hex);
        } else if (network.isConnected(member)) {
            LOG.warn("snapshot-not-sent group={} member={} cause={}", group, hex, Quoted.of(failure));
        }
    }

    // Receiving.

    /**
     * Records that the core has decided to install a leader's snapshot. The log on disk must be reset to begin after it
     * before {@link #load} is called.
     */
    public void install(Snapshot snapshot) {
        ofLeaders.install(snapshot);
    }

    /**
     * Loads a leader's snapshot in the background, once the log on disk has been reset to begin after it.
     *
     * @param old the keyspace that the group has given up
     * @param installer is called on the loop with the snapshot and its content, or with a later snapshot if one has
     *     arrived meanwhile
     */
    public void load(Snapshot snapshot, Keyspace old, BiConsumer<Snapshot, Keyspace> installer) {
        ofLeaders.load(snapshot, old, loaded -> {
            interval.restart();
            interval.saved(loaded.stored().bytes());
            installer.accept(loaded.stored().snapshot(), loaded.content());
        });
    }

    /** Forgets the received snapshots that the core has decided not to install. */
    public void forgetReceived() {
        ofLeaders.forgetReceived();
    }
}
