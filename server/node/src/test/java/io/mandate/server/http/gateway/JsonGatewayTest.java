package io.mandate.server.http.gateway;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.DeleteRangeResponse;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.http.port.PortFixture;
import io.mandate.server.http.port.RawConnection;
import io.mandate.server.memory.MemoryBudget;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class JsonGatewayTest {
    @AutoClose
    private final PortFixture port = new PortFixture(1, Set.of("https://console.example"));

    JsonGatewayTest() throws IOException {}

    private static String post(String path, String header, String body) {
        return "POST " + path + " HTTP/1.1\r\n" + header + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private String range(String header, String body) throws IOException {
        return port.connect().send(post("/v3/kv/range", header, body)).response();
    }

    @Test
    void requestsOfOneConnectionAreAnsweredInOrderUnderAllPrefixes() throws IOException {
        RawConnection connection = port.connect()
                .send(post("/v3beta/kv/range", "A: b", "{\"key\":\"aw==\",\"new\":1}")
                        + post("/v3/kv/put", "A: b", "")
                        + post("/v3alpha/kv/range", "A: b", ""))
                .get("/v3/kv/range");
        assertThat(connection.response()).endsWith("{\"count\":\"7\"}");
        assertThat(connection.response()).startsWith("HTTP/1.1 404").contains("\"code\":5");
        assertThat(connection.response()).startsWith("HTTP/1.1 200");
        assertThat(connection.response()).startsWith("HTTP/1.1 501");
        assertThat(port.calls).containsExactly("range k", "range ");
    }

    @Test
    void aPortThatClosesAnswersTheCallsThatHaveBegunAndRefusesLaterOnes() throws Exception {
        RawConnection deleting = port.connect().send(post("/v3/kv/deleterange", "A: b", ""));
        eventually("the call", () -> !port.deletions.isEmpty());
        CompletableFuture<Void> closed = CompletableFuture.runAsync(port::drain, task -> new Thread(task).start());
        String later;
        do {
            later = range("Connection: close", "");
        } while (later.startsWith("HTTP/1.1 200"));
        assertThat(later).startsWith("HTTP/1.1 503").contains("this node is stopping");

        StreamObserver<DeleteRangeResponse> responses = port.deletions.remove();
        responses.onNext(DeleteRangeResponse.newBuilder().setDeleted(3).build());
        responses.onCompleted();
        assertThat(deleting.response()).endsWith("{\"deleted\":\"3\"}");
        closed.join();
    }

    @Test
    void wrongBodiesReachNoServiceAndTellNothingOfTheServer() throws IOException {
        for (String body : List.of(
                "{",
                "[]",
                "7",
                "{\"key\":\"*\"}",
                "{\"sort_order\":\"UP\"}",
                "{\"limit\":{}}",
                "{\"limit\":1e999999999}",
                "{\"limit\":\"1e99999999\"}",
                "{\"limit\":\"" + "9".repeat(1_000_000) + "\"}",
                "[".repeat(100_000))) {
            assertThat(range("A: b", body)).startsWith("HTTP/1.1 400").doesNotContain("Exception", "com.google");
        }
        assertThat(range("A: b", "{\"key\":\"" + "a".repeat(2 * PortFixture.MESSAGE_BYTES_MAX) + "\"}"))
                .startsWith("HTTP/1.1 429");
        assertThat(port.calls).isEmpty();
    }

    @Test
    void aPageOfAnotherOriginCannotCall() throws IOException {
        assertThat(range("Origin: https://other.example", ""))
                .startsWith("HTTP/1.1 403")
                .doesNotContain("allow-origin");
        assertThat(port.calls).isEmpty();
        assertThat(range("Origin: https://console.example", ""))
                .contains("200 OK", "allow-origin: https://console.example");
    }

    @Test
    void theConsoleCanCallUnlessAForeignNameServerMayHaveNamedTheNode() throws IOException {
        for (String host : List.of("localhost:2379", "10.0.0.1:2379", "[::1]:2379")) {
            assertThat(fromPage("http://" + host, host)).startsWith("HTTP/1.1 200");
        }
        assertThat(fromPage("http://localhost:8080", "localhost:2379")).startsWith("HTTP/1.1 403");
        assertThat(fromPage("http://localhost.example:2379", "localhost.example:2379"))
                .startsWith("HTTP/1.1 403");
        assertThat(port.connect().get("/console").response()).contains("content-security-policy: default-src 'self'");
    }

    private String fromPage(String origin, String host) throws IOException {
        return port.connect()
                .send("POST /v3/kv/range HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin + "\r\n\r\n")
                .response();
    }

    @Test
    void aStreamHasAChunkForEachMessageAndOneForItsError() throws Exception {
        RawConnection connection = port.connect().send(post("/v3/watch", "Connection: close", "{}"));
        StreamObserver<WatchResponse> stream = port.nextStream();
        stream.onNext(WatchResponse.newBuilder().setCreated(true).build());
        stream.onError(Status.UNAVAILABLE.asRuntimeException());
        assertThat(connection.rest())
                .contains("200 OK", "\r\n1c\r\n{\"result\":{\"created\":true}}\n\r\n", "{\"error\":{\"code\":14")
                .endsWith("\r\n0\r\n\r\n");
    }

    @Test
    void aStreamInHttp10HasNoChunksAndEndsWithItsConnection() throws Exception {
        RawConnection connection = port.connect()
                .send(post("/v3/watch", "Connection: keep-alive", "{}").replace("HTTP/1.1", "HTTP/1.0"));
        StreamObserver<WatchResponse> stream = port.nextStream();
        stream.onNext(WatchResponse.newBuilder().setCreated(true).build());
        stream.onCompleted();
        assertThat(connection.rest())
                .contains("connection: close")
                .doesNotContain("chunked")
                .endsWith("\r\n\r\n{\"result\":{\"created\":true}}\n");
    }

    @Test
    void aTargetMayBeAnAbsoluteUri() throws IOException {
        RawConnection connection = port.connect()
                .send(post("http://node:2379/v3/kv/range", "A: b", ""))
                .get("HTTPS://[::1]/console?a=b")
                .get("/http://node/console");
        assertThat(connection.response()).endsWith("{\"count\":\"7\"}");
        assertThat(connection.response()).startsWith("HTTP/1.1 200");
        assertThat(connection.response()).startsWith("HTTP/1.1 404");
    }

    @Test
    void aStreamWaitsForItsReaderAndEndsWithItsConnection() throws Exception {
        RawConnection connection = port.connect().send(post("/v3/watch", "A: b", "{}"));
        ServerCallStreamObserver<WatchResponse> stream = (ServerCallStreamObserver<WatchResponse>) port.nextStream();
        int bytes = 16 << 20;
        stream.onNext(
                WatchResponse.newBuilder().setCancelReason("x".repeat(bytes)).build());
        assertThat(stream.isReady()).isFalse();
        connection.bytes(bytes);
        eventually("readiness", stream::isReady);
        connection.close();
        eventually("the cancellation", () -> port.calls.contains("cancelled"));
    }

    @Test
    void aBodyThatTheHeapCannotParseIsRefusedWithTheRemedy() throws IOException {
        try (PortFixture small = new PortFixture(MemoryBudget.ofHeap(60 << 20), 10 << 20)) {
            String fitting = " ".repeat(5 << 20);
            assertThat(small.connect()
                            .send(post("/v3/kv/range", "A: b", fitting))
                            .response())
                    .startsWith("HTTP/1.1 200");
            assertThat(small.connect()
                            .send(post("/v3/kv/range", "A: b", fitting + " "))
                            .response())
                    .startsWith("HTTP/1.1 429")
                    .contains("5242880 bytes", "use gRPC");
        }
    }
}
