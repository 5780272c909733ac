package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.fixtures.ServedStore;
import io.mandate.server.FreePorts;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class DemoCommandTest {
    @Test
    void aStoreOfAnUnknownKindIsRefused() {
        Outcome refused = Outcome.of("demo", "--store", "gopher://localhost:70");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("--store: ", "gopher");
    }

    @Test
    @Tag("slow")
    @Timeout(660)
    void onPostgresALeaderIsStoppedInATransactionAndOnlyTheStoresTableStays() throws Exception {
        try (ServedStore postgres = ServedStore.postgres()) {
            Outcome shown = Outcome.of("demo", "--store", postgres.address());

            assertThat(shown.exitCode()).as(shown.toString()).isEqualTo(ExitCode.OK);
            assertThat(String.join("\n", shown.out()))
                    .containsSubsequence("about to commit", "first write is committed", "[held] that is true")
                    .doesNotContain("refused write");
            try (Connection connection = DriverManager.getConnection(postgres.address());
                    Statement statement = connection.createStatement();
                    ResultSet left = statement.executeQuery("SELECT string_agg(name, ' ') FROM ("
                            + "SELECT nspname AS name FROM pg_namespace UNION ALL SELECT tablename FROM pg_tables"
                            + ") AS names WHERE name LIKE 'mandate%' OR name = 'ledger'")) {
                left.next();
                assertThat(left.getString(1)).isEqualTo("mandate");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "consul"})
    void aStoreThatDoesNotAnswerIsNamedBeforeTheDemoBegins(String scheme) throws IOException {
        String address = "127.0.0.1:" + FreePorts.one();
        Outcome failed = Outcome.of("demo", "--store", scheme + "://" + address);
        assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(failed.err()).contains(address);
    }
}
