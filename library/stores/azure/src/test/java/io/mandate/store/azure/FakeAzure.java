package io.mandate.store.azure;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A container behind TLS that judges tokens and signatures as a test wants, which the emulator cannot. */
final class FakeAzure implements AutoCloseable {
    private record Blob(String content, String version) {}

    final AtomicInteger refusals = new AtomicInteger();
    private final SSLContext tls = tls();
    private final HttpsServer server =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    /** Confined to the server's one thread. */
    private final Map<String, Blob> blobs = new HashMap<>();

    private int writes;
    private volatile Predicate<String> valid = secret -> false;

    FakeAzure() throws IOException, GeneralSecurityException {
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::handle);
        server.start();
    }

    /** Presents and trusts one certificate, which openssl has made for 127.0.0.1. */
    private static SSLContext tls() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (InputStream certificate = FakeAzure.class.getResourceAsStream("server.crt");
                InputStream pem = Objects.requireNonNull(FakeAzure.class.getResourceAsStream("server.key"))) {
            String encoded = new String(pem.readAllBytes(), StandardCharsets.US_ASCII).replaceAll("-.*-", "");
            PrivateKey key = KeyFactory.getInstance("EC")
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(encoded)));
            Certificate[] chain = {CertificateFactory.getInstance("X.509").generateCertificate(certificate)};
            store.setKeyEntry("own", key, new char[0], chain);
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** @param secrets judges a token, or the query of a request without one */
    void accept(Predicate<String> secrets) {
        valid = secrets;
    }

    LeaseStore connect(AzureCredential credential) {
        return connect(credential, Duration.ofSeconds(30));
    }

    LeaseStore connect(AzureCredential credential, Duration timeout) {
        AzureBlobOptions options = AzureBlobOptions.of("account", "elections")
                .withEndpoint(
                        URI.create("https://127.0.0.1:" + server.getAddress().getPort()))
                .withCredential(credential)
                .withTimeout(timeout);
        return new EmulatedLeases(new BlobRecords(options, tls));
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        String path = exchange.getRequestURI().getPath();
        Blob blob = blobs.get(path);
        if (!valid.test(header == null ? exchange.getRequestURI().getQuery() : header.replace("Bearer ", ""))) {
            refusals.incrementAndGet();
            refuse(
                    exchange,
                    header == null ? 403 : 401,
                    header == null ? "AuthenticationFailed" : "InvalidAuthenticationInfo");
        } else if (exchange.getRequestMethod().equals("PUT")) {
            if (Objects.equals(exchange.getRequestHeaders().getFirst("If-Match"), blob == null ? null : blob.version)) {
                Blob written = new Blob(body, "\"" + ++writes + "\"");
                blobs.put(path, written);
                reply(exchange, 201, written);
            } else {
                refuse(exchange, 412, "ConditionNotMet");
            }
        } else if (blob == null) {
            refuse(exchange, 404, "BlobNotFound");
        } else {
            reply(exchange, 200, blob);
        }
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        exchange.getResponseHeaders().add("x-ms-error-code", code);
        reply(exchange, status, new Blob("<Error/>", "none"));
    }

    private static void reply(HttpExchange exchange, int status, Blob blob) throws IOException {
        byte[] bytes = blob.content.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("ETag", blob.version);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
