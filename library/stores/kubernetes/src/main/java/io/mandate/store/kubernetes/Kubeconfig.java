package io.mandate.store.kubernetes;

import io.mandate.store.support.BearerToken;
import io.mandate.store.support.Json;
import io.mandate.store.support.RenewedCredential.Issued;
import io.mandate.text.TextFile;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Interprets one context of a kubeconfig as kubectl does, and produces the credentials for its requests. A setting that
 * affects server verification or the client's identity is either honoured or rejected. With a plain HTTP server,
 * credentials and TLS settings are ignored, as kubectl ignores them. Confined to one thread at a time.
 */
final class Kubeconfig {
    /** The workaround that error messages suggest for any unsupported setting. */
    static final String DETOUR = "run kubectl proxy, and use its address";

    /** A plugin that does not say when its credential ends is run again after this time. */
    private static final Duration PLUGIN_KEPT_MAX = Duration.ofMinutes(10);

    private static final int TOKEN_BYTES_MAX = 1 << 20;
    private static final int HTTP_PORT = 80;

    private final Json view;
    private final KubeconfigEntry cluster;
    private final KubeconfigEntry user;
    private final @Nullable InetSocketAddress proxy;
    private final List<Map.Entry<String, String>> impersonation;
    private final @Nullable Plugin plugin;

    /**
     * @param view the output of {@link Kubectl#view}, with one cluster, one user and one context
     * @throws IllegalStateException if a setting is not supported
     */
    Kubeconfig(Kubectl kubectl, Json view) {
        this.view = view;
        this.cluster = new KubeconfigEntry(kubectl, view, "cluster");
        this.user = new KubeconfigEntry(kubectl, view, "user");
        if (server().isEmpty()) {
            throw new IllegalStateException("the context '" + context()
                    + "' of the kubeconfig has no cluster with a server: see 'kubectl config view --minify'");
        }
        this.proxy = cluster.has("proxy-url") ? proxy(cluster.settings().text("proxy-url")) : null;
        this.impersonation = Impersonation.headers(user.settings());
        if (isSecure()) {
            requireSupported();
        }
        boolean known = user.has("token") || user.has("tokenFile") || user.hasPem("client-certificate");
        this.plugin = isSecure() && user.has("exec") && !known
                ? new Plugin(user.settings().get("exec"), cluster.settings(), user::file)
                : null;
    }

    private void requireSupported() {
        refuse(cluster, "insecure-skip-tls-verify", "give certificate-authority and tls-server-name in its place");
        refuse(user, "auth-provider", "use a credential plugin (exec), such as kubelogin for OIDC");
        for (String setting : List.of("username", "password")) {
            refuse(user, setting, "use a token, because API servers take no passwords");
        }
        if (!serverName().isEmpty()) {
            try {
                NamedEngine.indication(serverName());
            } catch (IllegalArgumentException malformed) {
                throw new IllegalStateException(
                        "the kubeconfig's tls-server-name '" + serverName() + "' is not made of letters, digits,"
                                + " hyphens and dots: choose another name of the server's certificate",
                        malformed);
            }
        }
    }

    private static void refuse(KubeconfigEntry entry, String setting, String remedy) {
        if (entry.has(setting)) {
            throw new IllegalStateException("the kubeconfig has the setting " + setting
                    + ", which is not supported here: " + remedy + "; or " + DETOUR);
        }
    }

    /** Parses a proxy's URL. Error messages do not quote it, because it may contain a password. */
    private static InetSocketAddress proxy(String address) {
        String fault;
        try {
            URI uri = new URI(address);
            if (!"http".equalsIgnoreCase(uri.getScheme()) || uri.getHost() == null) {
                fault = "is not http://host:port, and Java's client cannot use SOCKS, or TLS to a proxy";
            } else if (uri.getRawUserInfo() != null) {
                fault = "has a password, which Java's client does not send to a proxy";
            } else {
                return InetSocketAddress.createUnresolved(uri.getHost(), uri.getPort() < 0 ? HTTP_PORT : uri.getPort());
            }
        } catch (URISyntaxException | IllegalArgumentException malformed) {
            fault = "is not http://host:port";
        }
        throw new IllegalStateException("the kubeconfig's proxy-url " + fault + ": " + DETOUR);
    }

    String context() {
        return view.text("contexts", "0", "name");
    }

    /** Returns the context's namespace, or an empty string if it has none. */
    String namespace() {
        return view.text("contexts", "0", "context", "namespace");
    }

    String server() {
        String server = cluster.settings().text("server");
        int scheme = Math.max(0, server.indexOf("://"));
        return server.substring(0, scheme).toLowerCase(Locale.ROOT) + server.substring(scheme);
    }

    private String serverName() {
        return cluster.settings().text("tls-server-name");
    }

    private boolean isSecure() {
        return server().startsWith("https:");
    }

    boolean runsPlugin() {
        return plugin != null;
    }

    /**
     * Reads the files that the context names, and runs its plugin.
     *
     * @throws IllegalArgumentException if a file, a certificate or a key cannot be used
     * @throws IllegalStateException if the plugin fails
     */
    Issued<Access> issue(TlsContexts contexts) {
        if (!isSecure()) {
            // kubectl sends no credentials in plain HTTP.
            return Issued.of(new Access("", impersonation, Certificates.ofJvm(), proxy));
        }
        String ca = ca();
        UserSecrets secrets = plugin == null ? written() : plugin.run(ca);
        Access access = new Access(
                BearerToken.checked(secrets.token()),
                impersonation,
                contexts.of(ca, secrets.certificate(), secrets.key(), serverName()),
                proxy);
        return plugin == null ? Issued.of(access) : new Issued<>(access, secrets.end(), PLUGIN_KEPT_MAX);
    }

    /** Returns the cluster's CA certificates in PEM, or an empty string if the JVM's CAs are to be trusted. */
    String ca() {
        return cluster.pem("certificate-authority");
    }

    private UserSecrets written() {
        String certificate = user.pem("client-certificate");
        return new UserSecrets(token(), certificate, certificate.isEmpty() ? "" : user.pem("client-key"), Instant.MAX);
    }

    /**
     * Returns the token from {@code tokenFile}. As for kubectl, the inline token stands in if that file is unset,
     * cannot be opened or is empty, but not if it is in another encoding.
     */
    private String token() {
        String written = user.settings().text("token");
        if (!user.has("tokenFile")) {
            return written;
        }
        Path file = user.file(user.settings().text("tokenFile"));
        byte[] bytes;
        try {
            bytes = TextFile.bytes(file, TOKEN_BYTES_MAX);
        } catch (IllegalArgumentException unreadable) {
            if (written.isEmpty()) {
                throw new IllegalArgumentException("the tokenFile " + unreadable.getMessage(), unreadable);
            }
            return written;
        }
        String token = TextFile.decode("the tokenFile " + file, bytes);
        if (token.isBlank() && written.isEmpty()) {
            throw new IllegalArgumentException("the tokenFile " + file + " is empty");
        }
        return token.isBlank() ? written : token;
    }
}
