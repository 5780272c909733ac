package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.fixtures.ExternalTool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Completion in the real shells. */
@Timeout(180)
class CompletionTest {
    /** What is typed before the tab key, and the line after it. */
    private static final Map<String, String> COMPLETED = new TreeMap<>(Map.of(
            "mandate snap", "mandate snapshot",
            "mandate demo-", "mandate demo-",
            "mandate lease ke", "mandate lease keep-alive",
            "mandate lease keep-alive 1 --on", "mandate lease keep-alive 1 --once",
            "mandate server --log-level w", "mandate server --log-level warn",
            "mandate get k -o j", "mandate get k -o json",
            "mandate get k --cacert uniq", "mandate get k --cacert unique.pem",
            "mandate snapshot status Bo", "mandate snapshot status Bob's.db",
            "mandate snapshot status odd", "mandate snapshot status odd$(echo ran).db",
            "mandate snapshot status uniq", "mandate snapshot status unique.pem"));

    @TempDir
    private Path directory;

    /** Types at a terminal, which zsh provides. A function in the place of the command records each line. */
    @ParameterizedTest
    @CsvSource({"bash, --norc, source ./script", "zsh, -f, autoload compinit; compinit -uD; source ./script"})
    @Tag("servers")
    void theTabKeyCompletes(String shell, String bare, String load) throws Exception {
        ExternalTool.ZSH.path();
        ExternalTool.BASH.path();
        Files.write(directory.resolve("script"), Outcome.of("completion", shell).out());
        for (String file : List.of("unique.pem", "Bob's.db", "odd$(echo ran).db")) {
            Files.createFile(directory.resolve(file));
        }
        Files.writeString(
                directory.resolve("keys"),
                load + "\nmandate() { echo mandate \"$@\" >>lines; }\n" + String.join("\t\n", COMPLETED.keySet())
                        + "\t\nexit\n");
        ShellScript.Outcome typed =
                ShellScript.run(directory, Map.of("TERM", "xterm", "HOME", directory.toString()), """
                : >lines
                zsh -fc 'zmodload zsh/zpty; zpty shell $1 $2; zpty -w shell "$(<keys)"; zpty -r shell' - "$@" >&2
                cat lines
                """, shell, bare);
        assertThat(typed.lines()).as(typed.err()).containsExactlyElementsOf(COMPLETED.values());
        assertThat(typed.err()).doesNotContain("command not found");
    }

    @Test
    @Tag("servers")
    void theOptionsOfZshStayAsTheyAre() throws Exception {
        ExternalTool.ZSH.path();
        Files.write(directory.resolve("script"), Outcome.of("completion", "zsh").out());
        ShellScript.Outcome changed = ShellScript.run(directory, Map.of("HOME", directory.toString()), """
                zsh -fc 'autoload compinit; compinit -uD; setopt >before; source ./script; setopt >after'
                diff before after
                """);
        assertThat(changed.exitCode()).as(changed.out() + changed.err()).isZero();
    }

    @Test
    void anotherShellGetsNoScript() {
        Outcome refused = Outcome.of("completion", "fish");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).hasLineCount(1).contains("'fish'", "bash and zsh", "fish_update_completions");
    }
}
