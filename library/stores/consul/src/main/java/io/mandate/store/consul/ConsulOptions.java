package io.mandate.store.consul;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * How to reach Consul, and where it keeps the records of elections.
 *
 * @param agent an agent or a server: {@code http://} or {@code https://}, host and port
 * @param root what the keys of the records begin with, without the slash after it: letters, digits, and {@code . _ - /}
 * @param timeout after which a request fails; 100 ms to 60 s
 * @param token the secret id of an ACL token; empty for none
 * @param datacenter whose servers keep the records; empty for that of the agent
 * @param namespace of Consul Enterprise; empty for that of the token
 * @param tls whom to trust, and which certificate to show; null for the settings of the JVM
 * @param partition the admin partition of Consul Enterprise; empty for that of the token
 * @param tokenFile has the secret id of an ACL token, and takes the place of {@code token}; null for none
 * @param timeoutFollowsTtl whether a request may take a third of the TTL if that is longer; true unless the timeout was
 *     chosen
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
    /** What the keys of the records begin with. */
    public static final String ROOT_DEFAULT = "mandate";

    /** Long enough for a cluster to answer on a busy day, and short enough to ask again within a lease. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /** Characters that need no escape in a URL, in JSON and in the rules of a policy. */
    private static final Pattern ROOT = Pattern.compile("[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*");

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]*");
    private static final Pattern TOKEN = Pattern.compile("[!-~]*");

    /** Checks the bounds. */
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
                    "the token has blanks or other characters that no secret id has: remove them");
        }
        requireName("datacenter", datacenter);
        requireName("namespace", namespace);
        requireName("partition", partition);
    }

    /** With a fixed timeout. */
    public ConsulOptions(
            URI agent,
            String root,
            Duration timeout,
            String token,
            String datacenter,
            String namespace,
            @Nullable SSLContext tls,
            String partition,
            @Nullable Path tokenFile) {
        this(agent, root, timeout, token, datacenter, namespace, tls, partition, tokenFile, false);
    }

    /** In the partition of the token, and without a file. */
    public ConsulOptions(
            URI agent,
            String root,
            Duration timeout,
            String token,
            String datacenter,
            String namespace,
            @Nullable SSLContext tls) {
        this(agent, root, timeout, token, datacenter, namespace, tls, "", null);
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

    /** With the defaults: below {@value #ROOT_DEFAULT}, in one second, without a token. */
    public static ConsulOptions of(URI agent) {
        return new ConsulOptions(agent, ROOT_DEFAULT, TIMEOUT_DEFAULT, "", "", "", null, "", null, true);
    }

    /** With other keys. Elections with different roots have nothing to do with each other. */
    public ConsulOptions withRoot(String prefix) {
        return new ConsulOptions(
                agent, prefix, timeout, token, datacenter, namespace, tls, partition, tokenFile, timeoutFollowsTtl);
    }

    /** With a fixed timeout of requests, whatever the TTL is. */
    public ConsulOptions withTimeout(Duration limit) {
        return new ConsulOptions(agent, root, limit, token, datacenter, namespace, tls, partition, tokenFile, false);
    }

    /** With an ACL token. Its policy must let it write the keys below the root. */
    public ConsulOptions withToken(String secretId) {
        return new ConsulOptions(
                agent, root, timeout, secretId, datacenter, namespace, tls, partition, null, timeoutFollowsTtl);
    }

    /** With the ACL token in a file, which is read for each request. It replaces {@link #withToken}, and vice versa. */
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

    /** In another datacenter than the agent's. All candidates of an election must name the same one. */
    public ConsulOptions withDatacenter(String name) {
        return new ConsulOptions(
                agent, root, timeout, token, name, namespace, tls, partition, tokenFile, timeoutFollowsTtl);
    }

    /**
     * In a namespace of Consul Enterprise. Other editions ignore it. If the namespace has not been used, and that of
     * the token has records below the root, those are used and a warning is logged: fencing tokens must not begin anew.
     */
    public ConsulOptions withNamespace(String name) {
        return new ConsulOptions(
                agent, root, timeout, token, datacenter, name, tls, partition, tokenFile, timeoutFollowsTtl);
    }

    /** In an admin partition of Consul Enterprise, under the same rules as {@link #withNamespace}. */
    public ConsulOptions withPartition(String name) {
        return new ConsulOptions(
                agent, root, timeout, token, datacenter, namespace, tls, name, tokenFile, timeoutFollowsTtl);
    }

    /** With certificates of its own, for an agent at {@code https://}. */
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

    /** Without the token. */
    @Override
    public String toString() {
        return "ConsulOptions[agent=" + agent + ", root=" + root + ", timeout=" + timeout + ", datacenter=" + datacenter
                + ", namespace=" + namespace + ", partition=" + partition + "]";
    }
}
