package io.mandate.store.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.mandate.election.spi.retry.LogText;
import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import io.mandate.tls.Reloading;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Netty {@link SslContext} that checks its certificate files for changes before each new connection, so that
 * certificates can be rotated without a restart. Thread-safe.
 */
final class ClientTls extends SslContext {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    /**
     * The TLS settings of a client.
     *
     * @param certificateAndKey the certificate file and the key file, or an empty list
     */
    record Settings(
            @Nullable Path caFile,
            List<Path> certificateAndKey,
            boolean verifies,
            @Nullable SSLContext given) {
        static final Settings NONE = new Settings(null, List.of(), true, null);

        boolean isNone() {
            return caFile == null && certificateAndKey.isEmpty() && verifies && given == null;
        }
    }

    private final Reloading<SslContext> context;

    ClientTls(Settings settings) {
        this.context = new Reloading<>(
                Stream.concat(Stream.ofNullable(settings.caFile), settings.certificateAndKey.stream())
                        .toList(),
                () -> load(settings));
    }

    private static SslContext load(Settings settings) {
        if (settings.given != null) {
            return new JdkSslContext(
                    settings.given,
                    true,
                    Http2SecurityUtil.CIPHERS,
                    SupportedCipherSuiteFilter.INSTANCE,
                    new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            ApplicationProtocolNames.HTTP_2),
                    ClientAuth.NONE,
                    null,
                    false);
        }
        return build(GrpcSslContexts.forClient(), settings);
    }

    static SSLContext jdkContext(Settings settings) {
        return settings.given != null
                ? settings.given
                : ((JdkSslContext) build(SslContextBuilder.forClient().sslProvider(SslProvider.JDK), settings))
                        .context();
    }

    private static SslContext build(SslContextBuilder builder, Settings settings) {
        if (!settings.verifies) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else if (settings.caFile != null) {
            builder.trustManager(PemFiles.<TrustManager>read(settings.caFile, Pem::trust));
        }
        if (!settings.certificateAndKey.isEmpty()) {
            builder.keyManager(PemFiles.keys(settings.certificateAndKey.get(0), settings.certificateAndKey.get(1)));
        }
        try {
            return builder.build();
        } catch (SSLException refused) {
            throw new IllegalArgumentException("TLS cannot be set up: " + refused.getMessage(), refused);
        }
    }

    private SslContext latest() {
        try {
            context.reload();
        } catch (IllegalArgumentException unusable) {
            LOG.warn("earlier-certificates-kept cause=\"{}\"", LogText.escaped(unusable.getMessage()));
        }
        return context.get();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return latest().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return latest().newEngine(allocator, host, port);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return context.get().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // gRPC asks for it
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return context.get().applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return context.get().sessionContext();
    }
}
