package io.mandate.docs;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One shell in which a reader types commands, and waits for what they print, also from the background. */
final class Terminal implements AutoCloseable {
    /** Enough for a first build of the project. */
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(30);

    private static final Duration OUTPUT_LIMIT = Duration.ofMinutes(3);
    private static final String DONE = "(the commands have ended)";
    private static final String FAILED = "(a command has failed)";
    private static final Pattern BLOCK =
            Pattern.compile("(?s)(?:Save\\s+this\\s+as\\s+`([^`]+)`:\n\n)?```(\\w+)\n(.*?)```");

    private final Path screen;
    private final Path typed;
    private final Process shell;
    private final Writer keyboard;

    /** Where the output of the latest commands begins. */
    private int latest;

    Terminal(Path workingDirectory, Path scratch, Map<String, String> environment) throws IOException {
        screen = scratch.resolve("screen");
        typed = scratch.resolve("typed");
        ProcessBuilder bash = new ProcessBuilder("bash")
                .directory(workingDirectory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile());
        bash.environment().keySet().removeIf(name -> name.matches("(MANDATE|ETCD|ETCDCTL)_.*"));
        bash.environment().putAll(environment);
        shell = bash.start();
        keyboard = shell.outputWriter(StandardCharsets.UTF_8);
        // "wait" returns the exit code of the process that was just killed.
        keyboard.write("set -E; trap '[[ $BASH_COMMAND == wait* ]] || echo \"" + FAILED + " $BASH_COMMAND\"' ERR\n");
    }

    /** A block of {@code sh} is typed, one of {@code text} is waited for, and any other one is saved. */
    void follow(String tutorial) throws IOException {
        for (MatchResult block : BLOCK.matcher(tutorial).results().toList()) {
            switch (block.group(2)) {
                case "sh" -> type(block.group(3));
                case "text" -> await(block.group(3));
                default -> save(block.group(1), block.group(3));
            }
        }
    }

    /** Runs the commands to their end, and fails if one of them does. */
    void type(String commands) throws IOException {
        latest = shown().length();
        Files.writeString(typed, commands + "\n:\n");
        keyboard.write(". '" + typed + "' </dev/null; echo '" + DONE + "'\n");
        keyboard.flush();
        String output = eventually(commands + " ends", COMMAND_LIMIT, this::latest, text -> text.contains(DONE));
        assertThat(output).doesNotContain(FAILED);
    }

    /**
     * Waits until each line has appeared since the latest commands. Numbers and the widths of columns may differ, and
     * "…" stands for any text.
     */
    private void await(String lines) {
        lines.lines().forEach(line -> {
            String pattern = Stream.of(line.split("…", -1))
                    .map(text -> Pattern.quote(text)
                            .replaceAll("[0-9]+", "\\\\E[0-9]+\\\\Q")
                            .replaceAll(" +", "\\\\E +\\\\Q"))
                    .collect(Collectors.joining(".*", "(?m)^", " *$"));
            eventually(
                    "'" + line + "' is printed",
                    OUTPUT_LIMIT,
                    this::latest,
                    Pattern.compile(pattern).asPredicate());
        });
    }

    /** Saves a file in the shell's present directory. */
    private void save(String file, String content) throws IOException {
        type("cat >'" + file + "' <<'END OF FILE'\n" + content + "END OF FILE");
    }

    /** All that was printed. */
    String shown() throws IOException {
        return new String(Files.readAllBytes(screen), StandardCharsets.UTF_8);
    }

    private String latest() throws IOException {
        return shown().substring(latest);
    }

    @Override
    public void close() {
        Stream.concat(shell.descendants(), Stream.of(shell.toHandle()))
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
    }
}
