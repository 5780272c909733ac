package io.mandate.server.migration;

import static io.mandate.server.Eventually.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.HashKv;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.FreePorts;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.RaftHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes of 5c16062 that were killed under load: their logs differ in length, and one has conflicting tails. */
@Tag("integration")
@Timeout(120)
class MigratedClusterTest {
    private static final int GROUPS = 3;

    @TempDir
    Path directory;

    private final Map<Long, InetSocketAddress> addresses = new HashMap<>();
    private final List<RaftHost> running = new ArrayList<>();

    /** The members keep their ids, and get free ports. Only the votes name a member by its address. */
    @BeforeEach
    void unpackAndMoveToFreePorts() throws IOException {
        Fixtures.unpack("cluster", directory);
        List<Integer> ports = FreePorts.find(3);
        for (int node = 1; node <= 3; node++) {
            addresses.put(
                    Fixtures.member(directory, node).memberId(),
                    InetSocketAddress.createUnresolved("127.0.0.1", ports.get(node - 1)));
            for (int group = 0; group < GROUPS; group++) {
                Path file = directory.resolve("n" + node + "/groups/" + group + "/vote/raft_meta");
                String vote = Files.readString(file, ISO_8859_1);
                for (int candidate = 1; candidate <= 3; candidate++) {
                    vote = vote.replace(":" + Fixtures.peerUrl(candidate).getPort(), ":" + ports.get(candidate - 1));
                }
                Files.writeString(file, vote, ISO_8859_1);
            }
        }
    }

    @AfterEach
    void stop() {
        running.parallelStream().forEach(RaftHost::stop);
    }

    private void start(int node, boolean joinExisting) throws IOException {
        ReplicaOptions old = Fixtures.member(directory, node);
        int port = requireNonNull(addresses.get(old.memberId())).getPort();
        ReplicaOptions options = new ReplicaOptions(
                old.node(),
                old.clusterId(),
                old.memberId(),
                addresses,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                old.dataDirectory(),
                joinExisting,
                old.settings(),
                old.peerScheme(),
                null);
        Migration.runIfNeeded(List.of(options));
        RaftHost host = new RaftHost(options);
        running.add(host);
        host.start();
    }

    /** Repeats a call that a change of the leader has failed. */
    private static void succeed(Callable<CompletableFuture<?>> call) {
        eventually(
                "a leader",
                () -> call.call().handle((result, failed) -> failed == null).get());
    }

    private static List<KeyValue> keys(Keyspace keyspace, KeyRange range) {
        return ((Outcome.Ranged) keyspace.range(TxnOperation.Range.latest(range))).keyValues();
    }

    /** Writes to each group, and compares the running replicas with each other and with what clients were told. */
    private void assertEqualAndComplete() throws IOException {
        List<String> found = new ArrayList<>();
        for (int group = 0; group < GROUPS; group++) {
            Replica first = running.get(0).replicas().get(group);
            succeed(() -> first.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("new"), Bytes.EMPTY))));
            for (RaftHost host : running) {
                succeed(host.replicas().get(group)::readBarrier);
            }
            Keyspace keyspace = first.keyspace();
            long revision =
                    keys(keyspace, KeyRange.single(Bytes.utf8("new"))).get(0).createRevision();
            for (RaftHost host : running) {
                assertThat(hashAt(host.replicas().get(group), revision)).isEqualTo(hashAt(first, revision));
            }
            assertThat(keys(keyspace, KeyRange.prefix(Bytes.utf8("lost")))).isEmpty();
            for (KeyValue old : keys(keyspace, KeyRange.prefix(Bytes.utf8("k")))) {
                assertThat(old.modRevision()).isLessThan(revision);
                found.add(group + " " + new String(old.key().sharedArray(), ISO_8859_1) + " " + old.modRevision());
            }
        }
        assertThat(found).containsAll(Files.readAllLines(directory.resolve("acknowledged.txt")));
    }

    private static int hashAt(Replica replica, long revision) {
        return ((HashKv.Hashed) replica.keyspace().hashKv(revision)).hash();
    }

    private void startTwoAndThenTheThird(int first, int second, int third) throws IOException {
        start(first, false);
        start(second, false);
        assertEqualAndComplete();
        start(third, false);
        assertEqualAndComplete();
    }

    @Test
    void nothingAcknowledgedIsLostIfTheNodeWithTheLongestLogComesLast() throws IOException {
        startTwoAndThenTheThird(1, 3, 2);
    }

    @Test
    void conflictingTailsAreReplacedIfTheirNodeComesLast() throws IOException {
        assertThat(Files.readString(directory.resolve("n1/" + Fixtures.FIRST_SEGMENT), ISO_8859_1))
                .contains("lost0");
        startTwoAndThenTheThird(2, 3, 1);
    }

    @Test
    void aDamagedNodeJoinsTheMigratedOthersAsItsMessageSays() throws IOException {
        Fixtures.flipBit(directory.resolve("n3/" + Fixtures.FIRST_SEGMENT), 300);
        assertThatThrownBy(() -> start(3, false)).hasMessageContaining("migrate the other members first");
        start(1, false);
        start(2, false);
        assertEqualAndComplete();
        Files.move(directory.resolve("n3"), directory.resolve("damaged"));
        start(3, true);
        assertEqualAndComplete();
    }
}
