package io.mandate.store.kubernetes;

import static io.mandate.fixtures.http.ScriptedServer.reply;
import static io.mandate.store.kubernetes.ApiAnswers.refusal;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.fixtures.http.ScriptedServer.Request;
import io.mandate.store.support.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import javax.net.ssl.SSLParameters;

/** Leases behind TLS, for users whom a test can let in and shut out at once, which a real server cannot. */
final class FakeCluster implements AutoCloseable {
    private final Map<String, String> leases = new HashMap<>();

    private final ScriptedServer server;
    private int writes;
    private volatile Predicate<String> valid = credential -> false;

    FakeCluster() {
        server = new ScriptedServer(
                new HttpsConfigurator(
                        Certificates.trusting(TestFiles.AUTHORITY, TestFiles.SERVER, TestFiles.SERVER_KEY)) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                        wanted.setWantClientAuth(true);
                        parameters.setSSLParameters(wanted);
                    }
                },
                this::handle);
    }

    int port() {
        return server.address().getPort();
    }

    /** @param credentials judges a token, or the subject of the certificate of a request without one */
    void accept(Predicate<String> credentials) {
        valid = credentials;
    }

    private static String credential(HttpExchange exchange) throws IOException {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        return header == null
                ? ((HttpsExchange) exchange).getSSLSession().getPeerPrincipal().getName()
                : header.replace("Bearer ", "");
    }

    private synchronized void handle(Request request, HttpExchange exchange) throws IOException {
        String body = request.body();
        String found = leases.get(exchange.getRequestURI().getPath().replaceFirst(".*/", ""));
        if (!valid.test(credential(exchange))) {
            reply(exchange, 401, refusal("Unauthorized", "", "Unauthorized"));
        } else if (!body.isEmpty()) {
            write(exchange, Json.parse(body).get("metadata"));
        } else if (found == null) {
            reply(exchange, 404, refusal("NotFound", "leases", "not found"));
        } else {
            reply(exchange, 200, found);
        }
    }

    private void write(HttpExchange exchange, Json metadata) throws IOException {
        String version =
                Json.parse(leases.getOrDefault(metadata.text("name"), "{}")).text("metadata", "resourceVersion");
        if (!version.equals(metadata.text("resourceVersion"))) {
            reply(exchange, 409, refusal("Conflict", "leases", "modified"));
            return;
        }
        Map<String, Object> kept = new HashMap<>(Map.of("uid", "b6dd", "creationTimestamp", "2026-01-01T00:00:00Z"));
        kept.put("resourceVersion", String.valueOf(++writes));
        kept.put("annotations", metadata.get("annotations"));
        String lease = Json.write(Map.of("kind", "Lease", "metadata", kept));
        leases.put(metadata.text("name"), lease);
        reply(exchange, version.isEmpty() ? 201 : 200, lease);
    }

    @Override
    public void close() {
        server.close();
    }
}
