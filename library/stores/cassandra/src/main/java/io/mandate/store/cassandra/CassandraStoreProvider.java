package io.mandate.store.cassandra;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import io.mandate.election.store.records.EmulatedLeases;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opens a {@link CassandraStore} from an address such as {@code cassandra://cass1,cass2:9042/app}. The listed nodes
 * must be in the data center of this process. The suffix {@code ?consistency=LOCAL_SERIAL} selects
 * {@link CassandraOptions#withLeaderPerDatacenter()}.
 *
 * <p>The optional user and password are read from the environment variables {@value OwnSession#USER} and
 * {@value OwnSession#PASSWORD}. Alternatively, {@value OwnSession#PASSWORD_FILE} names a file with the password.
 * Configure TLS in the driver's configuration file or system properties.
 *
 * @apiNote For integrations.
 */
public final class CassandraStoreProvider implements StoreProvider {
    private static final int PORT_DEFAULT = 9042;
    private static final int PORT_MAX = 65_535;
    private static final String NODE = "(?:\\[[0-9a-fA-F:.]+]|[^\\[\\]:@/,?]+)(?::[0-9]{1,5})?";
    private static final Pattern ADDRESS = Pattern.compile("[^:]*://(?<nodes>" + NODE + "(?:," + NODE
            + ")*)/(?<keyspace>[^/?]*)(?:\\?consistency=(?:SERIAL|(?<local>LOCAL_SERIAL)))?");

    private final Map<String, String> environment;

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public CassandraStoreProvider() {
        this(System.getenv());
    }

    CassandraStoreProvider(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public List<String> schemes() {
        return List.of("cassandra");
    }

    @Override
    public String example() {
        return "cassandra://host1,host2:9042/keyspace";
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        Matcher matcher = ADDRESS.matcher(address);
        if (!matcher.matches()) {
            // The message omits the address, which may contain a password.
            throw new IllegalArgumentException("the address of a Cassandra keyspace has another form than " + example()
                    + ", which ?consistency=LOCAL_SERIAL may follow; name the user in " + OwnSession.USER
                    + " and the password in " + OwnSession.PASSWORD);
        }
        List<InetSocketAddress> nodes = List.of(matcher.group("nodes").split(",")).stream()
                .map(CassandraStoreProvider::node)
                .toList();
        CassandraOptions options =
                CassandraOptions.of(matcher.group("keyspace")).withTimeout(timeout);
        return new EmulatedLeases(new CassandraRecords(
                new OwnSession(nodes, environment, timeout),
                matcher.group("local") == null ? options : options.withLeaderPerDatacenter()));
    }

    private static InetSocketAddress node(String node) {
        int colon = node.indexOf(':', node.indexOf(']') + 1);
        if (colon < 0) {
            return InetSocketAddress.createUnresolved(host(node), PORT_DEFAULT);
        }
        String port = node.substring(colon + 1);
        if (Integer.parseInt(port) < 1 || Integer.parseInt(port) > PORT_MAX) {
            throw new IllegalArgumentException(
                    "'" + port + "' is no port: write 1 to " + PORT_MAX + ", or nothing for " + PORT_DEFAULT);
        }
        return InetSocketAddress.createUnresolved(host(node.substring(0, colon)), Integer.parseInt(port));
    }

    private static String host(String host) {
        return host.replaceAll("[\\[\\]]", "");
    }
}
