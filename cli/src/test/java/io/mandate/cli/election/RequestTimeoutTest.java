package io.mandate.cli.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestTimeout.Owner;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class RequestTimeoutTest {
    @CommandLine.Command
    static final class AnyCommand {
        @CommandLine.Mixin
        ElectionStoreOptions store = new ElectionStoreOptions();
    }

    @ParameterizedTest
    @CsvSource({"'', 10", "--timeout=2s, 2"})
    void followsTheTtlUnlessItIsGiven(String flag, long seconds) {
        String[] arguments = ("--store=consul://127.0.0.1:1 " + flag).strip().split(" ", -1);
        try (OpenStore open =
                CommandLine.populateCommand(new AnyCommand(), arguments).store.open("billing")) {
            LeaseStore store = open.store();
            var timeout = ((Owner) store).requestTimeout();
            timeout.granting(30_000);

            assertThat(timeout.present()).isEqualTo(Duration.ofSeconds(seconds));
        }
    }
}
