package io.mandate.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mock of STS and of the portal of single sign-on. The id of the keys that it gives is the web identity's token, or
 * else the name of the role. It refuses if that is "forbidden".
 */
final class TokenService implements AutoCloseable {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    volatile Duration lifetime = Duration.ofHours(1);

    /** Requests wait until it is down. */
    volatile CountDownLatch stall = new CountDownLatch(0);

    final AtomicInteger stalled = new AtomicInteger();

    TokenService() throws IOException {
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            CountDownLatch waitedFor = stall;
            if (waitedFor.getCount() > 0) {
                stalled.incrementAndGet();
                waitedFor.await(2, TimeUnit.MINUTES);
            }
            if (form.isEmpty()) {
                signOn(exchange, value("role_name=", exchange.getRequestURI().getQuery()));
            } else {
                String action = value("Action=", form);
                assume(exchange, action, value(action.equals("AssumeRole") ? "role%2F" : "WebIdentityToken=", form));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private static String value(String before, String form) {
        Matcher value = Pattern.compile(before + "([^&]+)").matcher(form);
        return value.find() ? value.group(1) : "forbidden";
    }

    private void assume(HttpExchange exchange, String action, String id) throws IOException {
        if (id.equals("forbidden")) {
            answer(exchange, 403, """
                    <ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized</Message></Error>
                    </ErrorResponse>""");
        } else {
            answer(exchange, 200, """
                    <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%2$s</AccessKeyId>
                    <SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
                    <Expiration>%3$s</Expiration></Credentials></%1$sResult></%1$sResponse>
                    """.formatted(action, id, Instant.now().plus(lifetime)));
        }
    }

    private void signOn(HttpExchange exchange, String id) throws IOException {
        if (id.equals("forbidden")) {
            answer(exchange, 401, "{\"__type\": \"UnauthorizedException\", \"message\": \"Not authorized\"}");
        } else {
            answer(exchange, 200, """
                    {"roleCredentials": {"accessKeyId": "%s", "secretAccessKey": "secret", "sessionToken": "token",
                      "expiration": %d}}""".formatted(id, Instant.now().plus(lifetime).toEpochMilli()));
        }
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    String url() {
        return Clients.url(server.getAddress());
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
