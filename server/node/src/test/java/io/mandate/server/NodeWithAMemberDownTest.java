package io.mandate.server;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.MandateMetadata;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes of three, which have never reached the third, do all that a whole cluster does. */
@Tag("integration")
@Timeout(180)
class NodeWithAMemberDownTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** A comparison's beginning and each of its reports count as one operation of this name. */
    private static final Pattern COMPARED = Pattern.compile("apply_duration_seconds_count\\{.*op=\"HashKV\".*} [1-9]");

    private final List<Node> nodes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private int clientPort;

    @BeforeEach
    void startTwoOfThree(@TempDir Path directory) throws IOException {
        List<Integer> ports = FreePorts.find(5);
        Map<String, URI> members = Map.of("n0", url(ports.get(0)), "n1", url(ports.get(1)), "n2", url(ports.get(2)));
        for (int i = 0; i < 2; i++) {
            clientPort = ports.get(3 + i);
            nodes.add(Node.start(NodeOptions.builder("n" + i, directory.resolve("n" + i))
                    .initialCluster(members)
                    .listenPeerUrl(url(ports.get(i)))
                    .listenClientUrls(List.of(url(clientPort)))
                    .build()));
        }
        nodes.forEach(node -> node.ready().join());
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        nodes.forEach(Node::close);
    }

    private static URI url(int port) {
        return URI.create("http://127.0.0.1:" + port);
    }

    private ManagedChannel channelTo(int port) {
        channels.add(ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .proxyDetector(_ -> null)
                .build());
        return channels.getLast();
    }

    private static ClientInterceptor sending(Metadata.Key<String> key, String value) {
        Metadata metadata = new Metadata();
        metadata.put(key, value);
        return MetadataUtils.newAttachHeadersInterceptor(metadata);
    }

    @Test
    void theRevisionIsRaised() {
        TxnResponse raised = KVGrpc.newBlockingStub(channelTo(clientPort))
                .withInterceptors(sending(MandateMetadata.REVISION_ABOVE, "1000000"))
                .txn(TxnRequest.getDefaultInstance());

        assertThat(raised.getHeader().getRevision()).isGreaterThan(1_000_000);
    }

    @Test
    void theReplicasAreCompared() {
        eventually("a comparison", () -> {
            try (InputStream page = url(clientPort).resolve("/metrics").toURL().openStream()) {
                return COMPARED.matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .find();
            }
        });
    }

    @Test
    void aBoundLeaseEndsWithItsConnection() throws Exception {
        LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channelTo(clientPort));
        long lease = leases.leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(3_600).build())
                .getID();

        // A relay ends the connection as a dead process does. A channel that is shut down would cancel its call first.
        try (ServerSocket relay = new ServerSocket(0, 1, LOOPBACK);
                Socket toNode = new Socket(LOOPBACK, clientPort)) {
            var renewals = LeaseGrpc.newBlockingV2Stub(channelTo(relay.getLocalPort()))
                    .withInterceptors(sending(MandateMetadata.LEASE_BINDING, "1/1"))
                    .leaseKeepAlive();
            Socket toHolder = relay.accept();
            copy(toHolder, toNode);
            copy(toNode, toHolder);
            renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            assertThat(renewals.read().getTTL()).isPositive();
        }

        LeaseTimeToLiveRequest left =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        eventually("the end of the lease", () -> leases.leaseTimeToLive(left).getTTL() == -1);
    }

    private static void copy(Socket from, Socket to) {
        Thread.ofPlatform().daemon().start(() -> {
            try (to) {
                from.getInputStream().transferTo(to.getOutputStream());
            } catch (IOException _) {
                // the test has ended the connection
            }
        });
    }
}
