package io.mandate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.server.etcd.call.EtcdApiOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node does if nobody has configured it. */
@Tag("integration")
@Timeout(120)
class NodeDefaultsTest {
    private static final int QUOTA_BYTES = 2_000_000;

    @TempDir
    Path directory;

    private final int port = FreePorts.one();

    NodeDefaultsTest() throws IOException {}

    private Node start(UnaryOperator<NodeOptions.Builder> settings) throws Exception {
        Node node = Node.start(settings.apply(NodeOptions.builder("only", directory)
                        .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + port)))
                        .listenPeerUrl(URI.create("http://127.0.0.1:" + FreePorts.one()))
                        .api(new EtcdApiOptions(QUOTA_BYTES, 1_000)))
                .build());
        node.ready().get();
        return node;
    }

    private static long put(Node node, String key) {
        return KVGrpc.newBlockingStub(node.inProcess().channel())
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[20_000]))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static void overwrite(Node node) {
        IntStream.range(0, 300).parallel().forEach(_ -> put(node, "one"));
    }

    @Test
    void aFullStoreDropsItsOldestHistory() throws Exception {
        try (Node node = start(options -> options)) {
            overwrite(node);

            RangeRequest recent = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("one"))
                    .setRevision(put(node, "one") - 10)
                    .build();
            assertThat(KVGrpc.newBlockingStub(node.inProcess().channel())
                            .range(recent)
                            .getCount())
                    .isEqualTo(1);
        }
    }

    @Test
    void theOldestHistoryMayBeSmall() throws Exception {
        try (Node node = start(options -> options)) {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.inProcess().channel());
            IntStream.range(0, 2_000)
                    .parallel()
                    .forEach(_ -> kv.put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("small"))
                            .build()));

            assertThatCode(() -> overwrite(node)).doesNotThrowAnyException();
        }
    }

    @Test
    void aStoreWithLittleHistoryIsFull() throws Exception {
        try (Node node = start(options -> options)) {
            IntStream.range(0, 95).forEach(key -> put(node, "key" + key));

            assertThatThrownBy(() -> overwrite(node)).hasMessageContaining("database space exceeded");
        }
    }

    @Test
    void historyStaysIfAllOfItIsWanted() throws Exception {
        try (Node node = start(options -> options.autoCompaction(AutoCompaction.OFF))) {
            assertThatThrownBy(() -> overwrite(node)).hasMessageContaining("database space exceeded");
        }
    }

    private HttpResponse<String> post(String path, String origin, String body) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/" + path))
                            .header("Origin", origin)
                            .POST(HttpRequest.BodyPublishers.ofString(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void onlyTheNodesOwnPagesMayCallIt() throws Exception {
        try (var _ = start(options -> options.advertiseClientUrls(List.of(URI.create("http://n1.example:2379"))))) {
            String body = "{\"key\":\"aw==\"}";
            assertThat(post("put", "https://other.example", body).statusCode()).isEqualTo(403);
            assertThat(post("put", "http://127.0.0.1:" + port, body).statusCode())
                    .isEqualTo(200);
            assertThat(post("put", "http://n1.example:2379", body).statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource({"52, OK", "256, OK", "257, INVALID_ARGUMENT", "600, INVALID_ARGUMENT"})
    void transactionsNestAsDeeplyAsPromised(int levels, Status.Code code) throws Exception {
        TxnRequest nested = TxnRequest.getDefaultInstance();
        for (int level = 1; level < levels; level++) {
            nested = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
                    .build();
        }
        TxnRequest request = nested;
        String json = "{\"success\":[{\"request_txn\":".repeat(levels - 1) + "{}" + "}]}".repeat(levels - 1);
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", port, InsecureChannelCredentials.create())
                .build();
        try (var _ = start(options -> options)) {
            MethodDescriptor<TxnRequest, Empty> unread = KVGrpc.getTxnMethod().toBuilder(
                            KVGrpc.getTxnMethod().getRequestMarshaller(),
                            ProtoUtils.marshaller(Empty.getDefaultInstance()))
                    .build();
            Throwable refusal =
                    catchThrowable(() -> ClientCalls.blockingUnaryCall(channel, unread, CallOptions.DEFAULT, request));

            assertThat(
                            refusal == null
                                    ? Status.Code.OK
                                    : Status.fromThrowable(refusal).getCode())
                    .isEqualTo(code);
            assertThat(post("txn", "http://127.0.0.1:" + port, json).statusCode())
                    .isEqualTo(code == Status.Code.OK ? 200 : 400);
        } finally {
            channel.shutdownNow();
        }
    }
}
