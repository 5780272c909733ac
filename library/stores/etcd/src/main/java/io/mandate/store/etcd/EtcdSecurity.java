package io.mandate.store.etcd;

import static java.util.Objects.requireNonNull;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.mandate.store.etcd.internal.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings and user credentials of a client of Mandate or etcd. Instances are immutable: start with
 * {@link #NONE}, and derive copies with the {@code with} methods.
 *
 * <pre>{@code
 * EtcdSecurity security = EtcdSecurity.NONE
 *         .withAuthorities(Path.of("ca.pem"))
 *         .withCredentials(() -> new EtcdCredentials("billing", secrets.password()));
 * EtcdStore store = EtcdStore.connect(EtcdOptions.of(endpoints).withSecurity(security));
 * }</pre>
 *
 * <p>If any TLS setting is present, all endpoints use TLS, even those without {@code https}. Otherwise only the
 * {@code https} endpoints use TLS, with the CAs that the JVM trusts.
 *
 * @apiNote For applications.
 */
public final class EtcdSecurity {
    /** The settings without certificates and without a user. */
    public static final EtcdSecurity NONE = new EtcdSecurity(ClientTls.Settings.NONE, null);

    private final ClientTls.Settings tls;
    private final @Nullable Supplier<EtcdCredentials> credentials;

    private EtcdSecurity(ClientTls.Settings tls, @Nullable Supplier<EtcdCredentials> credentials) {
        this.tls = tls;
        this.credentials = credentials;
    }

    /** Returns a copy that trusts only the CAs in a PEM file. The file is read again for each new connection. */
    public EtcdSecurity withAuthorities(Path file) {
        return new EtcdSecurity(
                new ClientTls.Settings(requireNonNull(file), tls.certificateAndKey(), true, null), credentials);
    }

    /** Returns a copy that accepts any server certificate. A man in the middle can then read and change all traffic. */
    public EtcdSecurity withoutVerification() {
        return new EtcdSecurity(new ClientTls.Settings(null, tls.certificateAndKey(), false, null), credentials);
    }

    /**
     * Returns a copy that presents a client certificate. The files are read again for each new connection, so the
     * certificate can be rotated.
     *
     * @param key a PEM file with the unencrypted private key in PKCS #8, PKCS #1 or SEC 1; it may be the same file
     * @param certificate a PEM file with the certificate
     */
    public EtcdSecurity withCertificate(Path certificate, Path key) {
        return new EtcdSecurity(
                new ClientTls.Settings(tls.caFile(), List.of(certificate, key), tls.verifies(), null), credentials);
    }

    /**
     * Returns a copy that uses the keys and trusted CAs of an {@code SSLContext}. The context replaces all other TLS
     * settings, and any later TLS setting replaces the context.
     */
    public EtcdSecurity withSslContext(SSLContext context) {
        return new EtcdSecurity(new ClientTls.Settings(null, List.of(), true, requireNonNull(context)), credentials);
    }

    /** Returns a copy that logs in with a fixed user name and password. See {@link #withCredentials(Supplier)}. */
    public EtcdSecurity withCredentials(String user, String password) {
        EtcdCredentials fixed = new EtcdCredentials(user, password);
        return withCredentials(() -> fixed);
    }

    /**
     * Returns a copy that logs in with credentials from a supplier if the store has authentication enabled. The client
     * logs in again before its auth token expires, and immediately if the store refuses the token.
     *
     * @param supplier is called for each login, on a separate thread, and may block
     */
    public EtcdSecurity withCredentials(Supplier<EtcdCredentials> supplier) {
        return new EtcdSecurity(tls, requireNonNull(supplier));
    }

    /**
     * Returns a gRPC channel builder with these settings for each endpoint, in the same order. The endpoints must
     * belong to one cluster, because the channels share one login. A call that fails because its
     * {@linkplain #isTokenRefused auth token is refused} has had no effect, and a retry gets a new token.
     *
     * @param endpoints as in {@link EtcdOptions#endpoints}
     * @throws IllegalArgumentException if an endpoint is malformed, or a certificate or key file cannot be used; the
     *     message names it
     */
    public List<ManagedChannelBuilder<?>> channelBuilders(List<String> endpoints) {
        ClientTls context = tls.isNone() ? null : new ClientTls(tls);
        Login login = credentials == null ? null : new Login(credentials);
        return Endpoint.parseAll(endpoints).stream()
                .<ManagedChannelBuilder<?>>map(endpoint -> {
                    NettyChannelBuilder builder = (NettyChannelBuilder) endpoint.channelBuilder();
                    if (context != null) {
                        builder.useTransportSecurity().sslContext(context);
                    }
                    return login == null ? builder : builder.intercept(login.forOneMember());
                })
                .toList();
    }

    /**
     * Returns an {@code SSLContext} with the same keys and trusted CAs, for other connections to the members, such as
     * requests for {@code /metrics}. The files are read once, during this call.
     *
     * @return the context, or empty if there is no TLS setting
     * @throws IllegalArgumentException if a certificate or key file cannot be used; the message names the file
     */
    public Optional<SSLContext> sslContext() {
        return tls.isNone() ? Optional.empty() : Optional.of(ClientTls.jdkContext(tls));
    }

    /**
     * Returns whether an error text says that the auth token has expired or is missing.
     *
     * @param text the description of a gRPC status, or the cancel reason of a watch
     */
    public static boolean isTokenRefused(@Nullable String text) {
        return text != null
                && Stream.of(": invalid auth token", ": revision of auth store is old", ": user name is empty")
                        .anyMatch(text::endsWith);
    }
}
