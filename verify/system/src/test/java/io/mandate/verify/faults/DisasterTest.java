package io.mandate.verify.faults;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.mandate.cli.Main;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.HashKVRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The two rehearsals of docs/server/backup.md: all disks are lost, and the majority is. */
@Tag("servers")
@Tag("rehearsal")
@Timeout(600)
class DisasterTest {
    @TempDir
    private Path directory;

    private static String mandate(String... arguments) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        assertThat(Main.commandLine(arguments).setOut(writer).setErr(writer).execute(arguments))
                .as("%s", out)
                .isZero();
        return out.toString();
    }

    private static long nextToken(ClusterNode node) throws Exception {
        try (EtcdStore store = EtcdStore.connect(node.clientUrl());
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(60))
                        .join();
                Leadership leadership = election.lead().get(60, TimeUnit.SECONDS)) {
            return leadership.term().token();
        }
    }

    private static int hashAt(ClusterNode node, long revision) {
        NodeClient.get(node, "caught up");
        return MaintenanceGrpc.newBlockingStub(node.channel())
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
                .getHash();
    }

    private static long revisionOf(Path snapshot) {
        return JsonParser.parseString(mandate("snapshot", "status", "--json", snapshot.toString())
                        .lines()
                        .findFirst()
                        .orElseThrow())
                .getAsJsonObject()
                .get("revision")
                .getAsLong();
    }

    private static Optional<Path> newest(Path backups) throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.filter(file -> file.toString().endsWith(".snapshot")).max(Comparator.naturalOrder());
        }
    }

    private static void restoreAll(ProcessCluster cluster, Path snapshot) {
        cluster.killAll();
        String members = cluster.nodes().stream()
                .map(node -> node.name() + "=" + node.peerUrl())
                .collect(Collectors.joining(","));
        for (ClusterNode node : cluster.nodes()) {
            node.wipe();
            mandate(
                    "snapshot",
                    "restore",
                    snapshot.toString(),
                    "--name=" + node.name(),
                    "--data-dir=" + node.dataDirectory(),
                    "--initial-cluster=" + members,
                    "--initial-cluster-token=" + cluster.directory().getFileName());
        }
        cluster.restartAll();
    }

    @Test
    @Tag("long")
    void aScheduledSnapshotBringsEverythingBackWithLargerTokensHoweverOftenItIsRestored() throws Exception {
        Path backups = directory.resolve("backups");
        try (ProcessCluster cluster = ProcessCluster.of(
                        TestedServer.mandate(),
                        3,
                        directory,
                        "--election-timeout=2000",
                        "--snapshot-schedule=1s",
                        "--snapshot-keep=1h",
                        "--snapshot-dir=" + backups)
                .start()) {
            ClusterNode first = cluster.node(0);
            long lostCluster = cluster.status(0).getHeader().getClusterId();
            IntStream.range(0, 100).forEach(i -> NodeClient.put(first, "key" + i, "value" + i));
            Path snapshot;
            try (EtcdStore store = EtcdStore.connect(first.clientUrl());
                    Election election = Election.on(store)
                            .name("billing")
                            .ttl(Duration.ofMinutes(10))
                            .join();
                    Leadership leadership = election.lead().get(60, TimeUnit.SECONDS)) {
                long leading = leadership.term().token();
                snapshot = eventually(
                                "a snapshot with the leader",
                                () -> newest(backups),
                                file -> file.isPresent() && revisionOf(file.get()) >= leading)
                        .orElseThrow();
            }
            long revision = revisionOf(snapshot);
            int hash = hashAt(first, revision);
            IntStream.range(0, 100).forEach(i -> NodeClient.put(first, "late", "lost"));
            List<Long> tokens = new ArrayList<>(List.of(nextToken(first)));

            for (int disaster = 0; disaster < 2; disaster++) {
                restoreAll(cluster, snapshot);
                assertThat(cluster.nodes())
                        .allSatisfy(node -> assertThat(hashAt(node, revision)).isEqualTo(hash));
                assertThat(NodeClient.get(first, "key99")).isEqualTo("value99");
                assertThat(NodeClient.get(first, "late")).isEmpty();
                assertThat(cluster.status(0).getHeader().getClusterId()).isNotEqualTo(lostCluster);
                tokens.add(nextToken(first));
            }
            System.out.println(
                    "snapshot at revision " + revision + "; tokens before and after two restores: " + tokens);
            assertThat(tokens).isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    void theLastSurvivorFoundsAClusterThatGrowsAgain() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.of(
                        TestedServer.mandate(), 3, directory, "--election-timeout=2000", "--snapshot-count=10")
                .start()) {
            ClusterNode survivor = cluster.node(0);
            ClusterNode second = cluster.node(1);
            IntStream.range(0, 35).forEach(i -> NodeClient.put(survivor, "key", "value" + i));
            assertThat(NodeClient.get(survivor, "key")).isEqualTo("value34");
            survivor.kill9();
            cluster.awaitLeader();
            long unknownToTheSurvivor = nextToken(second);
            cluster.killAll();
            second.wipe();

            cluster.restart(0, "--force-new-cluster");
            assertThat(nextToken(survivor)).isGreaterThan(unknownToTheSurvivor);
            mandate(
                    "member",
                    "add",
                    second.name(),
                    second.peerUrl(),
                    "--timeout=30s",
                    "--endpoints=" + survivor.endpoint());
            cluster.restart(1, "--initial-cluster-state=existing");
            assertThat(NodeClient.get(second, "key")).isEqualTo("value34");

            survivor.kill9();
            cluster.restart(0, "--force-new-cluster");
            assertThat(cluster.status(0).getHeader().getClusterId())
                    .as("a forgotten flag does not split the cluster")
                    .isEqualTo(cluster.status(1).getHeader().getClusterId());
        }
    }

    @Test
    void aKeyspaceThatIsBeingWrittenMovesFromEtcdAndBack() throws Exception {
        try (ProcessCluster etcd =
                        ProcessCluster.of(TestedServer.etcd(), 1, directory).start();
                ProcessCluster mandate =
                        ProcessCluster.of(TestedServer.mandate(), 1, directory).start()) {
            ClusterNode source = etcd.node(0);
            IntStream.range(0, 250).forEach(i -> NodeClient.put(source, "key" + i, "first"));
            LeaseGrpc.newBlockingStub(source.channel())
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
            KVGrpc.newBlockingStub(source.channel())
                    .put(NodeClient.putRequest("leased", "v").toBuilder()
                            .setLease(7)
                            .build());
            StringWriter out = new StringWriter();
            Thread copy = new Thread(() -> Main.commandLine("copy")
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(out))
                    .execute(
                            "copy",
                            "--leases",
                            "--from",
                            source.clientUrl(),
                            "--to",
                            mandate.node(0).clientUrl()));
            copy.start();
            try {
                eventually(
                        "the first level",
                        () -> {
                            NodeClient.put(source, "key" + System.nanoTime() % 300, "changed");
                            return out.toString();
                        },
                        said -> said.contains("level"));
                long last = KVGrpc.newBlockingStub(source.channel())
                        .deleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key1"))
                                .setRangeEnd(ByteString.copyFromUtf8("key3"))
                                .build())
                        .getHeader()
                        .getRevision();
                eventually("the sync", out::toString, said -> said.contains("level with revision " + last + " "));
            } finally {
                copy.interrupt();
                copy.join();
            }
            assertThat(content(mandate.node(0))).isEqualTo(content(source)).contains("leased=v@7");

            NodeClient.put(mandate.node(0), "new", "here");
            assertThat(mandate(
                            "copy",
                            "--overwrite",
                            "--until-level",
                            "--from",
                            mandate.node(0).clientUrl(),
                            "--to",
                            source.clientUrl()))
                    .contains("1 on leases left out");
            assertThat(content(source))
                    .isEqualTo(content(mandate.node(0)).stream()
                            .filter(kv -> kv.endsWith("@0"))
                            .toList());
        }
    }

    private static List<String> content(ClusterNode node) {
        ByteString all = ByteString.copyFrom(new byte[1]);
        return KVGrpc.newBlockingStub(node.channel())
                .range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
                .getKvsList()
                .stream()
                .map(kv -> kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8() + "@" + kv.getLease())
                .toList();
    }
}
