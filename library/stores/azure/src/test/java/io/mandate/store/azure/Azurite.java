package io.mandate.store.azure;

import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Azurite, Microsoft's emulator of Azure Storage, in a process of its own with a container "elections". The program is
 * the one that {@code AZURITE_BIN} names, or {@code azurite-blob} on the {@code PATH}.
 */
final class Azurite implements BeforeAllCallback, AfterAllCallback {
    static final String ACCOUNT = "devstoreaccount1";

    /** The same in every installation, as its documentation says. */
    static final String KEY =
            "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

    static final String CONTAINER = "elections";

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int CREATED = 201;

    private int port;

    @SuppressWarnings("NullAway.Init") // Set before the first test.
    private StoreProcess process;

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        port = StoreProcess.freePort();
        String program = ExternalTool.AZURITE.path().toString();
        process = StoreProcess.start(directory -> List.of(
                program,
                "--blobHost",
                "127.0.0.1",
                "--blobPort",
                String.valueOf(port),
                "--inMemoryPersistence",
                "--silent",
                "--skipApiVersionCheck",
                "--disableTelemetry"));
        createContainer();
    }

    /** Starts a killed emulator again. It has forgotten everything. */
    void restart() throws IOException {
        process.restart();
        createContainer();
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (process != null) { // else there is no Azurite, and the tests were skipped
            process.close();
        }
    }

    private void createContainer() {
        process.await("the container is created", Eventually.LIMIT, () -> {
            try {
                return send("PUT", CONTAINER + "?restype=container").statusCode() == CREATED;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    /** Sends a request as an administrator. */
    HttpResponse<String> send(String method, String pathAndQuery, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(endpoint() + "/" + pathAndQuery
                        + (pathAndQuery.contains("?") ? "&" : "?") + signature("rwdlac")))
                .method(method, BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }

    /**
     * A shared access signature for the account's containers and blobs.
     *
     * @param permissions such as {@code rw}
     */
    static String signature(String permissions) {
        String version = "2019-12-12";
        String end = "2099-01-01T00:00:00Z";
        String signed = String.join("\n", ACCOUNT, permissions, "b", "co", "", end, "", "", version, "");
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(Base64.getDecoder().decode(KEY), "HmacSHA256"));
            String sum = Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(StandardCharsets.UTF_8)));
            return "sv=" + version + "&ss=b&srt=co&sp=" + permissions + "&se=" + end.replace(":", "%3A") + "&sig="
                    + URLEncoder.encode(sum, StandardCharsets.UTF_8);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    StoreProcess process() {
        return process;
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    URI endpoint() {
        return endpoint(address());
    }

    private static URI endpoint(InetSocketAddress address) {
        return URI.create("http://127.0.0.1:" + address.getPort() + "/" + ACCOUNT);
    }

    /** With the account's key. */
    AzureBlobOptions options() {
        return options(address());
    }

    /** As {@link #options()}, for a proxy. */
    static AzureBlobOptions options(InetSocketAddress address) {
        return AzureBlobOptions.of(ACCOUNT, CONTAINER)
                .withEndpoint(endpoint(address))
                .withCredential(AzureCredential.key(KEY))
                .withTimeout(Duration.ofSeconds(30));
    }

    /** The emulator and its version. It does not tell, but its package does: PACKAGE/dist/src/blob/main.js. */
    String product() throws IOException {
        Path description = ExternalTool.AZURITE
                .path()
                .toRealPath()
                .resolve("../../../../package.json")
                .normalize();
        return "Azure Blob (Azurite "
                + Files.readString(description).replaceAll("(?s).*\"version\": *\"([^\"]+).*", "$1") + ")";
    }
}
