package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.ExternalTool;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Completion in the real shells, and the man pages in a real formatter. */
@Tag("integration")
@Timeout(180)
class ManualTest {
    /** What is typed before the tab key, and the line after it. */
    private static final Map<String, String> COMPLETED = new TreeMap<>(Map.of(
            "mandate snap", "mandate snapshot",
            "mandate demo-", "mandate demo-",
            "mandate lease ke", "mandate lease keep-alive",
            "mandate lease keep-alive 1 --on", "mandate lease keep-alive 1 --once",
            "mandate server --log-level w", "mandate server --log-level warn",
            "mandate server --log-level=e", "mandate server --log-level=error",
            "mandate get k --cacert uniq", "mandate get k --cacert unique.pem",
            "mandate get uniq", "mandate get uniq",
            "mandate snapshot status uniq", "mandate snapshot status unique.pem",
            "mandate lock l -- cksu", "mandate lock l -- cksum"));

    @TempDir
    private static Path directory;

    @BeforeAll
    static void write() throws IOException {
        Outcome written = Outcome.of("manual", directory.toString(), "1.2.3", "2026-01-02T00:00:00Z");
        assertThat(written.err()).isEmpty();
        Files.createFile(directory.resolve("unique.pem"));
    }

    /** Types at a terminal, which zsh provides. A function in the place of the command records each line. */
    @ParameterizedTest
    @CsvSource({
        "bash, --norc, source bash-completion/completions/mandate",
        "zsh, -f, fpath=($PWD/zsh/vendor-completions $fpath); autoload compinit; compinit -uD",
        "zsh, -f, autoload compinit; compinit -uD; source zsh/vendor-completions/_mandate"
    })
    @Tag("servers")
    void theTabKeyCompletes(String shell, String bare, String load) throws Exception {
        ExternalTool.ZSH.path();
        ExternalTool.BASH.path();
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
    }

    @Test
    @Tag("servers")
    void fishOffersTheSame() throws Exception {
        ExternalTool.FISH.path();
        ShellScript.Outcome offered = ShellScript.run(
                directory,
                Map.of("HOME", directory.toString()),
                """
                fish -c 'source fish/vendor_completions.d/mandate.fish
                    for line in $argv
                        set words (string split " " -- $line)
                        set offers (complete -C $line | cut -f 1) $words[-1]
                        echo $words[1..-2] $offers[1]
                    end' "$@"
                """,
                COMPLETED.keySet().toArray(String[]::new));
        assertThat(offered.err()).isEmpty();
        assertThat(offered.lines()).containsExactlyElementsOf(COMPLETED.values());
    }

    @Test
    void theCommandPrintsThePackagedScript() {
        StringWriter out = new StringWriter();
        Main.commandLine("completion", "zsh").setOut(new PrintWriter(out)).execute("completion", "zsh");
        assertThat(directory.resolve("zsh/vendor-completions/_mandate")).hasContent(out.toString());
    }

    @Test
    @Tag("servers")
    void allPagesAreWellFormedAndHaveTheTextsOfTheHelp() throws Exception {
        ExternalTool.MANDOC.path();
        ShellScript.Outcome shown = ShellScript.run(directory, Map.of(), """
                mandoc -T lint -W warning man/man1/*.1
                mandoc -T ascii -O width=300 man/man1/mandate.1 man/man1/mandate-lease-grant.1
                """);
        assertThat(shown.exitCode()).as(shown.out()).isZero();
        assertThat(shown.out().replaceAll(".\b", ""))
                .contains(
                        "mandate lease grant [OPTION]... TTL", "--timeout=DURATION", "(default: 5s)", " $MANDATE_STORE")
                .contains("'run' and 'lock' end with", "mandate-lease(1)", "Mandate 1.2.3", "2026-01-02")
                .doesNotContain("demo-candidate");
    }
}
