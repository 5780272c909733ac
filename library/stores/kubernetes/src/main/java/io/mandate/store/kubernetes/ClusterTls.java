package io.mandate.store.kubernetes;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * An {@link SSLContext} that delegates to another one, for one of two purposes. It either follows the current
 * certificates of a {@link Login} as they are rotated, or verifies the server against a kubeconfig's
 * {@code tls-server-name} instead of the URL's host. Thread-safe.
 */
final class ClusterTls extends SSLContext {
    private final @Nullable Login login;

    private ClusterTls(Forwarding forwarding, @Nullable Login login) {
        super(forwarding, Certificates.ofJvm().getProvider(), "TLS");
        this.login = login;
    }

    /** Returns a context that always uses the login's current certificates. */
    static SSLContext of(Login login) {
        return new ClusterTls(new Forwarding(() -> login.access().get().tls(), ""), login);
    }

    /**
     * Returns a context whose engines send the given server name in SNI and verify it, whichever host they connect to.
     */
    static SSLContext expecting(String serverName, SSLContext context) {
        return new ClusterTls(new Forwarding(() -> context, serverName), null);
    }

    static Optional<Login> loginOf(SSLContext context) {
        return Optional.ofNullable(context instanceof ClusterTls own ? own.login : null);
    }

    private static final class Forwarding extends SSLContextSpi {
        private final Supplier<SSLContext> context;
        private final String serverName;

        Forwarding(Supplier<SSLContext> context, String serverName) {
            this.context = context;
            this.serverName = serverName;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return serverName.isEmpty()
                    ? context.get().createSSLEngine(host, port)
                    : new NamedEngine(context.get().createSSLEngine(serverName, port));
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return context.get().createSSLEngine();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("this context has the certificates of a cluster: make another one");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return context.get().getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return context.get().getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return context.get().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return context.get().getClientSessionContext();
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return context.get().getDefaultSSLParameters();
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return context.get().getSupportedSSLParameters();
        }
    }
}
