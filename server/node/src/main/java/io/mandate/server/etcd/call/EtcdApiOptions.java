package io.mandate.server.etcd.call;

/**
 * The limits of a node's etcd API.
 *
 * @param quotaBytes the space quota: the size of the data above which writes are refused with NOSPACE. The node lowers
 *     the quota to what its heap can hold, and divides it equally among the groups
 * @param transactionOperationsMax the maximum number of operations in one transaction, at least 1
 * @apiNote For applications.
 */
public record EtcdApiOptions(long quotaBytes, int transactionOperationsMax) {
    /** The defaults, which are etcd's: a quota of 2 GiB, and 128 operations in a transaction. */
    public static final EtcdApiOptions DEFAULT = new EtcdApiOptions(2L << 30, 128);

    /**
     * The etcd version that a node reports to clients, which is the newest version whose API it serves. The Kubernetes
     * API server uses this version to decide whether it can rely on watch progress notifications.
     */
    public static final String REPORTED_VERSION = "3.7.1";

    /** The etcd version against which a node's responses are compared in tests. */
    public static final String ETCD_VERSION = "3.5.30";

    /**
     * Creates the limits.
     *
     * @throws IllegalArgumentException if {@code transactionOperationsMax} is less than 1
     */
    public EtcdApiOptions {
        if (transactionOperationsMax < 1) {
            throw new IllegalArgumentException(
                    "transaction operations limit " + transactionOperationsMax + " is below 1");
        }
    }
}
