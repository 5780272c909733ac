package io.mandate.cli.top;

import io.mandate.store.etcd.EtcdSecurity;
import io.mandate.store.etcd.internal.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Reads {@code /metrics} of nodes. That needs the client's certificate, but no login. Thread-safe. */
public final class MetricsReader {
    /** The largest response that is read: several times the metrics of a node with the maximum number of groups. */
    private static final int PAGE_BYTES_MAX = 16 << 20;

    private final EtcdSecurity security;
    private final int timeoutMillis;
    private volatile @Nullable SSLSocketFactory sockets;

    public MetricsReader(EtcdSecurity security, Duration timeout) {
        this.security = security;
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
        readCertificates();
    }

    private void readCertificates() {
        sockets = security.sslContext().map(SSLContext::getSocketFactory).orElse(null);
    }

    Scrape read(Target target) {
        String error = "has not started";
        for (String url : target.urls()) {
            try {
                Scrape scrape = Scrape.parse(page(Endpoint.parse(url)), System.nanoTime());
                if (scrape.series("etcd_server_id").keySet().stream().anyMatch(id -> id.contains(target.memberId()))) {
                    return scrape;
                }
                error = "another server answers at " + url
                        + ": correct --advertise-client-urls, or use --only-endpoints";
            } catch (UnknownHostException unknown) {
                error = url + ": unknown host";
            } catch (IOException | IllegalArgumentException failed) {
                error = url + ": " + failed.getMessage();
            }
        }
        return Scrape.failed(error);
    }

    private String page(Endpoint endpoint) throws IOException {
        SSLSocketFactory tls = sockets;
        String url = new Endpoint(endpoint.host(), endpoint.port(), endpoint.encrypted() || tls != null) + "/metrics";
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        if (tls != null) {
            ((HttpsURLConnection) connection).setSSLSocketFactory(tls);
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        try (InputStream in = connection.getInputStream()) {
            byte[] page = in.readNBytes(PAGE_BYTES_MAX);
            if (in.read() >= 0) {
                throw new IOException("/metrics has more than " + PAGE_BYTES_MAX + " bytes");
            }
            return new String(page, StandardCharsets.UTF_8);
        } catch (SSLException refused) {
            readCertificates(); // they may have been renewed
            throw refused;
        }
    }
}
