package io.mandate.store.dynamodb;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Answers requests of the AWS SDK with given texts, for what the emulator cannot do. */
final class ScriptedServer implements AutoCloseable {
    private record Answer(int status, String body) {}

    private static final String TABLE = """
            {"Table": {"TableName": "mandate", "TableStatus": "ACTIVE",
              "KeySchema": [{"AttributeName": "name", "KeyType": "HASH"}],
              "AttributeDefinitions": [{"AttributeName": "name", "AttributeType": "S"}]%s}}""";

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, Queue<Answer>> answers = new ConcurrentHashMap<>();
    private final Map<String, List<String>> requests = new ConcurrentHashMap<>();

    /** With a table that can be used. */
    ScriptedServer() throws IOException {
        this("");
    }

    /** @param more members of the table's description, each after a comma */
    ScriptedServer(String more) throws IOException {
        describe(more);
        server.createContext("/", this::handle);
        server.start();
    }

    /** Adds a description of the table, with more members. */
    ScriptedServer describe(String more) {
        return answer("DescribeTable", 200, TABLE.formatted(more));
    }

    /** Adds an answer to an operation. The last one is repeated. */
    ScriptedServer answer(String operation, int status, String body) {
        answers.computeIfAbsent(operation, asked -> new ArrayDeque<>()).add(new Answer(status, body));
        return this;
    }

    /** As {@link #answer}, with an error in DynamoDB's form. */
    ScriptedServer refuse(String operation, String code, String message) {
        return answer(
                operation,
                400,
                "{\"__type\": \"com.amazonaws.dynamodb.v20120810#" + code + "\", \"message\": \"" + message + "\"}");
    }

    private void handle(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
        String operation = target.substring(target.indexOf('.') + 1);
        requests(operation).add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        Queue<Answer> left = Objects.requireNonNull(answers.get(operation), target);
        Answer answer;
        synchronized (this) {
            answer = left.size() > 1 ? left.remove() : left.element();
        }
        byte[] body = answer.body.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/x-amz-json-1.0");
        exchange.sendResponseHeaders(answer.status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /** The bodies of those that have come. */
    List<String> requests(String operation) {
        return requests.computeIfAbsent(operation, asked -> new CopyOnWriteArrayList<>());
    }

    InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
