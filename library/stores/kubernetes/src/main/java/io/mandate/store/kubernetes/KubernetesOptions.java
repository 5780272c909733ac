package io.mandate.store.kubernetes;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * The settings of a {@link KubernetesStore}: how to reach the API server, and which Lease objects to use. Instances are
 * immutable: start with {@link #inCluster}, {@link #kubeconfig()} or {@link #of}, and derive copies with the
 * {@code with} methods.
 *
 * @param server the URL of the API server, such as {@code https://10.0.0.1:6443}. It may have a path, as clusters
 *     behind Rancher require
 * @param namespace the namespace of the Lease objects, which must exist
 * @param prefix the prefix of the objects' names, of 1 to {@value #PREFIX_CHARS_MAX} lower-case letters, digits and
 *     hyphens. Elections under different prefixes are independent, so several applications can share a namespace
 * @param token supplies the bearer token, or an empty string for no token. The store calls it on one of its own
 *     threads, every minute and whenever the server has refused the last token. It may block
 * @param tls the trusted CAs, and the client certificate if there is one
 * @param timeout the timeout of one request, from 100 ms to 60 s. If the server answers 429 (Too Many Requests), up to
 *     3 s are added, except for requests that concern a process's lease
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record KubernetesOptions(
        URI server,
        String namespace,
        String prefix,
        Supplier<String> token,
        SSLContext tls,
        Duration timeout,
        boolean timeoutFollowsTtl) {
    /** The default prefix of the Lease objects' names. */
    public static final String PREFIX_DEFAULT = "mandate";

    /** The maximum length of the prefix, in characters. */
    public static final int PREFIX_CHARS_MAX = 63;

    /** The default request timeout, 1 s. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /** Matches a DNS label (RFC 1123), which is valid both as a label's value and as a part of an object's name. */
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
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
     * Returns the options for the cluster in which this pod runs, with the pod's service account and namespace. They
     * come from files that Kubernetes mounts in every pod unless {@code automountServiceAccountToken} is false. A
     * running store reads the token and the CA certificate again, so both can be rotated.
     *
     * @throws IllegalStateException if this process does not run in a pod, or has no service account
     */
    public static KubernetesOptions inCluster() {
        return Pod.CURRENT.options();
    }

    /**
     * Returns the options for the cluster, user and namespace of {@code kubectl}'s current context, for a program on a
     * developer's machine. This method runs {@code kubectl}, which must be on the {@code PATH}, and any credential
     * plugin, and waits up to 30 s for each. A running store reads the credentials again.
     *
     * <p>{@link #withToken} replaces only the token. {@link #withTls} and {@link #withAuthority} replace only the
     * certificates and {@code tls-server-name}. The context's proxy and impersonation settings apply until both the
     * token and the certificates have been replaced.
     *
     * @throws IllegalStateException if {@code kubectl} fails, or the context has settings that the store does not
     *     support
     */
    public static KubernetesOptions kubeconfig() {
        return kubeconfig("");
    }

    /** Returns the options like {@link #kubeconfig()}, for the named context instead of the current context. */
    public static KubernetesOptions kubeconfig(String context) {
        return KubeconfigSource.options(Kubectl.CURRENT, context, Pod.CURRENT);
    }

    /**
     * Returns the options for an API server that needs no token, such as {@code kubectl proxy} at
     * {@code http://127.0.0.1:8001}. With HTTPS, the JVM must trust the server's certificate.
     */
    public static KubernetesOptions of(String server, String namespace) {
        try {
            return new KubernetesOptions(
                    new URI(server), namespace, PREFIX_DEFAULT, () -> "", Certificates.ofJvm(), TIMEOUT_DEFAULT, true);
        } catch (URISyntaxException noUri) {
            throw noAddress(server);
        }
    }

    /** Returns a copy that uses another namespace, which must exist. */
    public KubernetesOptions withNamespace(String name) {
        return new KubernetesOptions(server, name, prefix, token, tls, timeout, timeoutFollowsTtl);
    }

    /**
     * Returns a copy with another prefix for the Lease objects' names. Elections under different prefixes are
     * independent.
     */
    public KubernetesOptions withPrefix(String beginning) {
        return new KubernetesOptions(server, namespace, beginning, token, tls, timeout, timeoutFollowsTtl);
    }

    /**
     * Returns a copy that gets bearer tokens from a supplier. The store calls the supplier every minute and whenever
     * the server has refused the last token.
     */
    public KubernetesOptions withToken(Supplier<String> source) {
        return new KubernetesOptions(server, namespace, prefix, source, tls, timeout, timeoutFollowsTtl);
    }

    /** Returns a copy that uses the trusted CAs and the client certificate of an {@code SSLContext}. */
    public KubernetesOptions withTls(SSLContext context) {
        return new KubernetesOptions(server, namespace, prefix, token, context, timeout, timeoutFollowsTtl);
    }

    /**
     * Returns a copy that trusts the cluster's CA.
     *
     * @param authority the PEM text of one or more CA certificates, such as the content of {@code ca.crt}
     * @throws IllegalArgumentException if the certificates cannot be parsed
     */
    public KubernetesOptions withAuthority(String authority) {
        return withTls(Certificates.trusting(authority));
    }

    /**
     * Returns a copy that trusts the cluster's CA like {@link #withAuthority(String)}, and authenticates with a client
     * certificate.
     *
     * @param certificate the PEM text of the client certificate, followed by any intermediate certificates
     * @param key the PEM text of the unencrypted private key, in PKCS #8, PKCS #1 or SEC 1
     */
    public KubernetesOptions withAuthority(String authority, String certificate, String key) {
        return withTls(Certificates.trusting(authority, certificate, key));
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public KubernetesOptions withTimeout(Duration limit) {
        return new KubernetesOptions(server, namespace, prefix, token, tls, limit, false);
    }

    /** Returns options whose token and certificates follow a login as they are rotated. */
    KubernetesOptions withLogin(Login login) {
        return withToken(login).withTls(ClusterTls.of(login));
    }
}
