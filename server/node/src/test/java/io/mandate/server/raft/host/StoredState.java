package io.mandate.server.raft.host;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.raft.Configuration;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.server.files.SmallFile;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.NodeLoop;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.codec.LogEntries;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * What a node has after it has opened its data directory, before it hears from any other member.
 *
 * @param smallFiles the lines of {@code identity} and {@code members}
 */
record StoredState(List<Map<String, String>> smallFiles, List<StoredState.Group> groups) {
    /** A loop that never runs an iteration, so the groups stay as they were restored. */
    private static final NodeLoop STANDING = new NodeLoop() {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void execute(Runnable task) {}

        @Override
        public void executeAfterReading(Runnable task) {}

        @Override
        public Future<?> schedule(Runnable task, long delayNanos) {
            return new CompletableFuture<>();
        }
    };

    /**
     * One group.
     *
     * @param hash of the keyspace, with its leases and users, when the log is applied to its end
     * @param entries those after the snapshot
     */
    record Group(HardState hardState, Position last, long hash, Configuration members, List<Logged> entries) {}

    /** An entry, by a hash of its bytes. */
    record Logged(long index, int hash) {}

    /** Opens a directory as {@link RaftHost} does, with a network that is never connected, and closes it again. */
    static StoredState open(ReplicaOptions flags, int segmentBytes, PeerNetwork network) {
        try (Identity identity = Identity.open(flags)) {
            ReplicaOptions options = identity.options();
            int groups = options.settings().groups();
            RaftDriver driver = RaftDriver.create(
                    options,
                    STANDING,
                    network,
                    Runnable::run,
                    Runnable::run,
                    new SplittableRandom(1),
                    MemoryBudget.ofThisJvm());
            try (SegmentLog log = SegmentLog.open(
                    options.dataDirectory().resolve("log"),
                    SegmentLogOptions.forGroups(groups, identity.isFresh()).withSegmentBytes(segmentBytes))) {
                identity.initialize();
                driver.start(log, Members.initialConfiguration(options));
                return new StoredState(
                        identity.files().stream().map(SmallFile::read).toList(),
                        IntStream.range(0, groups)
                                .mapToObj(number -> read(driver.group(number), log))
                                .toList());
            }
        }
    }

    private static Group read(RaftGroup group, SegmentLog log) {
        Keyspace keyspace = group.replica().keyspace();
        Position[] last = {new Position(keyspace.appliedIndex(), keyspace.appliedTerm())};
        List<Logged> entries = new ArrayList<>();
        long first = group.replica().status().appliedIndex() + 1;
        new LogEntries(log, group.number(), first).forEachRemaining(entry -> {
            if (entry.content() instanceof RequestBatch batch) {
                batch.requests().forEach(request -> keyspace.apply(entry.index(), entry.term(), request));
            }
            last[0] = new Position(entry.index(), entry.term());
            entries.add(new Logged(entry.index(), Arrays.hashCode(EntryCodec.write(entry))));
        });
        try (KeyspaceSnapshot content = keyspace.capture()) {
            return new Group(
                    EntryCodec.readHardState(log.note(group.number())),
                    last[0],
                    content.contentHash(),
                    group.core().configuration(),
                    entries);
        }
    }
}
