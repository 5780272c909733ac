package io.mandate.server.http.pages;

import com.google.gson.JsonObject;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.raft.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The HTTP GET endpoints of a node by their paths, such as health checks, metrics and the version. */
public final class Pages {
    private Pages() {}

    /**
     * Returns the pages by path. The health pages add their own meters to {@code metrics}.
     *
     * @param etcdVersion the version of etcd that is reported to clients
     * @param ownVersion the version of Mandate
     */
    public static Map<String, Page> byPath(
            List<? extends Replica> replicas, TextMetrics metrics, String etcdVersion, String ownVersion) {
        Map<String, Page> pages = new HashMap<>(ConsolePages.all());
        JsonObject version = new JsonObject();
        version.addProperty("etcdserver", etcdVersion);
        version.addProperty("etcdcluster", etcdVersion.replaceFirst("\\.\\d+$", ".0"));
        version.addProperty("storage", etcdVersion.replaceFirst("\\.\\d+$", ".0"));
        version.addProperty("mandate", ownVersion);
        pages.put("/version", Page.of(Page.Response.json(200, version)));
        pages.put("/health", new HealthPage(replicas, metrics));
        pages.put(
                "/metrics",
                query -> CompletableFuture.completedFuture(
                        new Page.Response(200, "text/plain; version=0.0.4; charset=utf-8", metrics.text())));
        pages.putAll(ChecksPage.livez(replicas, metrics).pages());
        pages.putAll(ChecksPage.readyz(replicas, metrics).pages());
        return pages;
    }
}
