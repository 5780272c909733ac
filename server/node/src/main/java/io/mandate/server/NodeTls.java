package io.mandate.server;

import io.mandate.server.http.port.ClientPort;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.tls.PortTls;
import io.mandate.server.tls.TlsOptions;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up TLS for a node's client and peer ports. It checks the certificate files for changes once a second, and
 * exports the expiry of each certificate as a metric.
 */
final class NodeTls {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final long RELOAD_SECONDS = 1;

    private final NodeOptions options;
    private final OpenParts parts;
    private final TextMetrics metrics;

    /** Reloads the certificates. It has a thread of its own, because the files may be on a volume that hangs. */
    private final ScheduledExecutorService reloads =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("certificates", true));

    NodeTls(NodeOptions options, OpenParts parts, TextMetrics metrics) {
        this.options = options;
        this.parts = parts;
        this.metrics = metrics;
        parts.add(reloads::shutdownNow);
    }

    @Nullable
    PortTls openForPeers() throws IOException {
        return open("peer", options.peerTls(), Stream.of(options.cluster().ownUrl()));
    }

    List<ClientPort.Address> openForClients() throws IOException {
        PortTls tls = open(
                "client",
                options.clientTls(),
                Stream.concat(options.listenClientUrls().stream(), options.advertiseClientUrls().stream()));
        if (tls != null) {
            options.listenClientUrls().stream()
                    .filter(url -> !NodeOptions.isEncrypted(url))
                    .forEach(url ->
                            LOG.warn("plain-url-beside-tls url={} effect=\"clients need no certificate there\"", url));
        }
        return Stream.concat(
                        addresses(options.listenClientUrls(), tls),
                        addresses(options.listenMetricsUrls(), tls).map(ClientPort.Address::forMonitoring))
                .toList();
    }

    private static Stream<ClientPort.Address> addresses(List<URI> urls, @Nullable PortTls tls) {
        Map<SocketAddress, Set<Boolean>> encrypted = new LinkedHashMap<>();
        for (URI url : urls) {
            encrypted
                    .computeIfAbsent(Urls.socket(url), socket -> new HashSet<>())
                    .add(NodeOptions.isEncrypted(url));
        }
        return encrypted.entrySet().stream()
                .map(socket -> new ClientPort.Address(
                        socket.getKey(),
                        socket.getValue().contains(false),
                        socket.getValue().contains(true) ? tls : null));
    }

    private @Nullable PortTls open(String port, @Nullable TlsOptions settings, Stream<URI> urls) throws IOException {
        if (settings == null) {
            return null;
        }
        PortTls tls = parts.add(new PortTls(
                port,
                settings,
                options.dataDirectory(),
                urls.map(url -> Urls.isUnix(url) ? "localhost" : Urls.host(url))
                        .distinct()
                        .toList()));
        reloads.scheduleWithFixedDelay(tls::reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
        metrics.gauge(
                "mandate_certificate_expiry_timestamp_seconds",
                "When the certificate expires that a port presents.",
                Labels.of("port", port),
                () -> (double) tls.expiry().getEpochSecond());
        return tls;
    }
}
