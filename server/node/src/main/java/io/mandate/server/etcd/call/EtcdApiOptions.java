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
     * The version of etcd that is reported to clients. Its API is the one served, and an apiserver relies on its watch
     * progress (3.4.31 or newer, and not 3.5.0 to 3.5.12).
     */
    public static final String ETCD_VERSION = "3.5.30";

    public EtcdApiOptions {
        if (transactionOperationsMax < 1) {
            throw new IllegalArgumentException(
                    "transaction operations limit " + transactionOperationsMax + " is below 1");
        }
    }
}
