package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.server.FreePorts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class MissingDriverTest {
    @ParameterizedTest
    @CsvSource({
        "cassandra://127.0.0.1:1/app, cassandra",
        "dynamodb:table?region=us-east-1&endpoint=http://127.0.0.1:1, dynamodb",
        "s3:bucket?region=us-east-1&endpoint=http://127.0.0.1:1, s3",
        "S3://bucket?region=us-east-1&endpoint=http://127.0.0.1:1, s3",
        "jdbc:mariadb://127.0.0.1:1/app?password=secret, mariadb",
        "jdbc:mysql://127.0.0.1:1/app, mysql",
        "jdbc:oracle:thin:@127.0.0.1:1/app, oracle",
        "jdbc:sqlserver://127.0.0.1:1, sqlserver",
        "zk://127.0.0.1:1/app, zookeeper"
    })
    void everyCommandNamesTheOneThatFetchesTheDriver(String address, String driver) {
        for (Outcome refused : List.of(
                Outcome.of("store", "check", address),
                Outcome.of("demo", "--store", address),
                Outcome.of("leader", "--store", address, "billing"))) {
            assertThat(refused.exitCode()).as(refused.toString()).isEqualTo(ExitCode.USAGE);
            assertThat(refused.err().strip())
                    .endsWith(": mandate store fetch " + driver)
                    .doesNotContain("secret");
        }
    }

    @Test
    void postgresNeedsNone() throws IOException {
        String server = "127.0.0.1:" + FreePorts.one();

        Outcome failed = Outcome.of("store", "check", "jdbc:postgresql://" + server + "/app");

        assertThat(failed.exitCode()).as(failed.toString()).isEqualTo(ExitCode.FAILED);
        assertThat(failed.err()).doesNotContain("no driver", "store fetch");
    }

    @Test
    void anUnknownStoreIsRefusedWithThoseThatCanBeFetched() {
        Outcome refused = Outcome.of("store", "fetch", "gopher");

        assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("cassandra, dynamodb");
    }
}
