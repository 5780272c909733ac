package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.Main;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class CommandsTest {
    private static final CommandLine MANDATE = Main.commandLine();

    /**
     * The arguments of a call, over continued lines and up to the next command. The word counts only where a shell
     * expects a program, because users, containers and images are called "mandate" too.
     */
    private static final Pattern CALL = Pattern.compile(
            "(?m)(?:^[ $]*|[|&;(] ?|sudo |exec |-- |[A-Z]=\\S{1,80} |(?<= )mandate )(?:[\\w./-]*/)?mandate"
                    + " (?!mandate )(?:\\\\\\n|'[^'\\n]*'|\"[^\"\\n]*\"|[^\\n|&;#)])+");

    private static final Pattern LONE_FLAG = Pattern.compile("^--[a-z][a-z0-9-]*(?![\\w*…-])");
    private static final Set<String> SHELLS = Set.of("sh", "bash", "console", "");

    /** Flags of other programs that the manual names outside of their command. */
    private static final Set<String> FOREIGN_FLAGS = Set.of("--build-arg", "--no-block", "--ulimit");

    @Test
    void everyCallNamesACommandAndFlagsOfThatCommand() {
        assertThat(wrongCalls(Project.MANUAL)).isEmpty();
    }

    /** The pages on internals and performance also name the flags of the JVM and of the benchmarks. */
    @Test
    void everyFlagThatStandsAloneBelongsToSomeCommand() {
        List<Page> forUsers = Project.MANUAL.stream()
                .filter(page -> page.path().matches("README.md|docs/(start|library|server|reference)/.*"))
                .toList();

        assertThat(unknownFlags(forUsers)).isEmpty();
    }

    @Test
    void anUnknownCommandAndTheFlagOfAnotherOneAreFaults() {
        List<Page> page = List.of(new Page("a.md", """
                `mandate member enlist` `--grace` `--mercy 5s`
                ```sh
                docker exec mandate mandate stats
                ./mandate run --election a \\
                  --prefix -- ./job --its-own
                ```
                """));

        assertThat(wrongCalls(page))
                .containsExactly(
                        "a.md:1: 'mandate member' has no command enlist",
                        "a.md:3: 'mandate' has no command stats",
                        "a.md:4: 'mandate run' has no flag --prefix");
        assertThat(unknownFlags(page)).containsExactly("a.md:1: no command has the flag --mercy");
    }

    static List<String> wrongCalls(List<Page> pages) {
        return pages.stream()
                .flatMap(page -> Stream.concat(page.spans(), page.blocks(SHELLS::contains)))
                .flatMap(code -> code.find(CALL))
                .flatMap(call -> faultsOf(call.text()).stream().map(call::fault))
                .toList();
    }

    private static List<String> faultsOf(String call) {
        List<String> faults = new ArrayList<>();
        CommandSpec command = MANDATE.getCommandSpec();
        boolean afterFlag = false;
        String arguments = call.replaceFirst("(?s)^.*?mandate (?!mandate )", "").replaceFirst("(?s) -- .*", "");
        for (String word : arguments.split("\\s+", -1)) {
            CommandLine below = command.subcommands().get(word);
            if (below != null) {
                command = below.getCommandSpec();
            } else if (word.matches("--?[a-zA-Z].*")) {
                String flag = word.split("=", 2)[0];
                if (flagsOf(command).noneMatch(flag::equals)) {
                    faults.add("'" + command.qualifiedName() + "' has no flag " + flag);
                }
                afterFlag = true;
            } else if (!afterFlag
                    && word.matches("[a-z][a-z-]*")
                    && !command.subcommands().isEmpty()) {
                return List.of("'" + command.qualifiedName() + "' has no command " + word);
            }
        }
        return faults;
    }

    static List<String> unknownFlags(List<Page> pages) {
        Set<String> flags =
                withSubcommands(MANDATE).flatMap(CommandsTest::flagsOf).collect(Collectors.toSet());
        return pages.stream()
                .flatMap(Page::spans)
                .flatMap(code -> code.find(LONE_FLAG))
                .filter(flag -> !flags.contains(flag.text()) && !FOREIGN_FLAGS.contains(flag.text()))
                .map(flag -> flag.fault("no command has the flag " + flag.text()))
                .toList();
    }

    private static Stream<CommandSpec> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().flatMap(CommandsTest::withSubcommands));
    }

    private static Stream<String> flagsOf(CommandSpec command) {
        return Stream.concat(command.optionsMap().keySet().stream(), command.negatedOptionsMap().keySet().stream());
    }
}
