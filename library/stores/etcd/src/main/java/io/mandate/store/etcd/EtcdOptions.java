package io.mandate.store.etcd;

import io.mandate.store.etcd.internal.Endpoint;
import java.time.Duration;
import java.util.List;

/**
 * The settings of an {@link EtcdStore}. Instances are immutable: start with {@link #of}, and derive copies with the
 * {@code with} methods.
 *
 * @param endpoints from 1 to {@value #ENDPOINTS_MAX} endpoints, which are tried in turn. Their forms are those of
 *     etcdctl: {@code host:port}, {@code http://host:port} and {@code https://host:port}, with an IPv6 address in
 *     brackets. A string may hold a comma-separated list. The accessor returns one URL for each endpoint
 * @param requestTimeout the timeout of one request, from 100 ms to 60 s. After a third of the timeout, the next
 *     endpoint is tried
 * @param group the Raft group to use in a Mandate cluster with several groups, from 0 to {@value #GROUP_MAX}; always 0
 *     for etcd
 * @param security the TLS settings and the user's credentials
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than
 *     {@code requestTimeout}; true unless you set a timeout
 * @apiNote For applications.
 */
public record EtcdOptions(
        List<String> endpoints, Duration requestTimeout, int group, EtcdSecurity security, boolean timeoutFollowsTtl) {
    /** The maximum number of endpoints. */
    public static final int ENDPOINTS_MAX = 32;

    /** The largest group number, since a cluster has at most 64 groups. */
    public static final int GROUP_MAX = 63;

    /** The default request timeout, 2 s, which leaves the cluster time to elect a new Raft leader. */
    public static final Duration REQUEST_TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    private static final Duration REQUEST_TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration REQUEST_TIMEOUT_MAX = Duration.ofSeconds(60);

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public EtcdOptions {
        endpoints =
                Endpoint.parseAll(endpoints).stream().map(Endpoint::toString).toList();
        if (requestTimeout.compareTo(REQUEST_TIMEOUT_MIN) < 0 || requestTimeout.compareTo(REQUEST_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a request timeout of " + requestTimeout + " is not between "
                    + REQUEST_TIMEOUT_MIN + " and " + REQUEST_TIMEOUT_MAX);
        }
        if (group < 0 || group > GROUP_MAX) {
            throw new IllegalArgumentException("group " + group + " is not between 0 and " + GROUP_MAX);
        }
    }

    /** Returns the default options for the endpoints: group 0, no certificates and no user. */
    public static EtcdOptions of(List<String> endpoints) {
        return new EtcdOptions(endpoints, REQUEST_TIMEOUT_DEFAULT, 0, EtcdSecurity.NONE, true);
    }

    /**
     * Parses an address such as {@code etcds://a:2379,b:2379?cacert=ca.pem&user=billing&password-file=secret}. The
     * values of the parameters are URL-encoded. The parameters are:
     *
     * <ul>
     *   <li>{@code cacert}: a PEM file with the trusted CAs;
     *   <li>{@code insecure-skip-tls-verify=true} instead of {@code cacert}, which
     *       {@linkplain EtcdSecurity#withoutVerification accepts every certificate};
     *   <li>{@code cert} and {@code key}: PEM files with the client's certificate and private key;
     *   <li>{@code user} and {@code password-file}: the user's name, and a file whose first line is read as the
     *       password at each login.
     * </ul>
     *
     * @throws IllegalArgumentException if an endpoint or a parameter is invalid
     */
    public static EtcdOptions ofAddress(String address) {
        return EtcdAddress.parse(address);
    }

    /** Returns a copy with the given TLS settings and credentials. */
    public EtcdOptions withSecurity(EtcdSecurity other) {
        return new EtcdOptions(endpoints, requestTimeout, group, other, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public EtcdOptions withRequestTimeout(Duration timeout) {
        return new EtcdOptions(endpoints, timeout, group, security, false);
    }

    /**
     * Returns a copy that uses another Raft group. {@link EtcdStore#connectFor} instead chooses the group from the name
     * of an election.
     */
    public EtcdOptions withGroup(int number) {
        return new EtcdOptions(endpoints, requestTimeout, number, security, timeoutFollowsTtl);
    }
}
