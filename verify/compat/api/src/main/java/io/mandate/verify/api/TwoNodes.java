package io.mandate.verify.api;

import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.backup.BackupSchedule;
import io.mandate.server.tls.TlsOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A cluster in this JVM with all that has meters of its own: a peer, a certificate and scheduled backups. */
final class TwoNodes implements AutoCloseable {
    /** Only a fault takes so long. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<Node> nodes = new ArrayList<>();
    private final List<Integer> ports = FreePorts.find(4);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private TwoNodes() throws IOException {}

    static TwoNodes start(Path directory) throws Exception {
        TwoNodes cluster = new TwoNodes();
        try {
            cluster.startNode(0, directory);
            cluster.startNode(1, directory);
            for (Node node : cluster.nodes) {
                node.ready().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            return cluster;
        } catch (Exception failure) {
            cluster.close();
            throw failure;
        }
    }

    private void startNode(int index, Path directory) throws IOException {
        nodes.add(Node.start(NodeOptions.builder("n" + index, directory.resolve("data" + index))
                .listenClientUrls(List.of(url("http", index)))
                .listenPeerUrl(url("https", 2 + index))
                .initialCluster(Map.of("n0", url("https", 2), "n1", url("https", 3)))
                .peerTls(new TlsOptions(null, null, null, TlsOptions.PROTOCOLS, List.of()))
                .backups(new BackupSchedule(directory.resolve("backups" + index), Duration.ofDays(1), 1, Duration.ZERO))
                .build()));
    }

    private URI url(String scheme, int port) {
        return URI.create(scheme + "://127.0.0.1:" + ports.get(port));
    }

    /** The client port of the first node. */
    int port() {
        return ports.get(0);
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(0, path, HttpRequest.newBuilder().GET());
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send(0, path, HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** The pages /metrics of both nodes, one after the other. */
    String metrics() throws IOException, InterruptedException {
        return get("/metrics").body()
                + send(1, "/metrics", HttpRequest.newBuilder()).body();
    }

    private HttpResponse<String> send(int node, String path, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return http.send(
                request.uri(url("http", node).resolve(path)).timeout(TIMEOUT).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        nodes.forEach(Node::close);
    }
}
