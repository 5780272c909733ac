package io.mandate.store.consul;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link ConsulStore}: how to reach Consul, and where to keep the records. Instances are immutable:
 * start with {@link #of}, and derive copies with the {@code with} methods.
 *
 * @param agent the URL of a Consul agent or server, with {@code http://} or {@code https://}, host and port
 * @param root the prefix of the records' keys, without a trailing slash; it may contain letters, digits, dots,
 *     underscores, hyphens and single slashes
 * @param timeout the timeout of one request, from 100 ms to 60 s
 * @param token the secret id of an ACL token, or an empty string for no token
 * @param datacenter the datacenter whose servers keep the records, or an empty string for the agent's datacenter
 * @param namespace the Consul Enterprise namespace, or an empty string for the token's namespace
 * @param tls the trusted CAs and the client certificate, or null for the JVM's defaults
 * @param partition the Consul Enterprise admin partition, or an empty string for the token's partition
 * @param tokenFile a file with the secret id of an ACL token, which is used instead of {@code token}; or null
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record ConsulOptions(
        URI agent,
        String root,
        Duration timeout,
        String token,
        String datacenter,
        String namespace,
        @Nullable SSLContext tls,
        String partition,
        @Nullable Path tokenFile,
        boolean timeoutFollowsTtl) {
    /** The default prefix of the records' keys. */
    public static final String ROOT_DEFAULT = "mandate";

    /** The default request timeout, 1 s, which suffices for a busy cluster and leaves time to retry within a TTL. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /** The form of a root, which allows only characters that need no escaping in a URL, JSON or an ACL policy. */
    private static final Pattern ROOT = Pattern.compile("[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*");

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]*");
    private static final Pattern TOKEN = Pattern.compile("[!-~]*");

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public ConsulOptions {
        requireAgent(agent);
        if (!ROOT.matcher(root).matches()) {
            throw new IllegalArgumentException("the root '" + root + "' is not made of letters, digits and . _ - with"
                    + " single slashes between them: choose one such as " + ROOT_DEFAULT);
        }
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for requests to Consul is not between "
                    + TIMEOUT_MIN + " and " + TIMEOUT_MAX + ": choose another one");
        }
        if (!isToken(token)) {
            throw new IllegalArgumentException(
                    "the token has spaces or other characters that no secret id has: remove them");
        }
        requireName("datacenter", datacenter);
        requireName("namespace", namespace);
        requireName("partition", partition);
    }

    static boolean isToken(String text) {
        return TOKEN.matcher(text).matches();
    }

    private static void requireAgent(URI agent) {
        String scheme = String.valueOf(agent.getScheme());
        String path = String.valueOf(agent.getRawPath());
        if (!(scheme.equals("http") || scheme.equals("https"))
                || agent.getHost() == null
                || !(path.isEmpty() || path.equals("/"))
                || agent.getRawQuery() != null) {
            throw new IllegalArgumentException("the agent '" + agent
                    + "' is not in the form http://localhost:8500: give scheme, host and port, and nothing else");
        }
    }

    private static void requireName(String what, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("the " + what + " '" + name
                    + "' is not made of letters, digits, _ and -: give the name that Consul lists");
        }
    }

    /** Returns the default options for an agent, with the root {@value #ROOT_DEFAULT} and no ACL token. */
    public static ConsulOptions of(URI agent) {
        return new ConsulOptions(agent, ROOT_DEFAULT, TIMEOUT_DEFAULT, "", "", "", null, "", null, true);
    }

    /** Returns a copy with another prefix for the keys. Elections under different roots are independent. */
    public ConsulOptions withRoot(String prefix) {
        return new ConsulOptions(
                agent, prefix, timeout, token, datacenter, namespace, tls, partition, tokenFile, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public ConsulOptions withTimeout(Duration limit) {
        return new ConsulOptions(agent, root, limit, token, datacenter, namespace, tls, partition, tokenFile, false);
    }

    /**
     * Returns a copy with an ACL token, which replaces any token file. The token's policy must allow writing the keys
     * under the root.
     */
    public ConsulOptions withToken(String secretId) {
        return new ConsulOptions(
                agent, root, timeout, secretId, datacenter, namespace, tls, partition, null, timeoutFollowsTtl);
    }

    /**
     * Returns a copy that reads the ACL token from a file before each request, so that the token can be rotated. The
     * file replaces any token that was set with {@link #withToken}.
     */
    public ConsulOptions withTokenFile(Path file) {
        return new ConsulOptions(
                agent,
                root,
                timeout,
                "",
                datacenter,
                namespace,
                tls,
                partition,
                Objects.requireNonNull(file),
                timeoutFollowsTtl);
    }

    /**
     * Returns a copy that uses the given datacenter instead of the agent's. All candidates of an election must use the
     * same datacenter.
     */
    public ConsulOptions withDatacenter(String name) {
        return new ConsulOptions(
                agent, root, timeout, token, name, namespace, tls, partition, tokenFile, timeoutFollowsTtl);
    }

    /**
     * Returns a copy that uses a namespace of Consul Enterprise. Other editions of Consul ignore the namespace.
     *
     * <p>If this namespace has not been used yet, but the token's namespace already has records under the root, the
     * store keeps using those records and logs a warning, because fencing tokens must not start over.
     */
    public ConsulOptions withNamespace(String name) {
        return new ConsulOptions(
                agent, root, timeout, token, datacenter, name, tls, partition, tokenFile, timeoutFollowsTtl);
    }

    /** Returns a copy that uses an admin partition of Consul Enterprise. The rules of {@link #withNamespace} apply. */
    public ConsulOptions withPartition(String name) {
        return new ConsulOptions(
                agent, root, timeout, token, datacenter, namespace, tls, name, tokenFile, timeoutFollowsTtl);
    }

    /** Returns a copy that uses the given trusted CAs and client certificate for an {@code https://} agent. */
    public ConsulOptions withTls(SSLContext certificates) {
        return new ConsulOptions(
                agent,
                root,
                timeout,
                token,
                datacenter,
                namespace,
                certificates,
                partition,
                tokenFile,
                timeoutFollowsTtl);
    }

    /** Returns a description of these options that contains no secrets. */
    @Override
    public String toString() {
        return "ConsulOptions[agent=" + agent + ", root=" + root + ", timeout=" + timeout + ", datacenter=" + datacenter
                + ", namespace=" + namespace + ", partition=" + partition + "]";
    }
}
