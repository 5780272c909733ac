package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.FreePorts;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.transport.PeerVersions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Replicas of one cluster in this JVM, on loopback and in temporary directories. */
final class TestCluster implements AutoCloseable {
    private static final long WAIT_SECONDS_MAX = 20;
    private static final Set<Kind> LEADER_MOVED = Set.of(Kind.NO_LEADER, Kind.NOT_LEADER, Kind.LEADER_CHANGED);

    private final Path directory;
    private final Map<Long, InetSocketAddress> peers = new TreeMap<>();
    private final Map<Long, RaftHost> running = new TreeMap<>();
    private final Map<Long, HangingDisk> disks = new TreeMap<>();
    private final int groups;
    private final long snapshotCommands;
    private final long electionTimeoutMillis;
    private int segmentBytes = SegmentLogOptions.SEGMENT_BYTES;
    private Duration initialClusterWait = Duration.ZERO;

    TestCluster(Path directory, int size, long snapshotCommands) {
        // Longer than the default: load on the machine must not change leaders in tests that are not about that.
        this(directory, size, 1, snapshotCommands, 1_000);
    }

    TestCluster(Path directory, int size, int groups, long snapshotCommands, long electionTimeoutMillis) {
        this.directory = directory;
        this.groups = groups;
        this.snapshotCommands = snapshotCommands;
        this.electionTimeoutMillis = electionTimeoutMillis;
        try {
            for (int port : FreePorts.find(size)) {
                peers.put(peers.size() + 1L, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            }
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    /** Gives the members that start from now on files of this size for their logs. */
    TestCluster withSegmentBytes(int bytes) {
        segmentBytes = bytes;
        return this;
    }

    /** Makes the members that start from now on wait for each other, if their logs are empty. */
    TestCluster withInitialClusterWait(Duration limit) {
        initialClusterWait = limit;
        return this;
    }

    ReplicaOptions options(long id, boolean joinExisting) {
        return options(id, "member-" + id, joinExisting, groups);
    }

    /** The options of a member with another data directory or another number of groups than it should have. */
    ReplicaOptions options(long id, String dataDirectory, boolean joinExisting, int groupCount) {
        return new ReplicaOptions(
                "member-" + id,
                77,
                id,
                peers,
                requireNonNull(peers.get(id)),
                directory.resolve(dataDirectory),
                joinExisting,
                new RaftSettings(groupCount, 100, electionTimeoutMillis, snapshotCommands, 3 << 19),
                "http",
                null);
    }

    /** Returns when all follow one leader in each group: a member that has not heard of it yet may still depose it. */
    TestCluster startAll() {
        peers.keySet().forEach(id -> start(id, false));
        IntStream.range(0, groups)
                .forEach(group ->
                        eventually("all members to follow one leader of group " + group, () -> agreeOnLeader(group)));
        return this;
    }

    private boolean agreeOnLeader(int group) {
        ReplicaStatus first = all(group).get(0).status();
        return first.hasLeader()
                && all(group).stream()
                        .map(RaftReplica::status)
                        .allMatch(status -> status.leaderId() == first.leaderId() && status.term() == first.term());
    }

    /** Gives a new address to a member, or to a node that is none yet; returns its peer URL. */
    String prepare(long id) {
        try {
            peers.put(id, new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one()));
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
        return options(id, false).peerUrl(requireNonNull(peers.get(id)));
    }

    RaftHost start(long id, boolean joinExisting) {
        return start(id, options(id, joinExisting));
    }

    RaftHost start(long id, ReplicaOptions options) {
        return start(id, options, PeerVersions.SUPPORTED);
    }

    RaftHost start(long id, MemoryBudget memory) {
        return start(id, new RaftHost(options(id, false), memory));
    }

    /** Starts a member as another release. */
    RaftHost start(long id, PeerVersions versions) {
        return start(id, options(id, false), versions);
    }

    private RaftHost start(long id, ReplicaOptions options, PeerVersions versions) {
        return start(id, new RaftHost(options, versions));
    }

    /** Starts a member as {@code --give-up-members} does. */
    RaftHost startWithout(long id, long givenUp) {
        RaftHost host = new RaftHost(options(id, false));
        host.giveUp(Set.of(givenUp));
        return start(id, host);
    }

    /** Starts a member whose first attempt must find damage, as a node does. */
    RaftHost startRepaired(long id) {
        DamagedFileException damage = catchThrowableOfType(DamagedFileException.class, () -> start(id, false));
        return start(id, RaftHost.repaired(options(id, false), requireNonNull(damage, "no damage was found")));
    }

    private RaftHost start(long id, RaftHost host) {
        host.start(disk(id)::around, segmentBytes, initialClusterWait);
        running.put(id, host);
        return host;
    }

    HangingDisk disk(long id) {
        return disks.computeIfAbsent(id, first -> new HangingDisk());
    }

    RaftHost host(long id) {
        return requireNonNull(running.get(id));
    }

    /** The members in the order of their addresses. */
    List<Long> membersByAddress() {
        return peers.entrySet().stream()
                .sorted(Comparator.comparing(member -> member.getValue().getHostString() + ":"
                        + member.getValue().getPort()))
                .map(Map.Entry::getKey)
                .toList();
    }

    RaftReplica get(long id) {
        return get(id, 0);
    }

    RaftReplica get(long id, int group) {
        return requireNonNull(running.get(id)).replicas().get(group);
    }

    /** The replicas of group 0. */
    List<RaftReplica> all() {
        return all(0);
    }

    List<RaftReplica> all(int group) {
        return running.values().stream().map(host -> host.replicas().get(group)).toList();
    }

    void stop(long id) {
        requireNonNull(running.remove(id)).stop();
    }

    /** Blocks the loop of a member until the result is completed. */
    CompletableFuture<Void> pause(long member) {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        host(member).loop().execute(() -> {
            paused.complete(null);
            resumed.join();
        });
        get(paused);
        return resumed;
    }

    void wipe(long id) {
        try (Stream<Path> files = Files.walk(directory.resolve("member-" + id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    RaftReplica leader() {
        return leader(0);
    }

    RaftReplica leader(int group) {
        return eventually(
                        "a leader of group " + group,
                        () -> all(group).stream()
                                .filter(replica -> replica.status().isLeader())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    RaftReplica follower() {
        return follower(0);
    }

    RaftReplica follower(int group) {
        RaftReplica leader = leader(group);
        return all(group).stream()
                .filter(replica -> replica != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until a member votes in a group again, with the id that it has now. */
    void awaitVoter(long id, int group) {
        eventually(
                "member " + id + " to vote in group " + group,
                () -> leader(group).appliedConfiguration().isVoter(id(get(id, group))));
    }

    static long id(RaftReplica replica) {
        return replica.status().memberId();
    }

    static Outcome put(Replica replica, String key, String value) {
        return get(replica.propose(Request.of(TxnOperation.Put.of(Bytes.utf8(key), Bytes.utf8(value)))));
    }

    /**
     * Writes through the leader of a group, and again if that moves meanwhile, as groups do after members come and go.
     * Then the write may have taken effect twice.
     */
    Outcome put(int group, String key, String value) {
        return whileLeadersMove(() -> put(leader(group), key, value));
    }

    /** Proposes any command as {@link #put(int, String, String)} writes. */
    Outcome propose(int group, Command command) {
        return whileLeadersMove(() -> get(leader(group).propose(Request.of(command))));
    }

    /** Reads as {@link #put(int, String, String)} writes. */
    static String readWhileLeadersMove(Replica replica, String key) {
        return whileLeadersMove(() -> read(replica, key));
    }

    private static <T> T whileLeadersMove(Supplier<T> request) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        while (true) {
            try {
                return request.get();
            } catch (CompletionException failed) {
                boolean moved = failed.getCause() instanceof ReplicationException refused
                        && LEADER_MOVED.contains(refused.kind());
                if (!moved || System.nanoTime() - deadlineNanos > 0) {
                    throw failed;
                }
                LockSupport.parkNanos(5_000_000);
            }
        }
    }

    static String read(Replica replica, String key) {
        get(replica.readBarrier());
        Outcome.Ranged found =
                (Outcome.Ranged) replica.keyspace().range(TxnOperation.Range.latest(KeyRange.single(Bytes.utf8(key))));
        return found.keyValues().isEmpty()
                ? ""
                : found.keyValues().get(0).value().toString();
    }

    static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(WAIT_SECONDS_MAX, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        disks.values().forEach(HangingDisk::resume);
        running.values().forEach(RaftHost::stop);
        running.clear();
    }
}
