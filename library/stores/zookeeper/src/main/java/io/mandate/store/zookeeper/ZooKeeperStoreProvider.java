package io.mandate.store.zookeeper;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Opens a {@link ZooKeeperStore} from an address such as {@code zk://zk1:2181,zk2:2181/app}. The scheme may also be
 * {@code zookeeper}.
 *
 * <p>The environment variable {@value #DIGEST_VARIABLE} may hold {@code user:password}, as for
 * {@link ZooKeeperOptions#withDigest}. Otherwise {@value #DIGEST_FILE_VARIABLE} may name a file, as for
 * {@link ZooKeeperOptions#withDigestFile}. Configure TLS and SASL with the system properties of the ZooKeeper client.
 *
 * @apiNote For integrations.
 */
public final class ZooKeeperStoreProvider implements StoreProvider {
    static final String DIGEST_VARIABLE = "ZOOKEEPER_DIGEST";
    static final String DIGEST_FILE_VARIABLE = "ZOOKEEPER_DIGEST_FILE";

    private static final String SCHEME = "zk";

    private final Map<String, String> environment;

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public ZooKeeperStoreProvider() {
        this(System.getenv());
    }

    ZooKeeperStoreProvider(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public List<String> schemes() {
        return List.of(SCHEME, "zookeeper");
    }

    @Override
    public String example() {
        return SCHEME + "://host:2181,host:2181/path";
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        return ZooKeeperStore.connect(options(address, timeout));
    }

    ZooKeeperOptions options(String address, Duration timeout) {
        ZooKeeperOptions options =
                ZooKeeperOptions.of(address.replaceFirst("^[^:]*:(//)?", "")).withTimeout(timeout);
        String digest = environment.getOrDefault(DIGEST_VARIABLE, "");
        if (!digest.isEmpty()) {
            return options.withDigest(digest);
        }
        String file = environment.getOrDefault(DIGEST_FILE_VARIABLE, "");
        return file.isEmpty() ? options : options.withDigestFile(Path.of(file));
    }
}
