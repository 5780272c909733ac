package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ConnectionString;
import io.mandate.election.store.StoreProvider;
import io.mandate.election.store.Stores;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStoreProvider;
import io.mandate.store.kubernetes.KubernetesOptions;
import io.mandate.store.kubernetes.KubernetesStoreProvider;
import io.mandate.store.zookeeper.ZooKeeperOptions;
import io.mandate.store.zookeeper.ZooKeeperStoreProvider;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Store addresses are only parsed: no check sends a request. */
class AddressesTest {
    private static final List<StoreProvider> PROVIDERS = Stores.providers(AddressesTest.class.getClassLoader());

    /** Those of other programs. */
    private static final Set<String> OTHER_SCHEMES = Set.of("http", "https", "unix", "unixs", "file");

    /** Whatever has the form of a URL, begins with a provider's scheme, or stands where an address belongs. */
    private static final Pattern ADDRESS = Pattern.compile("(?:(?<![\\w:/.+-])(?=[a-z][a-z0-9+-]*://|(?:"
            + PROVIDERS.stream().flatMap(each -> each.schemes().stream()).collect(Collectors.joining("|"))
            + "):(?! ))|(?<=--store |store\\.url=|store check |MANDATE_STORE=|Stores\\.open\\(\")(?=[a-z-]+:\\D))"
            + "[^\\s'\"`)]+");

    /** An action in a policy of AWS, such as {@code s3:GetObject}. */
    private static final Pattern OF_AWS = Pattern.compile("(s3|dynamodb):[A-Z]\\w+");

    @Test
    void everyAddressInTheManualIsAccepted() {
        assertThat(refused(Project.MANUAL.stream().flatMap(Page::code))).isEmpty();
    }

    @Test
    void everyAddressThatTheStarterSuggestsIsAccepted() {
        String hints = "library/integrations/spring-boot/src/main/resources/META-INF/"
                + "additional-spring-configuration-metadata.json";

        assertThat(refused(Stream.of(new Passage(hints, 1, Project.read(hints)))))
                .isEmpty();
    }

    @Test
    void anUnknownSchemeAndAMalformedAddressAreFaults() {
        Passage code = new Passage("a.md", 1, """
                consul://localhost:8500 s3:GetObject http://localhost:2379
                zoo://a:2181
                mandate run --store dynamo:table
                cassandra://cass1
                etcd://a:port
                kubernetes:No_Namespace
                """);

        assertThat(refused(Stream.of(code)))
                .map(fault -> fault.substring(0, fault.indexOf(": ")))
                .containsExactly("a.md:2", "a.md:3", "a.md:4", "a.md:5", "a.md:6");
    }

    static List<String> refused(Stream<Passage> code) {
        return code.flatMap(passage -> passage.find(ADDRESS))
                .filter(address -> !OF_AWS.matcher(address.text()).matches())
                .flatMap(address -> refusal(address.text()).map(address::fault).stream())
                .toList();
    }

    private static Optional<String> refusal(String address) {
        String scheme = address.substring(0, address.indexOf(':'));
        if (OTHER_SCHEMES.contains(scheme)) {
            return Optional.empty();
        }
        Optional<StoreProvider> provider = PROVIDERS.stream()
                .filter(each -> each.schemes().contains(scheme))
                .findFirst();
        if (provider.isEmpty()) {
            return Optional.of("no provider has the scheme of " + address);
        }
        try {
            // Of an address with a gap or a variable, only the scheme can be checked.
            if (!address.endsWith("://") && !address.contains("…") && !address.contains("$")) {
                parse(provider.get(), address);
            }
            return Optional.empty();
        } catch (IllegalArgumentException refused) {
            return Optional.of(address + " is refused: " + refused.getMessage());
        }
    }

    /**
     * Three providers reach out when they open a store, so their options parse the address in their place. The others
     * connect only at the first request.
     */
    private static void parse(StoreProvider provider, String address) {
        String rest = address.replaceFirst("^[^:]*:(//)?", "");
        if (provider instanceof EtcdStoreProvider) {
            EtcdOptions.ofAddress(address);
        } else if (provider instanceof ZooKeeperStoreProvider) {
            ZooKeeperOptions.of(rest);
        } else if (provider instanceof KubernetesStoreProvider) {
            KubernetesOptions.of("https://localhost", rest.isEmpty() ? "default" : rest);
        } else if (address.startsWith("mongodb:")) {
            assertThat(new ConnectionString(address).getHosts()).isNotEmpty();
        } else if (!address.startsWith("mongodb+srv:") && !address.startsWith("jdbc:cloudspanner:")) {
            // Those two drivers ask the network while they read an address.
            provider.open(address, Stores.TIMEOUT_DEFAULT).close();
        }
    }
}
