package io.mandate.store.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mandate.store.support.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Answers as a test wants, where a real API server would need a fault. */
final class FakeServer implements AutoCloseable {
    /** @param path with the query */
    record Request(String method, String path, String authorization, String body) {}

    interface Behaviour {
        void answer(Request request, HttpExchange exchange) throws IOException;
    }

    final List<Request> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private volatile Behaviour behaviour;

    FakeServer(Behaviour behaviour) {
        this.behaviour = behaviour;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            Request request = new Request(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            requests.add(request);
            this.behaviour.answer(request, exchange);
        });
        server.start();
    }

    static Behaviour always(int status, String body) {
        return (request, exchange) -> reply(exchange, status, body);
    }

    static void reply(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    /** A refusal as API servers write it. */
    static String refusal(String reason, String kind, String message) {
        return Json.write(
                Map.of("kind", "Status", "reason", reason, "message", message, "details", Map.of("kind", kind)));
    }

    /** A Lease with one annotation. */
    static String lease(String created, String annotation, String content) {
        return Json.write(Map.of(
                "kind",
                "Lease",
                "metadata",
                Map.of(
                        "uid",
                        "b6dd",
                        "resourceVersion",
                        "83",
                        "creationTimestamp",
                        created,
                        "annotations",
                        Map.of(annotation, content))));
    }

    void become(Behaviour other) {
        behaviour = other;
    }

    KubernetesOptions options() {
        return KubernetesOptions.of("http://127.0.0.1:" + server.getAddress().getPort(), "apps");
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
