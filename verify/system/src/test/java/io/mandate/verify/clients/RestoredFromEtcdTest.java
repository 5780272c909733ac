package io.mandate.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.mandate.cli.Main;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.fixtures.ExternalTool;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client sees the same in a real etcd and in a node that was restored from its snapshot. */
@Tag("servers")
@Tag("rehearsal")
@Tag("reference-etcd")
@Timeout(300)
class RestoredFromEtcdTest {
    private static final String ROOT = " --user root:secret";

    @TempDir
    private Path directory;

    private ProcessCluster etcd;
    private ProcessCluster mandate;

    @BeforeEach
    void startEtcd() {
        mandate = ProcessCluster.of(TestedServer.mandate(), 1, directory);
        etcd = ProcessCluster.of(TestedServer.etcd(), 1, directory, "--bcrypt-cost=4")
                .start();
    }

    @AfterEach
    void stop() {
        Stream.of(mandate, etcd).filter(cluster -> cluster != null).forEach(ProcessCluster::close);
    }

    private static Etcdctl etcdctl(ProcessCluster cluster) {
        return new Etcdctl(ExternalTool.ETCDCTL_3_5.path(), cluster);
    }

    private static Etcdctl.Output run(ProcessCluster cluster, String command) {
        return etcdctl(cluster).run("", List.of(command.split(" ")));
    }

    private String onEtcd(String command) {
        Etcdctl.Output output = run(etcd, command);
        assertThat(output.exitCode()).as("%s: %s", command, output).isZero();
        return output.stdout();
    }

    private static KVGrpc.KVBlockingStub kv(ProcessCluster cluster) {
        return KVGrpc.newBlockingStub(cluster.node(0).channel());
    }

    private static long revision(ProcessCluster cluster) {
        return kv(cluster).range(range("none", "").build()).getHeader().getRevision();
    }

    private static RangeRequest.Builder range(String key, String end) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setRangeEnd(ByteString.copyFromUtf8(end));
    }

    /** All keys at a revision, or the refusal. */
    private static Object keysAt(ProcessCluster cluster, long revision) {
        try {
            return List.copyOf(kv(cluster)
                    .range(range("\0", "\0").setRevision(revision).build())
                    .getKvsList());
        } catch (StatusRuntimeException refused) {
            return Objects.requireNonNull(refused.getMessage());
        }
    }

    private void delete(String key, String end) {
        kv(etcd).deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build());
    }

    private String grantWithKey(String key) {
        String lease = onEtcd("lease grant 3600").split(" ", -1)[1];
        onEtcd("put " + key + " held --lease " + lease);
        return lease;
    }

    /** Returns what the restore has printed. */
    private String move(String login, String... options) {
        Path snapshot = directory.resolve("etcd.db");
        onEtcd("snapshot save " + snapshot + login);
        ClusterNode node = mandate.node(0);
        List<String> command = new ArrayList<>(List.of(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--name=" + node.name(),
                "--data-dir=" + node.dataDirectory(),
                "--initial-cluster=" + node.name() + "=" + node.peerUrl(),
                "--initial-cluster-token=" + mandate.directory().getFileName()));
        command.addAll(List.of(options));
        String[] arguments = command.toArray(String[]::new);
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        assertThat(Main.commandLine(arguments).setOut(writer).setErr(writer).execute(arguments))
                .as("%s", out)
                .isZero();
        mandate.restartAll();
        return out.toString();
    }

    /** 3,000 values of 500 bytes need more leaves than one branch page of 4 KiB holds, so the tree has three levels. */
    private void putManyKeys() {
        for (int batch = 0; batch < 30; batch++) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int key = 0; key < 100; key++) {
                puts.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(NodeClient.putRequest("many/" + batch + "/" + key, "v".repeat(500))));
            }
            kv(etcd).txn(puts.build());
        }
    }

    private static String changesFrom(ProcessCluster cluster, long revision) {
        return etcdctl(cluster)
                .start("", List.of("watch", "", "--prefix", "--prev-kv", "--rev=" + revision))
                .endAfter("the end\n")
                .stdout();
    }

    @Test
    void keysHistoryAndLeasesArriveWithTheirRevisions() {
        ClusterNode source = etcd.node(0);
        putManyKeys();
        NodeClient.put(source, "overflowing", "o".repeat(300_000));
        NodeClient.put(source, "many/1/1", "changed before the compaction");
        delete("many/2/", "many/20");
        delete("many/3/3", "");
        long compacted = revision(etcd);
        NodeClient.put(source, "many/1/1", "changed after it");
        delete("many/4/", "many/40");
        NodeClient.put(source, "many/4/4", "created again");
        NodeClient.put(source, "empty\0é", "");
        String lease = grantWithKey("leased");
        onEtcd("lease revoke " + grantWithKey("revoked"));
        NodeClient.put(source, "last", "the end");
        kv(etcd).compact(CompactionRequest.newBuilder()
                .setRevision(compacted)
                .setPhysical(true)
                .build());

        move("", "--keep-leases", "--bump-revision=0");

        assertThat(revision(mandate)).isEqualTo(revision(etcd));
        assertThat(LongStream.rangeClosed(compacted - 1, revision(etcd) + 1))
                .as("revisions at which the keys differ")
                .noneMatch(revision -> !keysAt(mandate, revision).equals(keysAt(etcd, revision)));
        assertThat(changesFrom(mandate, compacted)).isEqualTo(changesFrom(etcd, compacted));
        assertThat(run(mandate, "lease list").stdout()).isEqualTo(onEtcd("lease list"));
        assertThat(run(mandate, "lease timetolive --keys " + lease).stdout()).contains("TTL(3600s)", "[leased]");
    }

    @Test
    void byDefaultLeasesEndAndTokensLeapOverWhatEtcdGaveOutAfterTheSnapshot() {
        NodeClient.put(etcd.node(0), "kept", "value");
        grantWithKey("leased");

        assertThat(move("")).contains("--keep-leases");
        NodeClient.put(etcd.node(0), "late", "lost");
        NodeClient.put(mandate.node(0), "next", "token");

        List<KeyValue> keys = kv(mandate).range(range("\0", "\0").build()).getKvsList();
        assertThat(keys).extracting(key -> key.getKey().toStringUtf8()).containsExactly("kept", "next");
        assertThat(keys.get(0).getModRevision()).isEqualTo(2);
        assertThat(keys.get(1).getCreateRevision()).isGreaterThan(revision(etcd));
    }

    @Test
    void usersKeepTheirPasswordsAndPermissions() {
        Stream.of(
                        "put app/a 1",
                        "put other 2",
                        "role add app",
                        "role grant-permission app readwrite app/ --prefix",
                        "role grant-permission app write drop",
                        "role grant-permission app read z --from-key",
                        "user add root:secret",
                        "user grant-role root root",
                        "user add ann:hers",
                        "user grant-role ann app",
                        "user add machine --no-password",
                        "auth enable")
                .forEach(this::onEtcd);

        move(ROOT);

        for (String allowed : List.of(
                "auth status" + ROOT,
                "user list" + ROOT,
                "user get ann" + ROOT,
                "role get app" + ROOT,
                "get app/a --user ann:hers",
                "put drop 3 --user ann:hers")) {
            assertThat(run(mandate, allowed).stdout()).as(allowed).isEqualTo(onEtcd(allowed));
        }
        assertThat(run(mandate, "get other --user ann:hers").stderr()).contains("permission denied");
        assertThat(run(mandate, "get app/a --user ann:wrong").stderr()).contains("authentication failed");
        assertThat(run(mandate, "get app/a").stderr()).contains("user name is empty");
    }
}
