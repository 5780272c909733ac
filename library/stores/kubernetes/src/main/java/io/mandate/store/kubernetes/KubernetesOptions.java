package io.mandate.store.kubernetes;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * How to reach an API server, and which objects to use.
 *
 * @param server the address, such as {@code https://10.0.0.1:6443}; a path is kept, as clusters behind Rancher need it
 * @param namespace of the Lease objects; it must exist
 * @param prefix of their names, so that several applications can share a namespace: 1 to {@value #PREFIX_CHARS_MAX}
 *     lower-case letters, digits and hyphens. Elections with another prefix are other elections
 * @param token gives the bearer token; empty for none. Called every minute, and when the server has refused the last
 *     one. It may block, on a thread of the store
 * @param tls whom to trust, and the client's certificate if it has one
 * @param timeout after which a request fails; 100 ms to 60 s. If the server asks to wait (429), up to 3 s are added,
 *     but not for a lease
 * @param timeoutFollowsTtl whether a request may take a third of the TTL if that is longer; true unless the timeout was
 *     chosen
 */
public record KubernetesOptions(
        URI server,
        String namespace,
        String prefix,
        Supplier<String> token,
        SSLContext tls,
        Duration timeout,
        boolean timeoutFollowsTtl) {
    public static final String PREFIX_DEFAULT = "mandate";

    public static final int PREFIX_CHARS_MAX = 63;

    /** An answer takes some milliseconds. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /** A label's value and a part of a name (RFC 1123). */
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    /** Checks the bounds. */
    public KubernetesOptions {
        boolean web = "https".equals(server.getScheme()) || "http".equals(server.getScheme());
        if (!web || server.getHost() == null || server.getRawQuery() != null) {
            throw noAddress(server.toString());
        }
        requireLabel("namespace", namespace);
        requireLabel("prefix", prefix);
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a timeout of " + timeout + " is not between " + TIMEOUT_MIN + " and " + TIMEOUT_MAX);
        }
    }

    /** With a fixed timeout. */
    public KubernetesOptions(
            URI server, String namespace, String prefix, Supplier<String> token, SSLContext tls, Duration timeout) {
        this(server, namespace, prefix, token, tls, timeout, false);
    }

    private static IllegalArgumentException noAddress(String server) {
        return new IllegalArgumentException("'" + server
                + "' is not the address of an API server: give one such as https://10.0.0.1:6443, with a scheme,"
                + " no query, and no underscore in the host");
    }

    private static void requireLabel(String what, String value) {
        if (!LABEL.matcher(value).matches()) {
            throw new IllegalArgumentException("the " + what + " '" + value
                    + "' is not 1 to 63 lower-case letters, digits and hyphens, with no hyphen at an end");
        }
    }

    /**
     * What a pod knows of its cluster: the address, its service account's token, and its own namespace. Reads files
     * that are in every pod, unless {@code automountServiceAccountToken} is false. The token and the authority are read
     * again while a store runs.
     *
     * @throws IllegalStateException if this process does not run in a pod, or has no service account
     */
    public static KubernetesOptions inCluster() {
        return Pod.CURRENT.options();
    }

    /**
     * The cluster, the user and the namespace that {@code kubectl} uses at present: for a program on a developer's
     * machine. Waits for {@code kubectl}, which must be on the {@code PATH}, and for a credential plugin, 30 s for each
     * at most. Credentials are read again while a store runs.
     *
     * <p>{@link #withToken} replaces only the token, and {@link #withTls} and {@link #withAuthority} only the
     * certificates and {@code tls-server-name}. The proxy and the impersonation hold until both are replaced.
     *
     * @throws IllegalStateException if {@code kubectl} fails, or has settings that are not supported here
     */
    public static KubernetesOptions kubeconfig() {
        return kubeconfig("");
    }

    /** As {@link #kubeconfig()}, with another context than the present one. */
    public static KubernetesOptions kubeconfig(String context) {
        return KubeconfigSource.options(Kubectl.CURRENT, context, Pod.CURRENT);
    }

    /**
     * An API server that needs no token and has a certificate which this JVM trusts, such as {@code kubectl proxy} at
     * {@code http://127.0.0.1:8001}.
     */
    public static KubernetesOptions of(String server, String namespace) {
        try {
            return new KubernetesOptions(
                    new URI(server), namespace, PREFIX_DEFAULT, () -> "", Certificates.ofJvm(), TIMEOUT_DEFAULT, true);
        } catch (URISyntaxException noUri) {
            throw noAddress(server);
        }
    }

    public KubernetesOptions withNamespace(String name) {
        return new KubernetesOptions(server, name, prefix, token, tls, timeout, timeoutFollowsTtl);
    }

    public KubernetesOptions withPrefix(String beginning) {
        return new KubernetesOptions(server, namespace, beginning, token, tls, timeout, timeoutFollowsTtl);
    }

    /** With a source of bearer tokens, because most tokens expire. */
    public KubernetesOptions withToken(Supplier<String> source) {
        return new KubernetesOptions(server, namespace, prefix, source, tls, timeout, timeoutFollowsTtl);
    }

    /** With a source of trust that is not a certificate in a text. */
    public KubernetesOptions withTls(SSLContext context) {
        return new KubernetesOptions(server, namespace, prefix, token, context, timeout, timeoutFollowsTtl);
    }

    /**
     * With the certificate of the cluster's authority.
     *
     * @param authority one or several certificates in PEM, as in {@code ca.crt}
     * @throws IllegalArgumentException if they cannot be read
     */
    public KubernetesOptions withAuthority(String authority) {
        return withTls(Certificates.trusting(authority));
    }

    /**
     * As {@link #withAuthority(String)}, for a client that proves who it is by a certificate.
     *
     * @param certificate the client's, in PEM, with those between it and the authority
     * @param key its private key in PEM: PKCS #8, PKCS #1 or SEC 1, without a password
     */
    public KubernetesOptions withAuthority(String authority, String certificate, String key) {
        return withTls(Certificates.trusting(authority, certificate, key));
    }

    /** With a fixed timeout of requests, whatever the TTL is. */
    public KubernetesOptions withTimeout(Duration limit) {
        return new KubernetesOptions(server, namespace, prefix, token, tls, limit, false);
    }
}
