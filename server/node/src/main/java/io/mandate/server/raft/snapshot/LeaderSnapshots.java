package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.raft.Message;
import io.mandate.raft.Snapshot;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.snapshot.SnapshotFiles.Loaded;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Installs a snapshot from the leader on a follower. The steps are ordered so that the old keyspace can be freed before
 * the new one is loaded:
 *
 * <ol>
 *   <li>The snapshot is written to the disk and checked there. The core is told of it.
 *   <li>If the core {@linkplain #install installs} it, the log is made to begin after it. From here on, a restart loads
 *       it, and needs nothing of the old keyspace.
 *   <li>The group gives up its keyspace, and the snapshot is {@linkplain #load loaded} in the background. Meanwhile the
 *       group takes entries and votes, but applies nothing.
 * </ol>
 *
 * Runs on the node's loop, except for what is called before the group has started.
 */
final class LeaderSnapshots {
    /** How often it is checked whether backups and long reads of the old keyspace have ended. */
    private static final long PINS_POLL_NANOS = 50_000_000;

    /**
     * How many of those checks are made. After this minute the load begins anyway, because the member may have enough
     * memory for both keyspaces, and must not stay behind for ever.
     */
    private static final int PINS_POLLS_MAX = 1_200;

    private final long self;
    private final SnapshotFiles files;
    private final SnapshotReceiver parts;
    private final LoopTasks loop;
    private final Executor background;

    /** The snapshots that the core was told of, and may install. */
    private final Map<Snapshot, StoredSnapshot> received = new HashMap<>();

    /** The snapshots that the core has decided to install, until the log on disk begins after them. */
    private final Map<Snapshot, StoredSnapshot> installing = new HashMap<>();

    /**
     * The snapshot that is being loaded, or waits to be loaded; null if there is none. The log on disk already begins
     * after it.
     */
    private volatile @Nullable StoredSnapshot wanted;

    /** Passes a message to the group's core, on the loop; null until the group has started. */
    private volatile @Nullable Consumer<Message> core;

    LeaderSnapshots(long self, SnapshotFiles files, LoopTasks loop, Executor background) {
        this.self = self;
        this.files = files;
        this.parts = new SnapshotReceiver(files);
        this.loop = loop;
        this.background = background;
    }

    void handleCalls(PeerNetwork network) {
        network.handle(files.owner().group(), PeerMessages.SNAPSHOT_PART, this::handle);
    }

    void deliverTo(Consumer<Message> started) {
        core = started;
    }

    private CompletableFuture<byte[]> handle(byte[] part) {
        Consumer<Message> started = core;
        if (started == null) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(files.owner() + " is starting on this node: send the snapshot again"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    parts.accept(part).ifPresent(arrival -> loop.execute(() -> tell(started, arrival)));
                    return new byte[0];
                },
                background);
    }

    private void tell(Consumer<Message> started, SnapshotReceiver.Arrival arrival) {
        Snapshot snapshot = arrival.stored().snapshot();
        received.put(snapshot, arrival.stored());
        try {
            started.accept(new Message.SnapshotReceived(arrival.sender(), self, arrival.term(), snapshot));
        } catch (IdentityException ofAnotherHistory) {
            // Deletes the file, or --force-new-cluster would mistake it for this member's latest state.
            SnapshotFiles.delete(arrival.stored().file());
            throw ofAnotherHistory;
        }
    }

    void forgetReceived() {
        received.clear();
    }

    void install(Snapshot snapshot) {
        StoredSnapshot stored = received.remove(snapshot);
        if (stored == null) {
            throw new AssertionError(files.owner() + " must install a snapshot that it does not have: " + snapshot);
        }
        installing.put(snapshot, stored);
    }

    /** Whether a leader's snapshot is being loaded, or waits to be loaded. Thread-safe. */
    boolean isLoading() {
        return wanted != null;
    }

    /**
     * Loads a snapshot, once the log on disk has been reset to begin after it. If another snapshot is still being
     * loaded, this one supersedes it.
     *
     * @param old the keyspace that the group has given up
     * @param installer receives the most recent snapshot once it is loaded, on the loop
     */
    void load(Snapshot snapshot, Keyspace old, Consumer<Loaded> installer) {
        boolean idle = wanted == null;
        wanted = Objects.requireNonNull(installing.remove(snapshot));
        if (idle) {
            loadWhenUnpinned(old, PINS_POLLS_MAX, installer);
        }
    }

    /** Delays the load for up to a minute while a backup or a long read keeps the old keyspace in memory. */
    private void loadWhenUnpinned(Keyspace old, int pollsLeft, Consumer<Loaded> installer) {
        if (old.isPinned() && pollsLeft > 0) {
            loop.schedule(() -> loop.execute(() -> loadWhenUnpinned(old, pollsLeft - 1, installer)), PINS_POLL_NANOS);
        } else {
            loadWanted(installer);
        }
    }

    /**
     * Loads the wanted snapshot in the background. If that fails, the node stops, because it has no keyspace. Its next
     * start loads the file again, or has it repaired.
     */
    private void loadWanted(Consumer<Loaded> installer) {
        StoredSnapshot stored = Objects.requireNonNull(wanted);
        background.execute(() -> {
            try {
                Loaded loaded = files.load(stored.file());
                files.deleteBefore(stored);
                loop.execute(() -> finish(stored, loaded, installer));
            } catch (RuntimeException | Error failed) {
                loop.execute(() -> {
                    throw failed;
                });
            }
        });
    }

    private void finish(StoredSnapshot stored, Loaded loaded, Consumer<Loaded> installer) {
        if (stored.equals(wanted)) {
            wanted = null;
            installer.accept(loaded);
        } else {
            loop.execute(() -> loadWanted(installer)); // in a task of its own, which does not hold that keyspace
        }
    }
}
