package io.mandate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.exit.SettingException;
import io.mandate.store.etcd.internal.Endpoint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class EndpointOptionsTest {
    @Command(name = "any")
    static final class Holder {
        @Mixin
        EndpointOptions endpoints;
    }

    private static EndpointOptions.Access access(Map<String, String> environment, String... arguments) {
        Holder holder = new Holder();
        new CommandLine(holder).parseArgs(arguments);
        return holder.endpoints.access(environment);
    }

    private static List<Endpoint> endpoints(Map<String, String> environment, String... arguments) {
        return Endpoint.parseAll(access(environment, arguments).options().endpoints());
    }

    @Test
    void theAddressForACommandKeepsItsParametersAndGainsTheFilesForTls() {
        assertThat(access(Map.of(), "--store", "etcd://a:1?user=r%26d&password-file=/run/p+w")
                        .address())
                .isEqualTo("http://a:1?user=r%26d&password-file=/run/p+w");
        String address = access(Map.of(), "--store=a:1", "--cacert=ca.pem", "--user=u:secret")
                .address();
        assertThat(address).startsWith("https://a:1?cacert=/").endsWith("/ca.pem");
    }

    @Test
    void theAddressForACommandSaysIfTheStoreIsNotVerified() {
        String address = access(Map.of(), "--store=a:1", "--cacert=/c", "--insecure-skip-tls-verify")
                .address();
        assertThat(address).isEqualTo("https://a:1?insecure-skip-tls-verify=true");
        assertThat(access(Map.of("MANDATE_STORE", address)).options().security().sslContext())
                .isPresent();
        assertThat(access(Map.of("MANDATE_STORE", address), "--cacert=/c").address())
                .isEqualTo("https://a:1?cacert=/c");
        assertThatThrownBy(() -> access(Map.of(), "--store=a:1?insecure-skip-tls-verify=false"))
                .hasMessageContaining("can only be true");
    }

    @Test
    void variablesFromWindowsAreReadOrRefused() {
        assertThat(EndpointOptions.checked(Map.of("ETCDCTL_USER", "u\r"))).containsEntry("ETCDCTL_USER", "u");
        assertThatThrownBy(() -> EndpointOptions.checked(Map.of("\uFEFFETCDCTL_CACERT", "c")))
                .hasMessageContainingAll("ETCDCTL_CACERT", "byte order mark");
    }

    @Test
    void variablesOfEtcdctlThatAreNotReadAreNamed() {
        assertThat(EtcdctlVariables.unread(Map.of("ETCDCTL_API", "3", "ETCDCTL_USER", "u")))
                .isEmpty();
        assertThat(EtcdctlVariables.unread(Map.of("ETCDCTL_WRITE_OUT", "json", "ETCDCTL_CA_FILE", "c"))
                        .orElseThrow())
                .endsWith(": ETCDCTL_CA_FILE, ETCDCTL_WRITE_OUT (use --output)");
    }

    @Test
    void theVariablesOfEtcdctlCountLast() {
        Map<String, String> theirs = Map.of("ETCDCTL_ENDPOINTS", "e:5", "ETCDCTL_CACERT", "/e.pem");
        assertThat(access(theirs).address()).isEqualTo("https://e:5?cacert=/e.pem");
        assertThat(access(theirs, "--cacert=/f.pem").address()).isEqualTo("https://e:5?cacert=/f.pem");
        assertThat(access(theirs, "--store=https://a:1?cacert=/a.pem").address())
                .isEqualTo("https://a:1?cacert=/a.pem");
        assertThat(access(theirs, "--store=http://a:1").address()).isEqualTo("http://a:1");
        assertThat(endpoints(
                        Map.of("MANDATE_ENDPOINTS", "b:2", "ETCDCTL_ENDPOINTS", "e:5", "ETCDCTL_DISCOVERY_SRV", "x")))
                .hasToString("[http://b:2]");
        assertThatThrownBy(() -> access(Map.of("ETCDCTL_ENDPOINTS", "e"))).hasMessageStartingWith("ETCDCTL_ENDPOINTS");
        assertThatThrownBy(() -> access(Map.of("ETCDCTL_INSECURE_TRANSPORT", "maybe")))
                .hasMessage("ETCDCTL_INSECURE_TRANSPORT 'maybe' must be true or false");
    }

    @Test
    void whatEtcdctlHasForAnotherStoreDoesNotApply() {
        Map<String, String> theirs = Map.of(
                "ETCDCTL_ENDPOINTS", "https://e:5,https://LOCALHOST:6/",
                "ETCDCTL_CACERT", "/e.pem",
                "ETCDCTL_USER", "e:secret");

        assertThat(addressAndLogin(theirs, "a:1")).isEqualTo("http://a:1 null");
        assertThat(addressAndLogin(theirs, "127.0.0.1:6")).isEqualTo("https://127.0.0.1:6?cacert=/e.pem secret");
        assertThat(addressAndLogin(theirs, "https://f:5"))
                .as("perhaps another member")
                .isEqualTo("https://f:5?cacert=/e.pem null");
    }

    private static String addressAndLogin(Map<String, String> environment, String store) {
        EndpointOptions options = CommandLine.populateCommand(new EndpointOptions(), "--store=" + store);
        return options.access(environment).address() + " " + options.login().get("MANDATE_PASSWORD");
    }

    @Test
    void theVariablesOfEtcdctlNeitherWeakenOwnTrustNorGiveAPasswordToAnotherUser() {
        Map<String, String> theirs =
                Map.of("ETCDCTL_USER", "e", "ETCDCTL_PASSWORD", "p", "ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true");
        assertThat(EtcdctlVariables.below(Map.of(), false, theirs))
                .containsEntry("MANDATE_USER", "e")
                .containsEntry("MANDATE_PASSWORD", "p")
                .containsEntry("MANDATE_INSECURE_SKIP_TLS_VERIFY", "true");
        assertThat(EtcdctlVariables.below(Map.of("user", "m", "cacert", "ca.pem"), false, theirs))
                .isEqualTo(theirs);
    }

    @Test
    void theCommandLineWinsOverTheEnvironmentAndThatOverTheLocalNode() {
        Map<String, String> environment = Map.of("MANDATE_ENDPOINTS", "b:2, c:3");
        assertThat(endpoints(environment, "--endpoints", "a:1")).hasToString("[http://a:1]");
        assertThat(endpoints(environment)).hasToString("[http://b:2, http://c:3]");
        assertThat(endpoints(Map.of("MANDATE_ENDPOINTS", " "))).hasToString("[http://127.0.0.1:2379]");
        assertThat(endpoints(Map.of())).hasToString("[http://127.0.0.1:2379]");
    }

    @Test
    void severalAreGivenWithCommasOrOneAfterTheOther() {
        assertThat(endpoints(Map.of(), "--endpoints", "a:1,b:2", "--store=[::1]:3"))
                .hasToString("[http://a:1, http://b:2, http://[::1]:3]");
    }

    @Test
    void aStoreOfAnotherKindIsKnownByItsScheme() {
        EndpointOptions options = new EndpointOptions();

        assertThat(options.otherStore(Map.of("MANDATE_STORE", "azure-blob:account/elections")))
                .contains("azure-blob:account/elections");
        assertThat(options.otherStore(Map.of("MANDATE_STORE", "node-1:2379"))).isEmpty();
        assertThat(options.otherStore(Map.of("MANDATE_STORE", "zk:2379,b:2379")))
                .isEmpty();
        assertThat(options.otherStore(Map.of("MANDATE_STORE", "s3:bucket"))).isPresent();
        assertThat(options.otherStore(Map.of("MANDATE_STORE", "mongodb+srv://db/app")))
                .isPresent();
    }

    @Test
    void whatIsWrongIsNamedWithWhereItStands() {
        assertThatThrownBy(() -> endpoints(Map.of("MANDATE_ENDPOINTS", "b")))
                .isInstanceOf(SettingException.class)
                .hasMessage("MANDATE_ENDPOINTS: endpoint 'b' is not of the form host:port: write b:2379");
        assertThatThrownBy(() -> endpoints(Map.of(), "--endpoints", ","))
                .isInstanceOf(SettingException.class)
                .hasMessageStartingWith("--endpoints: 0 endpoints are not between 1 and 32");
    }

    @Test
    void anAddressThatTheCommandCannotUseIsRefusedForItsOwnReason() {
        for (String socket : List.of("unix:///run/etcd.sock", "unixs:///run/etcd.sock")) {
            assertThatThrownBy(() -> endpoints(Map.of(), "--endpoints", socket))
                    .hasMessageStartingWith("--endpoints: endpoint '" + socket + "' is a Unix socket");
        }
        assertThatThrownBy(() -> endpoints(Map.of(), "--endpoints", "jdbc:postgresql://db/shop"))
                .hasMessageStartingWith("--endpoints or --store names a store that does not speak the etcd v3 API")
                .hasMessageEndingWith("give --endpoints with the host:port of Mandate or etcd");
    }
}
