package io.mandate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SrvDiscoveryTest {
    private static List<String> urls(String name, Map<String, List<String>> dns) {
        return SrvDiscovery.urls("store.example", name, service -> dns.getOrDefault(service, List.of()));
    }

    @Test
    void membersWithTlsHideThoseWithout() {
        Map<String, List<String>> dns = Map.of(
                "_etcd-client-ssl._tcp.store.example",
                List.of("0 0 2379 a.store.example."),
                "_etcd-client._tcp.store.example",
                List.of("0 0 1 b.store.example."),
                "_etcd-client-test._tcp.store.example",
                List.of("0 0 2 c.store.example."));
        assertThat(urls("", dns)).containsExactly("https://a.store.example:2379");
        assertThat(urls("test", dns)).containsExactly("http://c.store.example:2");
        assertThatThrownBy(() -> urls("other", dns)).hasMessageContaining("DNS knows neither");
    }

    @Test
    void aHostOutsideOfTheDomainIsRefused() {
        assertThatThrownBy(() ->
                        urls("", Map.of("_etcd-client-ssl._tcp.store.example", List.of("0 0 1 evilstore.example."))))
                .hasMessageContaining("names no host in");
    }
}
