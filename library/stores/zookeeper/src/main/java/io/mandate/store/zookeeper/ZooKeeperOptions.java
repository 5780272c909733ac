package io.mandate.store.zookeeper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.common.ZKConfig;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link ZooKeeperStore}: how to reach the ensemble, and where to keep the records. Instances are
 * immutable: start with {@link #of}, and derive copies with the {@code with} methods.
 *
 * @param servers the ZooKeeper connect string, such as {@code "zk1:2181,zk2:2181,zk3:2181"}, optionally with the
 *     application's chroot path, as in {@code "zk1:2181,zk2:2181,zk3:2181/app"}
 * @param root the path of the records, relative to the chroot path. Missing paths are created
 * @param timeout the timeout of one request, from 100 ms to 60 s
 * @param digest {@code user:password} for ZooKeeper's "digest" authentication, or an empty string for none
 * @param creatorOnly whether only clients that are authenticated as a record's creator may read and write the record.
 *     If false, every client may
 * @param clientProperties properties of the ZooKeeper client, such as TLS settings, which take precedence over system
 *     properties
 * @param digestFile a file that is used instead of {@code digest}, or null; see {@link #withDigestFile}
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record ZooKeeperOptions(
        String servers,
        String root,
        Duration timeout,
        String digest,
        boolean creatorOnly,
        Map<String, String> clientProperties,
        @Nullable Path digestFile,
        boolean timeoutFollowsTtl) {
    /** The default path of the records. */
    public static final String ROOT_DEFAULT = "/mandate";

    /**
     * The default request timeout, 1 s, which suffices for a busy ensemble and leaves time to try another server within
     * a TTL.
     */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private static final int PACKET_BYTES_BESIDE_RECORD = 1_000;

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public ZooKeeperOptions {
        requireServers(servers);
        requirePath(root);
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for requests to ZooKeeper is not between "
                    + TIMEOUT_MIN + " and " + TIMEOUT_MAX + ": choose another one");
        }
        if (!digest.isEmpty() && !isDigest(digest)) {
            throw new IllegalArgumentException("the digest has no user before a colon: give it as user:password");
        }
        clientProperties = Map.copyOf(clientProperties);
    }

    static boolean isDigest(String text) {
        return text.indexOf(':') > 0;
    }

    private static void requireServers(String servers) {
        IllegalArgumentException invalid = null;
        try {
            ConnectStringParser parser = new ConnectStringParser(servers);
            if (!parser.getServerAddresses().isEmpty()
                    && parser.getServerAddresses().stream()
                            .noneMatch(server -> server.getHostString().isBlank()
                                    || server.getHostString().contains(" "))) {
                return;
            }
        } catch (IllegalArgumentException unreadable) {
            invalid = unreadable;
        }
        throw new IllegalArgumentException(
                "the servers '" + servers + "' are not in the form host:2181,host:2181/path"
                        + (invalid == null ? "" : " (" + invalid.getMessage() + ")"),
                invalid);
    }

    private static void requirePath(String root) {
        try {
            PathUtils.validatePath(root);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "the root '" + root + "' is no path in ZooKeeper (" + invalid.getMessage()
                            + "): choose one such as " + ROOT_DEFAULT,
                    invalid);
        }
    }

    /**
     * Returns the default options for a connect string: the root {@value #ROOT_DEFAULT}, no authentication, and records
     * that every client may read and write.
     */
    public static ZooKeeperOptions of(String servers) {
        return new ZooKeeperOptions(servers, ROOT_DEFAULT, TIMEOUT_DEFAULT, "", false, Map.of(), null, true);
    }

    /** Returns a copy that keeps the records under another path. Elections under different roots are independent. */
    public ZooKeeperOptions withRoot(String path) {
        return new ZooKeeperOptions(
                servers, path, timeout, digest, creatorOnly, clientProperties, digestFile, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public ZooKeeperOptions withTimeout(Duration limit) {
        return new ZooKeeperOptions(servers, root, limit, digest, creatorOnly, clientProperties, digestFile, false);
    }

    /**
     * Returns a copy that authenticates with a user and a password, and creates records that only this user may read
     * and write. Existing records keep their ACLs. The store logs the records that other clients can change, with the
     * commands that restrict them.
     *
     * @param userAndPassword the credentials in the form {@code user:password}
     */
    public ZooKeeperOptions withDigest(String userAndPassword) {
        return new ZooKeeperOptions(
                servers, root, timeout, userAndPassword, true, clientProperties, null, timeoutFollowsTtl);
    }

    /**
     * Returns a copy that authenticates like {@link #withDigest} with every line of a file, instead of with a fixed
     * digest. The file is read every second, so passwords can be rotated. ZooKeeper treats each password as a separate
     * identity, so the file needs both the old and the new password while you change the records' ACLs.
     *
     * @param file a file with 1 to 8 lines of the form {@code user:password}
     */
    public ZooKeeperOptions withDigestFile(Path file) {
        return new ZooKeeperOptions(
                servers, root, timeout, "", true, clientProperties, Objects.requireNonNull(file), timeoutFollowsTtl);
    }

    /**
     * Returns a copy that creates records which only their creator may read and write. Use it for clients that
     * authenticate with SASL or with a certificate.
     */
    public ZooKeeperOptions withCreatorOnly() {
        return new ZooKeeperOptions(
                servers, root, timeout, digest, true, clientProperties, digestFile, timeoutFollowsTtl);
    }

    /**
     * Returns a copy with one more property of the ZooKeeper client, such as
     * {@code "zookeeper.ssl.trustStore.location"}.
     */
    public ZooKeeperOptions withClientProperty(String name, String value) {
        Map<String, String> properties = new HashMap<>(clientProperties);
        properties.put(name, value);
        return new ZooKeeperOptions(
                servers, root, timeout, digest, creatorOnly, properties, digestFile, timeoutFollowsTtl);
    }

    /** Returns the connect string without its chroot path. */
    String addresses() {
        int path = servers.indexOf('/');
        return path < 0 ? servers : servers.substring(0, path);
    }

    /** Returns the absolute path of the records, including the chroot path, or an empty string if that is {@code /}. */
    String path() {
        String application = servers.substring(addresses().length());
        return (application.equals("/") ? "" : application) + (root.equals("/") ? "" : root);
    }

    /**
     * Returns the configuration of the ZooKeeper client.
     *
     * @throws IllegalArgumentException if the client could not read a record of this length
     */
    ZKClientConfig clientConfig(int recordBytesMax) {
        ZKClientConfig config = new ZKClientConfig();
        clientProperties.forEach(config::setProperty);
        if (config.getBoolean(ZKClientConfig.SECURE_CLIENT)
                && config.getProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET) == null) {
            // Use the Netty socket, because the default socket would send plain text to the TLS port.
            config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "ClientCnxnSocketNetty");
        }
        int packetBytesMax = config.getInt(ZKConfig.JUTE_MAXBUFFER, ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT);
        if (packetBytesMax < recordBytesMax + PACKET_BYTES_BESIDE_RECORD) {
            throw new IllegalArgumentException("a " + ZKConfig.JUTE_MAXBUFFER + " of " + packetBytesMax
                    + " bytes is too short for records of " + recordBytesMax + ": remove the setting, or choose "
                    + ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT);
        }
        return config;
    }

    /** Returns a description of these options that contains no secrets. */
    @Override
    public String toString() {
        return "ZooKeeperOptions[servers=" + servers + ", root=" + root + ", timeout=" + timeout + "]";
    }
}
