package io.mandate.formats.stores;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * Stands in for a store that speaks HTTP. It keeps what a client sends as documents, without understanding Mandate's
 * part of them, so a fixture shows the client's layout. The conformance suites test the adapters on the real servers.
 */
public final class HttpStore implements Saved {
    static {
        // The JDK's server sends headers and body apart, so each answer would wait 40 ms for a delayed ACK.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    /** The requests of one store that read a document, and that replace it on a condition. */
    public interface Protocol {
        Answer answer(Request request, JsonObject documents);
    }

    /** A request. Its body has one character for each byte. */
    public record Request(String method, String path, Headers headers, String body) {
        JsonElement json() {
            return JsonParser.parseString(
                    new String(body.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
        }
    }

    /** An answer. Its body has one character for each byte. */
    public record Answer(int status, Map<String, String> headers, String body) {
        static Answer json(int status, Object content) {
            byte[] bytes = JsonFiles.JSON.toJson(content).getBytes(StandardCharsets.UTF_8);
            return new Answer(
                    status, Map.of("Content-Type", "application/json"), new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }

    private final Protocol protocol;
    private final HttpServer server;
    private JsonObject documents = new JsonObject();

    public HttpStore(Protocol protocol) throws IOException {
        this.protocol = protocol;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private synchronized void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1);
            Answer answer = protocol.answer(
                    new Request(
                            exchange.getRequestMethod(),
                            exchange.getRequestURI().getPath(),
                            exchange.getRequestHeaders(),
                            body),
                    documents);
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(
                    answer.status(),
                    answer.body().isEmpty() ? -1 : answer.body().length());
            exchange.getResponseBody().write(answer.body().getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    @Override
    public synchronized void save(Path fixture) throws IOException {
        JsonFiles.write(fixture, documents);
    }

    @Override
    public synchronized void load(Path fixture) throws IOException {
        documents = JsonFiles.read(fixture);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
