package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.server.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A command that cannot reach a store or log in advises only options that it has. */
@Tag("integration")
@Timeout(120)
class AdviceTest {
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");

    @TempDir
    private Path directory;

    private static Outcome run(String line) {
        return Outcome.of(line.split(" ", -1));
    }

    private static String advice(String line) {
        Outcome outcome = run(line);
        assertThat(outcome.exitCode()).as(line).isEqualTo(ExitCode.FAILED);
        CommandLine command = Main.commandLine(line.split(" ", -1));
        for (String word : line.split(" ", -1)) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        assertThat(OPTION.matcher(outcome.err()).results().map(MatchResult::group))
                .as("%s: %s", line, outcome.err())
                .isSubsetOf(command.getCommandSpec().optionsMap().keySet());
        return outcome.err();
    }

    @Test
    void copyLogsInOnEachSideAndNamesTheOneThatRefuses() throws Exception {
        try (OneNode source = OneNode.start(directory.resolve("source"));
                OneNode destination = OneNode.start(directory.resolve("destination"))) {
            String copy = "copy --until-level --overwrite --from " + source.url() + " --to " + destination.url();
            assertThat(run("put k v --timeout 30s --endpoints " + source.url()).exitCode())
                    .isZero();
            requireLogin(source, "one");
            assertThat(advice(copy)).contains("--from: ", "--from-user");
            assertThat(run(copy + " --user root:one").exitCode()).isZero();

            requireLogin(destination, "two");
            assertThat(advice(copy + " --user root:one")).contains("--to: ", "--to-user");
            assertThat(run(copy + " --user root:one --to-user root:two").exitCode())
                    .isZero();
            assertThat(run(copy + " --from-user root:one --user root:two").exitCode())
                    .isZero();

            for (String line : new String[] {"get k", "watch k", "lease list", "user list", "leader e", "history e"}) {
                advice(line + " --timeout 30s --endpoints " + source.url());
            }
            assertThat(advice(copy.replace("http:", "https:") + " --timeout 2s"))
                    .contains("--from: ");
        }
    }

    private static void requireLogin(OneNode node, String password) {
        InputStream input = System.in;
        System.setIn(new ByteArrayInputStream(password.getBytes(StandardCharsets.UTF_8)));
        try {
            for (String line : new String[] {"user add root", "auth enable"}) {
                assertThat(run(line + " --timeout 30s --endpoints " + node.url())
                                .err())
                        .isEmpty();
            }
        } finally {
            System.setIn(input);
        }
    }

    @Test
    void anAbsentStoreIsNamedByTheOptionOfTheCommand() throws IOException {
        String absent = "http://127.0.0.1:" + FreePorts.find(1).get(0);
        assertThat(advice("copy --from " + absent + " --to " + absent)).contains("address of --from");
        assertThat(advice("get k --endpoints " + absent)).contains("--endpoints");
    }
}
