package io.mandate.store.consul;

import static io.mandate.fixtures.http.ScriptedServer.reply;

import com.sun.net.httpserver.HttpExchange;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.fixtures.http.ScriptedServer.Request;
import io.mandate.store.support.Json;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private final Map<String, Map<String, Value>> keysByScope = new HashMap<>();
    private final ScriptedServer server = new ScriptedServer(this::handle);
    private long index;

    URI address() {
        return URI.create(server.url());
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

    private synchronized void handle(Request request, HttpExchange exchange) throws IOException {
        if (!request.path().startsWith("/v1/txn")) {
            if (request.path().startsWith("/v1/kv")) {
                lastWatch = request.path();
            }
            reply(exchange, 404, "");
            return;
        }
        Json operations = Json.parse(request.body());
        if (leaderless) {
            reply(exchange, 500, "No cluster leader");
            return;
        }
        String token = request.header("X-Consul-Token");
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
                reply(exchange, 409, "index is stale");
                return;
            } else {
                results.add(result(key, new Value("", put(scope, key, operation.text("Value")))));
            }
        }
        reply(exchange, 200, "{\"Results\":[" + String.join(",", results) + "]}");
    }

    private static String first(String... names) {
        return Stream.of(names).filter(name -> !name.isEmpty()).findFirst().orElse("default");
    }

    private static String result(String key, Value value) {
        return "{\"KV\":{\"Key\":\"%s\",\"Value\":\"%s\",\"ModifyIndex\":%s}}"
                .formatted(key, value.base64(), value.index());
    }

    @Override
    public void close() {
        server.close();
    }
}
