package io.mandate.store.consul;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers that would pass for a record that was never written. */
class DoubtfulAnswersTest {
    @ParameterizedTest
    @CsvSource({
        "X-Consul-Results-Filtered-By-ACLs, true, has hidden records",
        "X-Consul-Effective-Consistency, stale, with a stale one"
    })
    void aReadThatSaysThatItIsIncompleteOrStaleFails(String header, String value, String message) throws IOException {
        HttpServer agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        agent.createContext("/", exchange -> {
            exchange.getResponseHeaders().add(header, value);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"Results\":[]}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        agent.start();
        URI address = URI.create("http://127.0.0.1:" + agent.getAddress().getPort());
        try (ConsulRecords records = new ConsulRecords(ConsulOptions.of(address).withTimeout(Duration.ofSeconds(30)))) {
            assertThatThrownBy(records.readAll(List.of("lease/1"))::join).hasMessageContaining(message);
        } finally {
            agent.stop(0);
        }
    }
}
