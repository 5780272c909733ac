package io.mandate.cli.console;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mandate.cli.exit.SettingException;
import io.mandate.console.page.ConsoleFiles;
import io.mandate.console.store.Refusal;
import io.mandate.console.store.StoreConsole;
import io.mandate.console.view.Fields;
import io.mandate.console.view.Query;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.etcdapi.console.JobRequest;
import io.mandate.etcdapi.console.ViewRequest;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of {@code mandate console}. It serves the page, and the two paths that the page would otherwise call
 * on a node's JSON gateway. The page polls, and each request gets one view, so an open page holds no thread and no
 * state in the server. Thread-safe.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

    private static final String VIEW_PATH = "/v3/mandate/console";
    private static final String JOB_PATH = "/v3/mandate/job";
    private static final int BODY_BYTES_MAX = 16_384;
    private static final int CONNECTIONS_MAX = 128;
    private static final int EXCHANGE_SECONDS_MAX = 30;
    private static final int OK = 200;
    private static final int SEE_OTHER = 303;
    private static final int FAILED = 500;

    private record Response(int status, String type, String text) {
        static Response json(int status, String text) {
            return new Response(status, "application/json", text + "\n");
        }

        static Response error(int status, @Nullable String message) {
            return json(
                    status,
                    new Fields().with("message", String.valueOf(message)).json());
        }
    }

    private final HttpServer server;
    private final RequestRules rules;
    private final StoreConsole console;
    private final Map<String, String> files = ConsoleFiles.byPath();

    /** The threads that serve requests, at most one for each connection. */
    private final ExecutorService threads = Executors.newCachedThreadPool(new DefaultThreadFactory("console", true));

    /**
     * Begins to listen.
     *
     * @param console is closed when this server is closed
     */
    public ConsoleServer(InetSocketAddress address, RequestRules rules, StoreConsole console) throws IOException {
        // The JDK's server has no limits unless these properties set them.
        Map.of(
                        "jdk.httpserver.maxConnections", CONNECTIONS_MAX,
                        "sun.net.httpserver.maxReqTime", EXCHANGE_SECONDS_MAX,
                        "sun.net.httpserver.maxRspTime", EXCHANGE_SECONDS_MAX)
                .forEach((name, limit) -> System.getProperties().putIfAbsent(name, limit.toString()));
        this.rules = rules;
        this.console = console;
        this.server = HttpServer.create(address, CONNECTIONS_MAX);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    /**
     * Checks that the console can show a store that does not speak etcd's API. Sends no request.
     *
     * @throws SettingException if no names are given, and the store cannot list its elections
     */
    public static void requireShowable(LeaseStore store, List<String> names) {
        if (names.isEmpty()
                && !(store instanceof EmulatedLeases emulated
                        && emulated.reader().lists())) {
            throw new SettingException(store.guarantees().store() + " cannot list its elections: name the"
                    + " elections and workloads to show, as in 'mandate console billing'");
        }
    }

    public int port() {
        return server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response;
            try {
                response = answer(exchange);
            } catch (Refusal refused) {
                response = Response.error(refused.status(), refused.getMessage());
            } catch (RuntimeException bug) {
                LOG.error("request-failed cause=\"{}\"", LogText.escaped(bug.toString()), bug);
                response = Response.error(FAILED, "the request has failed; the output of the command says why");
            }
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", response.type);
            ConsoleFiles.HEADERS.forEach(headers::set);
            byte[] body = response.text.getBytes(StandardCharsets.UTF_8);
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(response.status, isHead ? -1 : body.length);
            if (!isHead) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Response answer(HttpExchange exchange) throws IOException {
        rules.requireOwnPage(
                exchange.getRequestHeaders(), exchange.getLocalAddress().getAddress());
        String path = exchange.getRequestURI().getRawPath();
        if (path.equals(VIEW_PATH) || path.equals(JOB_PATH)) {
            requireMethod(exchange, "POST");
            rules.requireToken(exchange.getRequestHeaders());
            return Response.json(OK, path.equals(VIEW_PATH) ? view(exchange) : steer(exchange));
        }
        requireMethod(exchange, "GET", "HEAD");
        if (path.equals("/")) {
            exchange.getResponseHeaders().set("Location", "/console");
            return new Response(SEE_OTHER, "text/plain", "/console\n");
        }
        String name = files.get(path);
        if (name == null) {
            throw new Refusal(Refusal.NOT_FOUND, "there is no such page: open /console");
        }
        ConsoleFiles.Content file = ConsoleFiles.read(name, ConsoleFiles.Host.COMMAND);
        return new Response(OK, file.type(), file.text());
    }

    private static void requireMethod(HttpExchange exchange, String... methods) {
        if (!List.of(methods).contains(exchange.getRequestMethod())) {
            exchange.getResponseHeaders().set("Allow", String.join(", ", methods));
            throw new Refusal(Refusal.WRONG_METHOD, "this path takes " + String.join(" and ", methods));
        }
    }

    private String view(HttpExchange exchange) throws IOException {
        ViewRequest request = body(exchange, ViewRequest.newBuilder()).build();
        return console.view(
                group(exchange), request.getSection().name(), new Query(request.getKey(), request.getName()));
    }

    private String steer(HttpExchange exchange) throws IOException {
        JobRequest request = body(exchange, JobRequest.newBuilder()).build();
        console.steer(
                group(exchange),
                request.getElection(),
                request.getName(),
                request.getAction().name());
        return "{}";
    }

    private static int group(HttpExchange exchange) {
        String group = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("mandate-group"), "0");
        if (!group.matches("\\d{1,9}")) {
            throw new Refusal(Refusal.BAD_REQUEST, "the group is not a number of 0 or more: choose group 0");
        }
        return Integer.parseInt(group);
    }

    private static <B extends Message.Builder> B body(HttpExchange exchange, B request) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            throw new Refusal(Refusal.TOO_LARGE, "a request may have " + BODY_BYTES_MAX + " bytes: shorten it");
        }
        try {
            JsonFormat.parser().merge(new String(body, StandardCharsets.UTF_8), request);
            return request;
        } catch (InvalidProtocolBufferException malformed) {
            throw new Refusal(Refusal.BAD_REQUEST, "the request cannot be read: " + malformed.getMessage());
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        console.close();
    }
}
