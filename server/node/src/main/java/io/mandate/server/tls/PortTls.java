package io.mandate.server.tls;

import io.mandate.server.files.PrivateFiles;
import io.mandate.server.loop.WorkerPools;
import io.mandate.server.meter.Quoted;
import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import io.mandate.tls.Reloading;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides TLS for the connections of one port of a node. New connections use the certificate files as they were last
 * loaded, and existing connections are not affected by a reload.
 *
 * <p>Each port computes its handshakes on its own threads, so that clients can delay neither heartbeats nor the
 * handshakes of members. This class is thread-safe.
 */
public final class PortTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PortTls.class);

    /** How many handshakes may wait for a thread, which is a few seconds of work. Further connections are closed. */
    private static final int HANDSHAKES_WAITING_MAX = 1_024;

    private static final List<String> TLS13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /**
     * The ALPN settings, which prefer HTTP/1.1. Here HTTP/2 carries only gRPC, whose clients offer nothing else, while
     * browsers and curl offer both and must get HTTP/1.1.
     */
    private static final ApplicationProtocolConfig HTTP1_FIRST = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_1_1,
            ApplicationProtocolNames.HTTP_2);

    /**
     * The TLS contexts from one load of the files. New contexts know no earlier session, so a revoked certificate
     * cannot resume one.
     */
    private record Loaded(
            SslContext listening,
            SslContext connecting,
            Instant expiry,
            @Nullable CertificateChecks trust) {}

    static {
        // Turns off SNI for servers, because the JDK aborts a handshake whose host name has an underscore, which Go and
        // curl send. A port has one certificate, so it needs no name. The JDK reads this property once, when it first
        // acts as a server.
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    private final String port;
    private final boolean mutual;
    private final Reloading<Loaded> loaded;
    private final ThreadPoolExecutor handshakes;

    /**
     * Loads the certificates and keys for a port.
     *
     * @param port the name of the port, "client" or "peer"
     * @param hosts the hosts in the port's URLs, for which a self-signed certificate must be valid
     * @throws IOException if a file or a cipher suite cannot be used; the message says which
     */
    public PortTls(String port, TlsOptions options, Path dataDirectory, List<String> hosts) throws IOException {
        this.port = port;
        this.mutual = options.trust() != null;
        try {
            Path certificate =
                    options.certificate() == null ? selfSigned(port, dataDirectory, hosts) : options.certificate();
            Path key = options.key() == null ? certificate : options.key();
            List<Path> files = new ArrayList<>(List.of(certificate, key));
            if (options.connecting() != null) {
                files.addAll(List.of(
                        options.connecting().certificate(), options.connecting().key()));
            }
            if (options.trust() != null) {
                files.add(options.trust().authorities());
                Optional.ofNullable(options.trust().revoked()).ifPresent(files::add);
            }
            this.loaded = new Reloading<>(files, () -> load(certificate, key, options));
        } catch (IllegalArgumentException unusable) {
            throw new IOException("TLS of the " + port + " port: " + unusable.getMessage(), unusable);
        }
        this.handshakes =
                WorkerPools.bounded(port + "-handshakes", WorkerPools.HALF_OF_PROCESSORS, HANDSHAKES_WAITING_MAX);
    }

    /**
     * Returns the file with the port's self-signed certificate and key. It is created anew if it is missing, has
     * expired, or lacks one of the hosts.
     */
    private static Path selfSigned(String port, Path dataDirectory, List<String> hosts) throws IOException {
        Path file = dataDirectory.resolve("self-signed-" + port + ".pem");
        LOG.warn("certificate-self-signed port={} effect=\"connections are encrypted, not authenticated\"", port);
        if (Files.exists(file)) {
            X509Certificate present = PemFiles.read(file, Pem::certificates).get(0);
            if (present.getNotAfter().toInstant().isAfter(Instant.now())
                    && hosts.stream().allMatch(host -> CertificateNames.isValidFor(present, host))) {
                return file;
            }
        }
        PrivateFiles.createDirectory(dataDirectory);
        return CertifiedKey.selfSigned("mandate", hosts).write(file);
    }

    private static Loaded load(Path certificate, Path key, TlsOptions options) {
        PrivateFiles.checkKey(key);
        KeyManagerFactory keys = PemFiles.keys(certificate, key);
        Instant expiry = PemFiles.read(certificate, Pem::certificates)
                .get(0)
                .getNotAfter()
                .toInstant();
        if (expiry.isBefore(Instant.now())) {
            LOG.warn("certificate-expired file={} at={}", certificate, expiry);
        }
        SslContextBuilder listening = SslContextBuilder.forServer(keys).applicationProtocolConfig(HTTP1_FIRST);
        SslContextBuilder connecting = SslContextBuilder.forClient()
                .keyManager(options.connecting() == null ? keys : keysOf(options.connecting()));
        CertificateChecks trust = options.trust() == null ? null : new CertificateChecks(options.trust());
        if (trust == null) {
            connecting.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
        } else {
            listening.trustManager(trust).clientAuth(ClientAuth.REQUIRE);
            connecting.trustManager(trust).endpointIdentificationAlgorithm("HTTPS");
        }
        return new Loaded(build(listening, options), build(connecting, options), expiry, trust);
    }

    private static KeyManagerFactory keysOf(TlsOptions.KeyFiles files) {
        PrivateFiles.checkKey(files.key());
        return PemFiles.keys(files.certificate(), files.key());
    }

    private static SslContext build(SslContextBuilder builder, TlsOptions options) {
        List<String> suites = options.cipherSuites().isEmpty() ? Http2SecurityUtil.CIPHERS : options.cipherSuites();
        try {
            SslContext context = builder.protocols(options.protocols())
                    .ciphers(Stream.concat(TLS13_SUITES.stream(), suites.stream())
                            .distinct()
                            .toList())
                    .build();
            // Refuses unknown suites now, and loads the classes that the first connection would load on the loop.
            context.newEngine(ByteBufAllocator.DEFAULT).beginHandshake();
            return context;
        } catch (SSLException | IllegalArgumentException refused) {
            throw new IllegalArgumentException(
                    options.protocols() + " cannot be served with the cipher suites " + suites + ": "
                            + refused.getMessage(),
                    refused);
        }
    }

    /** Returns whether this port uses mutual TLS, so that the other side of every connection is authenticated. */
    public boolean isMutual() {
        return mutual;
    }

    /** Returns when the certificate in use expires. */
    public Instant expiry() {
        return loaded.get().expiry();
    }

    /**
     * Returns the TLS handler for an accepted connection. Responses to clients are paced, but responses to members are
     * not: peer connections have no streams, so a forwarded lease renewal would wait behind all pieces of a large
     * response.
     */
    public SslHandler accepted(Channel channel) {
        Loaded files = loaded.get();
        SslHandler tls = port.equals("client")
                ? new PacedSslHandler(channel, files.listening.newEngine(channel.alloc()), handshakes)
                : files.listening.newHandler(channel.alloc(), handshakes);
        return ResumedSessions.checked(tls, channel, files.trust);
    }

    /**
     * Returns the TLS handler for an outgoing connection. With mutual TLS, the other side's certificate must be valid
     * for the host of the address.
     */
    public SslHandler connecting(Channel channel, InetSocketAddress address) {
        String host = UrlAuthority.withoutRoot(address.getHostString());
        Loaded files = loaded.get();
        return ResumedSessions.checked(
                files.connecting.newHandler(channel.alloc(), host, address.getPort(), handshakes),
                channel,
                files.trust);
    }

    /**
     * Reads the files again if they have changed, blocking the calling thread. If the new files are unusable, this
     * method logs a warning and the previous certificates stay in use.
     */
    public void reload() {
        try {
            if (loaded.reload()) {
                LOG.info("certificates-reloaded port={} expiry={}", port, expiry());
            }
        } catch (RuntimeException unusable) {
            LOG.warn(
                    "certificates-not-reloaded port={} cause={}",
                    port,
                    Quoted.of(unusable.getMessage() + "; the earlier files stay in use"));
        }
    }

    @Override
    public void close() {
        handshakes.shutdownNow();
    }
}
