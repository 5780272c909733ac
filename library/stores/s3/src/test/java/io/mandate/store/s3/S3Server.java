package io.mandate.store.s3;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Answers as AWS describes S3's conditional writes ("Prevent object overwrites with conditional writes"), and with
 * errors that MinIO cannot be made to give. It has one bucket, "elections".
 */
final class S3Server implements AutoCloseable {
    static final String BUCKET = "elections";

    private record Answer(int status, String code) {}

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, byte[]> objects = new HashMap<>();
    private final Queue<Answer> errors = new ArrayDeque<>();
    private final Set<String> expired = new HashSet<>();
    private final Map<String, Integer> writes = new HashMap<>();
    private final List<Integer> clientPorts = new ArrayList<>();

    S3Server() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /** Answers the next request with an error, and does nothing else. */
    synchronized S3Server refuse(int status, String code) {
        errors.add(new Answer(status, code));
        return this;
    }

    /** Writes an object as another application does. */
    synchronized void put(String key, String content) {
        objects.put("/" + BUCKET + "/" + key, content.getBytes(StandardCharsets.UTF_8));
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

    private void handle(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String path = exchange.getRequestURI().getPath();
        byte[] found;
        Answer answer;
        synchronized (this) {
            clientPorts.add(exchange.getRemoteAddress().getPort());
            Answer error = errors.poll();
            answer = error == null ? answer(exchange, path, body) : error;
            found = objects.get(path);
        }
        boolean read = exchange.getRequestMethod().equals("GET") && answer.status == 200;
        if (answer.status == 200 && found != null) {
            exchange.getResponseHeaders().add("ETag", eTag(found));
        }
        byte[] text = read && found != null ? found : error(answer.code);
        exchange.getResponseHeaders().add("Content-Type", "application/xml");
        exchange.sendResponseHeaders(answer.status, text.length == 0 ? -1 : text.length);
        exchange.getResponseBody().write(text);
        exchange.close();
    }

    private Answer answer(HttpExchange exchange, String path, byte[] body) {
        byte[] present = objects.get(path);
        String expected = exchange.getRequestHeaders().getFirst("If-Match");
        String keyId = exchange.getRequestHeaders().getFirst("Authorization").replaceAll(".*Credential=|/.*", "");
        if (expired.contains(keyId)) {
            return new Answer(400, "ExpiredToken");
        }
        if (!path.startsWith("/" + BUCKET + "/")) {
            return new Answer(404, "NoSuchBucket");
        }
        if (exchange.getRequestMethod().equals("GET")) {
            return present == null ? new Answer(404, "NoSuchKey") : new Answer(200, "");
        }
        if (present == null && expected != null) {
            return new Answer(404, "NoSuchKey");
        }
        if (present != null && !isMet(exchange, expected, present)) {
            return new Answer(412, "PreconditionFailed");
        }
        objects.put(path, body);
        writes.merge(keyId, 1, Integer::sum);
        return new Answer(200, "");
    }

    private static boolean isMet(HttpExchange exchange, @Nullable String expected, byte[] present) {
        return exchange.getRequestHeaders().getFirst("If-None-Match") == null
                && (expected == null || expected.equals(eTag(present)));
    }

    private static String eTag(byte[] content) {
        try {
            return '"'
                    + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(content))
                    + '"';
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static byte[] error(String code) {
        return code.isEmpty()
                ? new byte[0]
                : ("<?xml version=\"1.0\" encoding=\"UTF-8\"?><Error><Code>" + code + "</Code><Message>A message"
                                + "</Message></Error>")
                        .getBytes(StandardCharsets.UTF_8);
    }

    InetSocketAddress address() {
        return server.getAddress();
    }

    S3Records connect(S3Options options) {
        return Clients.records(address(), options);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
    }
}
