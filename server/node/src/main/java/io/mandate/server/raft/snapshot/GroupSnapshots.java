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
 * that lack the beginning of the log; and {@linkplain LeaderSnapshots those of a leader} are installed. A snapshot also
 * heals: a new one from memory takes the place of a damaged one, and of damaged entries of the log.
 *
 * <p>Runs on the node's loop, except where a method says otherwise, and for what is called before the group has
 * started. Files are read and written in the background.
 */
public final class GroupSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshots.class);

    /**
     * The entries that stay in the log when a snapshot contains them, for members that are a little behind: they would
     * need the whole snapshot otherwise.
     */
    private static final long TRAILING_ENTRIES = 1_000;

    /**
     * How many snapshots the log may reach back for a connected member that catches up: otherwise, under load, the log
     * would begin later before the member has what follows the snapshot that it was sent.
     */
    private static final int CATCHING_UP_SNAPSHOTS_MAX = 10;

    /** An entry has 8 bytes in the index of the log, whose ring may be half empty, and the log spans two intervals. */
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

    /** Whether all entries in that snapshot must leave the log. */
    private boolean dropDue;

    /** From the request for a healing snapshot until that has been saved, or has failed. */
    private volatile boolean healing;

    /**
     * The members to which a transfer is under way. No snapshot is saved meanwhile, as that would delay them and
     * shorten the log.
     */
    private final Set<Long> sending = new HashSet<>();

    /** The first entry that the log must keep; 0 if nothing has changed since the log was told. */
    private long keepFrom;

    /**
     * Creates the snapshots of a group.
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

    /** Takes the snapshots that other members send. They are refused until {@link #deliverTo} is called. */
    public void handleCalls() {
        ofLeaders.handleCalls(network);
    }

    /** The group has started: from now on {@code started} is told, on the loop, of each snapshot that arrived. */
    public void deliverTo(Consumer<Message> started) {
        ofLeaders.deliverTo(started);
    }

    /** Whether a snapshot, the leader's or the one on disk, is being loaded. Thread-safe. */
    public boolean isLoading() {
        return restoring || ofLeaders.isLoading();
    }

    /**
     * Loads the snapshot on the disk from which the log goes on, if there is one. Called before the loop knows the
     * group.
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

    /** Saves a snapshot in the background; the log then begins later. */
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
            // The log is shortened with the core's next Ready. A lone idle member has none, but for a read.
            core.requestRead();
        }
        if (lastDropped > 0) {
            core.compact(lastDropped);
            keepFrom = Math.max(keepFrom, lastDropped + 1);
        }
    }

    /** Up to which all connected members have the log, as far as this leader knows; no limit on others. */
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
     * Opens the snapshot that the log reaches back to, for a check; none while it is being replaced. Runs in the
     * background.
     */
    public Optional<SnapshotReader> openForCheck() {
        return healing ? Optional.empty() : files.openCurrent();
    }

    /** Reports what a read of the group's snapshot has thrown, and has a new one saved. */
    public void snapshotDamaged(RuntimeException failed) {
        if (!healing && FoundDamage.isOfFile(failed)) {
            damage.report(failed);
            heal();
        }
    }

    /** Has a snapshot saved, and then the log begin after it, because a file of the log is damaged. */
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

    /** A transfer outlasts its term. A second one would cancel it, because a member receives one at a time. */
    private boolean isUnderWay(long member) {
        return sending.contains(member);
    }

    /** An absent member is sent another one when it is back, and that is not worth a line. */
    private void logSent(long member, @Nullable Throwable failure) {
        String hex = Long.toHexString(member);
        if (failure == null) {
            LOG.info("snapshot-sent group={} member={}", group, hex);
        } else if (network.isConnected(member)) {
            LOG.warn("snapshot-not-sent group={} member={} cause={}", group, hex, Quoted.of(failure));
        }
    }

    // Receiving.

    /** The core installs a snapshot: the log must begin after it before {@link #load}. */
    public void install(Snapshot snapshot) {
        ofLeaders.install(snapshot);
    }

    /**
     * Loads, in the background, a snapshot with which the log on the disk begins now.
     *
     * @param old the keyspace that the group has given up
     * @param installer is given the snapshot and its content on the loop, or a later one that has come meanwhile
     */
    public void load(Snapshot snapshot, Keyspace old, BiConsumer<Snapshot, Keyspace> installer) {
        ofLeaders.load(snapshot, old, loaded -> {
            interval.restart();
            interval.saved(loaded.stored().bytes());
            installer.accept(loaded.stored().snapshot(), loaded.content());
        });
    }

    /** Forgets what the core was told of, and did not install. */
    public void forgetReceived() {
        ofLeaders.forgetReceived();
    }
}
