package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelpTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "put", "server", "snapshot save", "lease grant"})
    void helpBeforeACommandSaysWhatItsOptionSays(String command) {
        Outcome asked = Outcome.of(("help " + command).strip().split(" ", -1));

        assertThat(asked.exitCode()).isZero();
        assertThat(asked).isEqualTo(Outcome.of((command + " --help").strip().split(" ", -1)));
    }

    @Test
    void aMistypedCommandIsNamedWithTheNearest() {
        Outcome asked = Outcome.of("help", "snapshot", "sav");

        assertThat(asked.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(asked.err()).contains("'mandate snapshot' has no command 'sav'", "save");
    }

    @ParameterizedTest
    @ValueSource(strings = {"server --version", "server -version", "dev -V", "snapshot restore --version"})
    void subcommandsPrintTheVersionToo(String words) {
        assertThat(Outcome.of(words.split(" ")).out())
                .isNotEmpty()
                .isEqualTo(Outcome.of("--version").out());
    }
}
