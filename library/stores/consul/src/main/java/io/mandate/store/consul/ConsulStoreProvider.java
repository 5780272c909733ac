package io.mandate.store.consul;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Opens a {@link ConsulStore} from an address such as {@code consul://localhost:8500}, or
 * {@code consuls://localhost:8500} for TLS.
 *
 * <p>The ACL token is read from the environment variable {@value #TOKEN_VARIABLE}, or else from the file that
 * {@value #TOKEN_FILE_VARIABLE} names. The provider also reads {@value #DATACENTER_VARIABLE},
 * {@value #NAMESPACE_VARIABLE} and {@value #PARTITION_VARIABLE}. All of these variables are optional.
 *
 * @apiNote For integrations.
 */
public final class ConsulStoreProvider implements StoreProvider {
    static final String TOKEN_VARIABLE = "CONSUL_HTTP_TOKEN";
    static final String TOKEN_FILE_VARIABLE = "CONSUL_HTTP_TOKEN_FILE";
    static final String DATACENTER_VARIABLE = "CONSUL_DATACENTER";
    static final String NAMESPACE_VARIABLE = "CONSUL_NAMESPACE";
    static final String PARTITION_VARIABLE = "CONSUL_PARTITION";

    private final Map<String, String> environment;

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public ConsulStoreProvider() {
        this(System.getenv());
    }

    ConsulStoreProvider(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public List<String> schemes() {
        return List.of("consul", "consuls");
    }

    @Override
    public String example() {
        return "consul://host:8500";
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        return ConsulStore.connect(options(address, timeout));
    }

    ConsulOptions options(String address, Duration timeout) {
        ConsulOptions options = ConsulOptions.of(URI.create(address.replaceFirst("(?i)^consul", "http")))
                .withTimeout(timeout)
                .withToken(environment.getOrDefault(TOKEN_VARIABLE, ""))
                .withDatacenter(environment.getOrDefault(DATACENTER_VARIABLE, ""))
                .withNamespace(environment.getOrDefault(NAMESPACE_VARIABLE, ""))
                .withPartition(environment.getOrDefault(PARTITION_VARIABLE, ""));
        String file = environment.getOrDefault(TOKEN_FILE_VARIABLE, "");
        return file.isEmpty() || !options.token().isEmpty() ? options : options.withTokenFile(Path.of(file));
    }
}
