package io.mandate.store.s3;

import static io.mandate.fixtures.http.ScriptedServer.reply;

import com.sun.net.httpserver.HttpExchange;
import io.mandate.fixtures.http.ObjectServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * The fake object store with S3's errors. Answers as AWS describes conditional writes ("Prevent object overwrites with
 * conditional writes"), and with errors that MinIO cannot be made to give. It has one bucket, "elections".
 */
final class S3Server implements AutoCloseable {
    static final String BUCKET = "elections";

    private record Refusal(int status, String code) {}

    private final ObjectServer server = new ObjectServer();
    private final Queue<Refusal> errors = new ArrayDeque<>();
    private final Set<String> expired = new HashSet<>();
    private final Map<String, Integer> writes = new HashMap<>();
    private final List<Integer> clientPorts = new ArrayList<>();
    private final Map<String, Long> writtenNanos = new HashMap<>();
    private boolean limitsWrites;

    S3Server() {
        server.everyRequest = this::intercept;
    }

    /** Answers the next request with an error, and does nothing else. */
    synchronized S3Server refuse(int status, String code) {
        errors.add(new Refusal(status, code));
        return this;
    }

    /** From now on allows one write a second to each object, as Cloudflare R2 does. */
    synchronized void limitWrites() {
        limitsWrites = true;
    }

    private boolean isTooSoon(String path) {
        Long written = writtenNanos.get(path);
        return limitsWrites && written != null && System.nanoTime() - written < 1_000_000_000;
    }

    /** Writes an object as another application does. */
    void put(String key, String content) {
        server.plant(BUCKET + "/" + key, content, Map.of());
    }

    /** From now on refuses the keys with this id. */
    synchronized void expire(String keyId) {
        expired.add(keyId);
    }

    /** How many writes have taken effect that were signed with the keys of this id. */
    synchronized int writesBy(String keyId) {
        return writes.getOrDefault(keyId, 0);
    }

    /** From where each request came. */
    synchronized List<Integer> clientPorts() {
        return List.copyOf(clientPorts);
    }

    /** Answers everything but a read that succeeds. */
    private synchronized boolean intercept(HttpExchange exchange, ObjectServer.Arrived put) throws IOException {
        clientPorts.add(exchange.getRemoteAddress().getPort());
        String keyId = exchange.getRequestHeaders().getFirst("Authorization").replaceAll(".*Credential=|/.*", "");
        String path = exchange.getRequestURI().getPath();
        boolean reads = exchange.getRequestMethod().equals("GET");
        boolean needsObject = reads || exchange.getRequestHeaders().containsKey("If-Match");
        if (!errors.isEmpty()) {
            Refusal refusal = errors.remove();
            sendError(exchange, refusal.status, refusal.code);
        } else if (expired.contains(keyId)) {
            sendError(exchange, 400, "ExpiredToken");
        } else if (!path.startsWith("/" + BUCKET + "/")) {
            sendError(exchange, 404, "NoSuchBucket");
        } else if (needsObject && !server.paths().contains(path)) {
            sendError(exchange, 404, "NoSuchKey");
        } else if (reads) {
            return true;
        } else if (isTooSoon(path)) {
            sendError(exchange, 429, "TooManyRequests");
        } else if (put.apply() == 412) {
            sendError(exchange, 412, "PreconditionFailed");
        } else {
            writtenNanos.put(path, System.nanoTime());
            writes.merge(keyId, 1, Integer::sum);
            reply(exchange, 200, "");
        }
        return false;
    }

    private static void sendError(HttpExchange exchange, int status, String code) throws IOException {
        exchange.getResponseHeaders().add("Content-Type", "application/xml");
        reply(exchange, status, """
                <?xml version="1.0" encoding="UTF-8"?><Error><Code>%s</Code><Message>A message</Message></Error>
                """.formatted(code));
    }

    InetSocketAddress address() {
        return server.address();
    }

    S3Records connect(S3Options options) {
        return Clients.records(address(), options);
    }

    @Override
    public void close() {
        server.close();
    }
}
