package io.mandate.store.azure;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** Answers all requests alike, and remembers them, for what the emulator cannot do. */
final class ScriptedServer implements AutoCloseable {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final int status;
    private final String code;
    private final UnaryOperator<String> body;

    /** @param code of an error of Azure; empty for none */
    ScriptedServer(int status, String code, String body) throws IOException {
        this(status, code, asked -> body);
    }

    /** @param body makes the answer of a request, which it gets as {@link #asked} has it */
    ScriptedServer(int status, String code, UnaryOperator<String> body) throws IOException {
        this.status = status;
        this.code = code;
        this.body = body;
        server.createContext("/", this::handle);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + sent + " "
                + exchange.getRequestHeaders().entrySet());
        if (!code.isEmpty()) {
            exchange.getResponseHeaders().add("x-ms-error-code", code);
        }
        byte[] bytes = body.apply(asked.get(asked.size() - 1)).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    /** Method, path, body and headers of all requests. */
    List<String> asked() {
        return asked;
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
