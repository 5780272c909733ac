package io.mandate.verify.simulation.store;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The keyspaces of a node at one moment, as a backup has them, and the data directory that a restore makes of them. The
 * commands for that lock real directories and draw random ids, so this takes their steps on the simulated disk.
 */
final class StoreCopy {
    private static final Position RESTORED = new Position(1, 1);

    /** The chunks of each group's snapshot. */
    private final List<List<byte[]>> groups = new ArrayList<>();

    private final long savedMicros;

    private StoreCopy(long savedMicros) {
        this.savedMicros = savedMicros;
    }

    /** Empty if the node has no keyspace to give. */
    static Optional<StoreCopy> of(NodeProcess process, long nowMicros) {
        StoreCopy copy = new StoreCopy(nowMicros);
        for (RaftReplica replica : process.driver().replicas()) {
            if (replica.keyspace().isReleased() || replica.keyspace().appliedIndex() == 0) {
                return Optional.empty();
            }
            List<byte[]> chunks = new ArrayList<>();
            try (KeyspaceSnapshot snapshot = replica.keyspace().capture()) {
                for (Optional<byte[]> next = snapshot.nextChunk(); next.isPresent(); next = snapshot.nextChunk()) {
                    chunks.add(next.get());
                }
            }
            copy.groups.add(chunks);
        }
        return Optional.of(copy);
    }

    void restoreOn(Machine machine) {
        ReplicaOptions options = machine.options();
        LogBatch batch = new LogBatch();
        for (int group = 0; group < groups.size(); group++) {
            KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
            groups.get(group).forEach(chunk -> reader.accept(ByteBuffer.wrap(chunk)));
            Keyspace keyspace = Keyspace.restore(reader);
            keyspace.apply(RESTORED.index(), RESTORED.term(), Request.of(RestorePlan.SAFE.from(savedMicros)));
            SnapshotFiles.of(options, group)
                    .write(keyspace.capture(), new Snapshot(RESTORED, Members.initialConfiguration(options)));
            batch.reset(group, RESTORED.index() + 1);
            batch.note(group, EntryCodec.writeHardState(new HardState(RESTORED.term(), HardState.NOBODY)));
        }
        try (SegmentLog log = machine.openLog(() -> {})) {
            log.write(batch);
        }
    }
}
