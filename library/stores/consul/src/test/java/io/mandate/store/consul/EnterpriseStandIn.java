package io.mandate.store.consul;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mandate.store.support.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Transactions as Consul's documentation has them for its Enterprise edition: the namespace of an operation is its own,
 * or that of the token, or the default one. Here a token is the name of its namespace. Thread-safe.
 */
final class EnterpriseStandIn implements AutoCloseable {
    private record Value(String base64, long index) {}

    volatile boolean leaderless;
    volatile String lastWatch = "";

    private final HttpServer server;
    private final Map<String, Map<String, Value>> keysByScope = new HashMap<>();
    private long index;

    EnterpriseStandIn() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/txn", this::transact);
        server.createContext("/v1/kv", exchange -> {
            lastWatch = exchange.getRequestURI().toString();
            answer(exchange, 404, "");
        });
        server.start();
    }

    URI address() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Those that have keys, as partition/namespace. */
    synchronized Set<String> scopes() {
        return Set.copyOf(keysByScope.keySet());
    }

    synchronized long put(String scope, String key, String base64) {
        index++;
        keysByScope.computeIfAbsent(scope, empty -> new HashMap<>()).put(key, new Value(base64, index));
        return index;
    }

    private synchronized void transact(HttpExchange exchange) throws IOException {
        Json operations = Json.parse(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        if (leaderless) {
            answer(exchange, 500, "No cluster leader");
            return;
        }
        String token = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("X-Consul-Token"), "");
        List<String> results = new ArrayList<>();
        for (Json each : operations.elements()) {
            Json operation = each.get("KV");
            String scope = first(operation.text("Partition")) + "/" + first(operation.text("Namespace"), token);
            Map<String, Value> keys = keysByScope.getOrDefault(scope, Map.of());
            String key = operation.text("Key");
            long present = keys.getOrDefault(key, new Value("", 0)).index();
            if (operation.text("Verb").equals("get-tree")) {
                keys.entrySet().stream()
                        .filter(entry -> entry.getKey().startsWith(key))
                        .forEach(entry -> results.add(result(entry.getKey(), entry.getValue())));
            } else if (operation.has("Index") && Long.parseLong(operation.text("Index")) != present) {
                answer(exchange, 409, "index is stale");
                return;
            } else {
                results.add(result(key, new Value("", put(scope, key, operation.text("Value")))));
            }
        }
        answer(exchange, 200, "{\"Results\":[" + String.join(",", results) + "]}");
    }

    private static String first(String... names) {
        return Stream.of(names).filter(name -> !name.isEmpty()).findFirst().orElse("default");
    }

    private static String result(String key, Value value) {
        return "{\"KV\":{\"Key\":\"%s\",\"Value\":\"%s\",\"ModifyIndex\":%s}}"
                .formatted(key, value.base64(), value.index());
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
