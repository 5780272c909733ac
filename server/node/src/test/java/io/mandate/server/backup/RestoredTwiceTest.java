package io.mandate.server.backup;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.ResponseHeader;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.server.FreePorts;
import io.mandate.server.LoggedLines;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.PrivateFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One file is restored twice with the same options, and a member of the first cluster is left over. */
@Tag("slow")
class RestoredTwiceTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @TempDir
    private Path directory;

    private final List<Node> nodes = new ArrayList<>();
    private List<Integer> ports = List.of();

    @BeforeEach
    void save() throws IOException {
        ports = FreePorts.find(6);
        try (Backup backup = new Backup(7, List.of(new Keyspace(KeyspaceLimits.DEFAULT).capture()))) {
            PrivateFiles.write(directory.resolve("backup"), backup::writeTo);
        }
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(Node::close);
        nodes.clear();
    }

    private URI url(int port) {
        return URI.create("http://127.0.0.1:" + ports.get(port));
    }

    private Map<String, URI> members() {
        return Map.of("n0", url(0), "n1", url(1), "n2", url(2));
    }

    private Node restoreAndStart(String life, int member) throws IOException {
        Restore.fromBackup(
                BackupFile.open(directory.resolve("backup")),
                RestorePlan.SAFE,
                new InitialCluster("n" + member, members(), "token").stopped(directory.resolve(life + member), 1),
                read -> {});
        return start(life, member);
    }

    private Node start(String life, int member) throws IOException {
        Node node = Node.start(NodeOptions.builder("n" + member, directory.resolve(life + member))
                .listenClientUrls(List.of(url(3 + member)))
                .listenPeerUrl(url(member))
                .initialCluster(members())
                .clusterToken("token")
                .build());
        nodes.add(node);
        return node;
    }

    private <T> T call(Node node, int member, Function<KVGrpc.KVBlockingStub, T> call) throws Exception {
        node.ready().get(60, TimeUnit.SECONDS);
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", ports.get(3 + member))
                .usePlaintext()
                .build();
        try {
            return call.apply(KVGrpc.newBlockingStub(channel));
        } finally {
            channel.shutdownNow();
        }
    }

    private static LoggedLines rejections() throws ClassNotFoundException {
        return LoggedLines.of(Class.forName("io.mandate.server.raft.transport.PeerPort"));
    }

    private static void await(LoggedLines logged, String text) {
        eventually(text, logged::all, lines -> lines.stream().anyMatch(line -> line.contains(text)));
    }

    @Test
    void theLeftoverStaysOutAndTheNewMembersFindEachOther() throws Exception {
        restoreAndStart("first", 1);
        ResponseHeader first = call(
                restoreAndStart("first", 2),
                2,
                kv -> kv.put(PutRequest.newBuilder().setKey(KEY).build()).getHeader());
        stopAll();

        Node leftover = start("first", 2);
        Node neverMet;
        Node metBefore;
        try (LoggedLines logged = rejections()) {
            neverMet = restoreAndStart("second", 0);
            await(logged, "may be of a later restore");
            metBefore = restoreAndStart("second", 1);
            await(logged, "is of another restore");
        }
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        assertThat(call(neverMet, 0, kv -> kv.range(get)).getCount()).isZero();
        ResponseHeader second = call(metBefore, 1, kv -> kv.range(get).getHeader());
        assertThat(second.getClusterId()).isNotEqualTo(first.getClusterId());
        assertThat(second.getRevision()).isGreaterThan(first.getRevision());
        assertThat(leftover.ready()).isNotDone();

        leftover.close();
        assertThat(call(restoreAndStart("second", 2), 2, kv -> kv.range(get))
                        .getHeader()
                        .getClusterId())
                .as("the member that is restored late")
                .isEqualTo(second.getClusterId());
        assertThat(List.of(neverMet.failure(), metBefore.failure())).noneMatch(failure -> failure.isDone());
    }
}
