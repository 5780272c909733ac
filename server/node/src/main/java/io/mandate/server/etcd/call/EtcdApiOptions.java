package io.mandate.server.etcd.call;

/**
 * Limits of the etcd API.
 *
 * @param quotaBytes the size of the data beyond which writes are refused (NOSPACE); each group has an equal share of it
 * @param transactionOperationsMax the most operations in one transaction
 */
public record EtcdApiOptions(long quotaBytes, int transactionOperationsMax) {
    /** etcd's defaults. */
    public static final EtcdApiOptions DEFAULT = new EtcdApiOptions(2L << 30, 128);

    /**
     * The version of etcd that is reported to clients: the newest whose API is served. An apiserver decides by it
     * whether it can rely on watch progress.
     */
    public static final String REPORTED_VERSION = "3.7.1";

    /** The version of etcd with whose answers those of a node are compared. */
    public static final String ETCD_VERSION = "3.5.30";

    public EtcdApiOptions {
        if (transactionOperationsMax < 1) {
            throw new IllegalArgumentException(
                    "transaction operations limit " + transactionOperationsMax + " is below 1");
        }
    }
}
