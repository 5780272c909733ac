package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.raft.Message;
import io.mandate.raft.RaftCore;
import io.mandate.raft.Ready;
import io.mandate.raft.Snapshot;
import io.mandate.server.log.LogBatch;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.snapshot.SnapshotFiles.Stored;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a group: they are saved from time to time, so that the log can begin later; they are sent to members
 * that lack the beginning of the log; and those of a leader are loaded, for the core to install them.
 *
 * <p>Runs on the node's loop, except for {@link #isLoading} and what is called before the group has started. Files are
 * read and written in the background.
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

    private record Received(Stored stored, Keyspace content) {}

    private final int group;
    private final long self;
    private final PeerNetwork network;
    private final LoopTasks loop;
    private final Executor background;
    private final long snapshotCount;
    private final SnapshotInterval interval;
    private final SnapshotFiles files;
    private final SnapshotTransfer transfer;

    /** The contents of snapshots that the core was told of, and may install. */
    private final Map<Snapshot, Received> received = new HashMap<>();

    /** Those of them that the core installs, until the log on the disk begins after them. */
    private final Map<Snapshot, Received> installing = new HashMap<>();

    /** The indexes of the latest snapshots, up to {@link #CATCHING_UP_SNAPSHOTS_MAX}. */
    private final Deque<Long> saved = new ArrayDeque<>();

    private volatile boolean loading;
    private boolean saving;

    /** The transfers under way. No snapshot is saved meanwhile, as that would delay them and shorten the log. */
    private int sending;

    /** The first entry that the log must keep; 0 if nothing has changed since the log was told. */
    private long keepFrom;

    /** Passes a message to the group's core, on the loop; null until the group has started. */
    private volatile @Nullable Consumer<Message> receiver;

    /**
     * Creates the snapshots of a group.
     *
     * @param background reads and writes the files, one task at a time
     */
    public GroupSnapshots(int group, ReplicaOptions options, PeerNetwork network, LoopTasks loop, Executor background) {
        this.group = group;
        this.self = options.memberId();
        this.network = network;
        this.loop = loop;
        this.background = background;
        this.snapshotCount = options.settings().snapshotCount();
        this.interval = new SnapshotInterval(snapshotCount);
        this.files = SnapshotFiles.of(options.dataDirectory(), group);
        this.transfer = new SnapshotTransfer(network, group, self, files, background);
    }

    /** Takes the snapshots that other members send. They are refused until {@link #deliverTo} is called. */
    public void handleCalls() {
        transfer.receive(this::load);
    }

    /** The group has started: from now on {@code started} is told, on the loop, of each snapshot that was loaded. */
    public void deliverTo(Consumer<Message> started) {
        receiver = started;
    }

    /** Whether a snapshot, the leader's or the one on disk, is being loaded. Thread-safe. */
    public boolean isLoading() {
        return loading;
    }

    /** Loads the latest snapshot on the disk, if there is one. Called before the loop knows the group. */
    public Optional<Snapshot> restore(Consumer<Keyspace> installer) {
        loading = true;
        files.deleteUnfinished();
        Optional<Stored> latest = files.latest();
        latest.ifPresent(stored -> installer.accept(SnapshotFiles.load(stored, KeyspaceLimits.DEFAULT)));
        loading = false;
        latest.ifPresent(stored -> interval.saved(stored.bytes()));
        Optional<Snapshot> snapshot = latest.map(Stored::snapshot);
        saved.add(snapshot.map(present -> present.last().index()).orElse(0L));
        return snapshot;
    }

    // Saving.

    /** Counts commands that were applied, and the bytes of their entries; returns whether a snapshot is due. */
    public boolean isDueAfter(int appliedCommands, long entryBytes) {
        interval.applied(appliedCommands, entryBytes);
        return interval.isOver() && !saving && sending == 0;
    }

    /** Saves a snapshot in the background; the log then begins later. */
    public void save(RaftCore core, Snapshot snapshot, KeyspaceSnapshot content) {
        saving = true;
        interval.restart();
        background.execute(() -> {
            try {
                Stored stored = files.write(content, snapshot);
                files.deleteBefore(stored);
                loop.execute(() -> {
                    interval.saved(stored.bytes());
                    compact(core, snapshot.last().index());
                });
            } catch (RuntimeException failed) {
                // The log keeps everything, and the next snapshot may succeed.
                LOG.error("snapshot-failed group={} cause=\"{}\"", group, failed.toString());
            } finally {
                loop.execute(() -> saving = false);
            }
        });
    }

    private void compact(RaftCore core, long snapshotIndex) {
        saved.add(snapshotIndex);
        if (saved.size() > CATCHING_UP_SNAPSHOTS_MAX) {
            saved.remove();
        }
        long trailing = Math.min(TRAILING_ENTRIES, snapshotCount);
        long lastDropped = Math.min(snapshotIndex - trailing, Math.max(slowestMatchIndex(core), saved.element()));
        if (lastDropped > 0) {
            core.compact(lastDropped);
            keepFrom = lastDropped + 1;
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

    // Sending.

    public void send(RaftCore core, Ready.SnapshotRequest request) {
        sending++;
        transfer.send(request.member(), request.term()).whenComplete((sent, failure) -> {
            logSent(request.member(), failure);
            loop.execute(() -> {
                sending--;
                core.snapshotSent(request.member());
            });
        });
    }

    /** An absent member is tried again with each heartbeat, and that is not worth a line. */
    private void logSent(long member, @Nullable Throwable failure) {
        String hex = Long.toHexString(member);
        if (failure == null) {
            LOG.info("snapshot-sent group={} member={}", group, hex);
        } else if (network.isConnected(member)) {
            String cause = ReplicationException.causeOf(failure).toString();
            LOG.warn("snapshot-not-sent group={} member={} cause=\"{}\"", group, hex, cause);
        }
    }

    // Receiving.

    /** Another member has sent a snapshot: it is read before the core hears of it. Runs in the background. */
    private void load(long sender, long term, Stored stored) {
        Consumer<Message> started = receiver;
        if (started == null) {
            throw new IllegalStateException("group " + group + " of this node is starting: send it again");
        }
        loading = true;
        try {
            Keyspace content = SnapshotFiles.load(stored, KeyspaceLimits.DEFAULT);
            loop.execute(() -> {
                received.put(stored.snapshot(), new Received(stored, content));
                started.accept(new Message.SnapshotReceived(sender, self, term, stored.snapshot()));
            });
        } finally {
            loading = false;
        }
    }

    /** The core installs a snapshot: the log must begin after it before {@link #installed}. */
    public void install(Snapshot snapshot) {
        Received latest = received.remove(snapshot);
        if (latest == null) {
            throw new AssertionError("group " + group + " must install a snapshot that it does not have: " + snapshot);
        }
        installing.put(snapshot, latest);
    }

    /** Returns the content of a snapshot with which the log on the disk begins now. */
    public Keyspace installed(Snapshot snapshot) {
        Received latest = Objects.requireNonNull(installing.remove(snapshot));
        interval.restart();
        interval.saved(latest.stored().bytes());
        return latest.content();
    }

    /** Forgets what the core was told of, and did not install. */
    public void forgetReceived() {
        received.clear();
    }
}
