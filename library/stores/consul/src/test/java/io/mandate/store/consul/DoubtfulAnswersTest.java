package io.mandate.store.consul;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.fixtures.http.ScriptedServer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers that would pass for a record that was never written, or for a wrong address. */
class DoubtfulAnswersTest {
    @ParameterizedTest
    @CsvSource({
        "X-Consul-Results-Filtered-By-ACLs, true, has hidden records",
        "X-Consul-Effective-Consistency, stale, with a stale one"
    })
    void aReadThatSaysThatItIsIncompleteOrStaleFails(String header, String value, String message) {
        ScriptedServer.Script script = (request, exchange) -> {
            exchange.getResponseHeaders().add(header, value);
            ScriptedServer.reply(exchange, 200, "{\"Results\":[]}");
        };
        try (ScriptedServer agent = new ScriptedServer(script);
                ConsulRecords records = new ConsulRecords(
                        ConsulOptions.of(URI.create(agent.url())).withTimeout(Duration.ofSeconds(30)))) {
            assertThatThrownBy(records.readAll(List.of("lease/1"))::join).hasMessageContaining(message);
        }
    }

    @ParameterizedTest
    @CsvSource({"429, limits requests", "503, most of its servers run"})
    void aBusyAgentIsNoWrongAddress(int status, String advice) {
        try (ScriptedServer agent = new ScriptedServer(ScriptedServer.always(status, "Later"));
                ConsulRecords records = new ConsulRecords(
                        ConsulOptions.of(URI.create(agent.url())).withTimeout(Duration.ofSeconds(30)))) {
            assertThatThrownBy(records.readAll(List.of("lease/1"))::join)
                    .hasMessageContaining(advice)
                    .hasMessageNotContaining("address");
        }
    }
}
