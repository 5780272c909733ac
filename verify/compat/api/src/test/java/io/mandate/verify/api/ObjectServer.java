package io.mandate.verify.api;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/** Keeps objects with their metadata, and honours conditional writes. Its one thread makes each request atomic. */
final class ObjectServer implements AutoCloseable {
    private static final class Stored {
        final Headers headers = new Headers();
        byte[] body = new byte[0];
    }

    private final Map<String, Stored> objects = new HashMap<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private long writes;

    ObjectServer() throws IOException {
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            Stored present = objects.get(exchange.getRequestURI().getPath());
            if (exchange.getRequestMethod().equals("PUT")) {
                exchange.sendResponseHeaders(
                        put(exchange, present == null ? "" : present.headers.getFirst("ETag")), -1);
            } else if (present == null) {
                exchange.sendResponseHeaders(404, -1);
            } else {
                exchange.getResponseHeaders().putAll(present.headers);
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(present.body);
            }
        }
    }

    /** @param etag of the present version; empty if there is none */
    private int put(HttpExchange exchange, String etag) throws IOException {
        Stored next = new Stored();
        next.body = exchange.getRequestBody().readAllBytes();
        Headers request = exchange.getRequestHeaders();
        String expected = request.containsKey("If-None-Match") ? "" : request.getFirst("If-Match");
        if (expected != null && !expected.equals(etag)) {
            return 412;
        }
        request.forEach((name, values) -> {
            if (name.matches("(?i)x-.*|content-(type|encoding)")) {
                next.headers.put(name, values);
            }
        });
        next.headers.set("ETag", "\"" + ++writes + "\"");
        objects.put(exchange.getRequestURI().getPath(), next);
        exchange.getResponseHeaders().set("ETag", next.headers.getFirst("ETag"));
        return 200;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
