package io.mandate.store.etcd;

import static java.util.Objects.requireNonNull;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * How a client knows the store, and the store knows the client. With a setting for TLS all endpoints use TLS, also
 * those without {@code https}. Without one, those with {@code https} use the authorities that this JVM trusts.
 * Immutable.
 *
 * <pre>{@code
 * EtcdSecurity security = EtcdSecurity.NONE
 *         .withAuthorities(Path.of("ca.pem"))
 *         .withCredentials(() -> new EtcdCredentials("billing", secrets.password()));
 * EtcdStore store = EtcdStore.connect(EtcdOptions.of(endpoints).withSecurity(security));
 * }</pre>
 */
public final class EtcdSecurity {
    /** No certificate and no user. */
    public static final EtcdSecurity NONE = new EtcdSecurity(ClientTls.Settings.NONE, null);

    private final ClientTls.Settings tls;
    private final @Nullable Supplier<EtcdCredentials> credentials;

    private EtcdSecurity(ClientTls.Settings tls, @Nullable Supplier<EtcdCredentials> credentials) {
        this.tls = tls;
        this.credentials = credentials;
    }

    /** Trusts only the authorities in a PEM file, which is read again for each new connection. */
    public EtcdSecurity withAuthorities(Path file) {
        return new EtcdSecurity(
                new ClientTls.Settings(requireNonNull(file), tls.certificateAndKey(), true, null), credentials);
    }

    /** Accepts every certificate of the store. Anybody in between can then read and change everything. */
    public EtcdSecurity withoutVerification() {
        return new EtcdSecurity(new ClientTls.Settings(null, tls.certificateAndKey(), false, null), credentials);
    }

    /**
     * Presents a certificate. The files are in PEM, may be the same, and are read again for each new connection.
     *
     * @param key in PKCS #8, PKCS #1 or SEC 1, without a password
     */
    public EtcdSecurity withCertificate(Path certificate, Path key) {
        return new EtcdSecurity(
                new ClientTls.Settings(tls.authorities(), List.of(certificate, key), tls.verifies(), null),
                credentials);
    }

    /** Uses the keys and the trust of a context. It replaces the other settings for TLS, and they replace it. */
    public EtcdSecurity withSslContext(SSLContext context) {
        return new EtcdSecurity(new ClientTls.Settings(null, List.of(), true, requireNonNull(context)), credentials);
    }

    /** Logs in as a user: see {@link #withCredentials(Supplier)}. */
    public EtcdSecurity withCredentials(String user, String password) {
        EtcdCredentials fixed = new EtcdCredentials(user, password);
        return withCredentials(() -> fixed);
    }

    /**
     * Logs in when the store has authentication enabled, again before the token ends, and at once if the store refuses
     * it.
     *
     * @param supplier is asked for each login, on a thread of its own; it may block
     */
    public EtcdSecurity withCredentials(Supplier<EtcdCredentials> supplier) {
        return new EtcdSecurity(tls, requireNonNull(supplier));
    }

    /**
     * Channels to the members of one store, in their order, which share one login. A call that fails because its
     * {@linkplain #isTokenRefused token is refused} has had no effect; its repetition gets a new token.
     *
     * @throws IllegalArgumentException if a file cannot be used; the message names it
     */
    public List<ManagedChannelBuilder<?>> channelBuilders(List<Endpoint> endpoints) {
        ClientTls context = tls.isNone() ? null : new ClientTls(tls);
        Login login = credentials == null ? null : new Login(credentials);
        return endpoints.stream()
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
     * The same keys and trust for other connections to the members, as to their {@code /metrics}. The files are read
     * now.
     *
     * @return empty without a setting for TLS
     * @throws IllegalArgumentException if a file cannot be used; the message names it
     */
    public Optional<SSLContext> sslContext() {
        return tls.isNone() ? Optional.empty() : Optional.of(ClientTls.jdkContext(tls));
    }

    /**
     * Whether the description of a status, or the reason of a canceled watch, says that a token has ended or is
     * missing.
     */
    public static boolean isTokenRefused(@Nullable String text) {
        return text != null
                && Stream.of(": invalid auth token", ": revision of auth store is old", ": user name is empty")
                        .anyMatch(text::endsWith);
    }
}
