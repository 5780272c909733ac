package io.mandate.store.s3;

import static io.mandate.fixtures.http.ScriptedServer.reply;

import com.sun.net.httpserver.HttpExchange;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.fixtures.http.ScriptedServer.Request;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mock of STS and of the portal of single sign-on. The id of the keys that it gives is the web identity's token, or
 * else the name of the role. It refuses if that is "forbidden".
 */
final class TokenService implements AutoCloseable {
    volatile Duration lifetime = Duration.ofHours(1);

    /** Requests wait until it is down. */
    volatile CountDownLatch stall = new CountDownLatch(0);

    final AtomicInteger stalled = new AtomicInteger();

    private final ScriptedServer server = new ScriptedServer(this::handle);

    private void handle(Request request, HttpExchange exchange) throws IOException, InterruptedException {
        String form = request.body();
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
    }

    private static String value(String before, String form) {
        Matcher value = Pattern.compile(before + "([^&]+)").matcher(form);
        return value.find() ? value.group(1) : "forbidden";
    }

    private void assume(HttpExchange exchange, String action, String id) throws IOException {
        if (id.equals("forbidden")) {
            reply(exchange, 403, """
                    <ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized</Message></Error>
                    </ErrorResponse>""");
        } else {
            reply(exchange, 200, """
                    <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%2$s</AccessKeyId>
                    <SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
                    <Expiration>%3$s</Expiration></Credentials></%1$sResult></%1$sResponse>
                    """.formatted(action, id, Instant.now().plus(lifetime)));
        }
    }

    private void signOn(HttpExchange exchange, String id) throws IOException {
        if (id.equals("forbidden")) {
            reply(exchange, 401, "{\"__type\": \"UnauthorizedException\", \"message\": \"Not authorized\"}");
        } else {
            reply(exchange, 200, """
                    {"roleCredentials": {"accessKeyId": "%s", "secretAccessKey": "secret", "sessionToken": "token",
                      "expiration": %d}}""".formatted(id, Instant.now().plus(lifetime).toEpochMilli()));
        }
    }

    String url() {
        return server.url();
    }

    @Override
    public void close() {
        server.close();
    }
}
