package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code mandate store check}, and the addresses that {@code --store} takes. */
@Tag("integration")
@Timeout(120)
class StoreCommandTest {
    @TempDir
    private static Path directory;

    private static OneNode node;
    private static String address;

    @BeforeAll
    static void startNode() throws Exception {
        node = OneNode.start(directory);
        address = node.url().replace("http://", "etcd://");
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @Test
    void aCheckPrintsGuaranteesLatencyAndRequestsAndLeavesNothing() {
        Outcome checked = Outcome.of("store", "check", address);

        assertThat(checked.exitCode()).as(checked.toString()).isEqualTo(ExitCode.OK);
        assertThat(String.join("\n", checked.out()))
                .contains("leases     ended by the store")
                .containsPattern("latency +[0-9.]+ ms to read a key, [0-9.]+ ms to write it")
                .contains("writes     1 of 8 clients won each of 40 races")
                .contains("creations  1 of 8 clients won each of 10 races")
                .containsPattern("requests +[0-9.]+ a second, [0-9,]+ a day, for 1 idle election with 3 candidates");
        assertThat(Outcome.onStore(node.url(), "get", "--prefix", "mandate/check/")
                        .out())
                .isEmpty();
    }

    @Test
    void aTimeToLiveThatTheStoreCannotKeepIsTheAnswerNo() {
        Outcome checked = Outcome.of("store", "check", "--ttl=10ms", address);

        assertThat(checked.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(String.join("\n", checked.out())).contains("elections  refuse it: ", "too short");
    }

    @Test
    void anUnknownStoreIsRefusedWithThoseThatAreKnown() {
        for (String[] command : new String[][] {
            {"store", "check", "gopher://localhost:70"}, {"leader", "--store", "gopher://localhost:70", "billing"}
        }) {
            Outcome refused = Outcome.of(command);
            assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(refused.err()).contains("'gopher'", "etcd://host:2379");
        }
    }

    @Test
    void electionsTakeTheAddressOfAStore() {
        Outcome led = Outcome.of(
                "run",
                "--store",
                address,
                "--election",
                "addressed",
                "--",
                "sh",
                "-c",
                "echo $MANDATE_STORE >&2; exit 5");

        assertThat(led.exitCode()).as(led.toString()).isEqualTo(5);
        assertThat(Outcome.of("leader", "--store", address, "addressed").exitCode())
                .isEqualTo(ExitCode.NO);
    }

    @Test
    void commandsThatNeedTheEtcdApiSaySoWithoutTheAddress() {
        Outcome refused = Outcome.of("get", "--store", "jdbc://secret@localhost/db", "key");

        assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("etcd v3 API", "--endpoints").doesNotContain("secret");
    }
}
