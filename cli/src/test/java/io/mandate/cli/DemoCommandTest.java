package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.server.FreePorts;
import java.io.IOException;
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

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "consul"})
    void aStoreThatDoesNotAnswerIsNamedBeforeTheDemoBegins(String scheme) throws IOException {
        String address = "127.0.0.1:" + FreePorts.one();
        Outcome failed = Outcome.of("demo", "--store", scheme + "://" + address);
        assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(failed.err()).contains(address);
    }
}
