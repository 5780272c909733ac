package io.mandate.cli.command;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Whether a person reads the output. */
public final class Terminal {
    private static final Path STANDARD_OUTPUT = Path.of("/proc/self/fd/1");

    private Terminal() {}

    /**
     * Whether standard output is a terminal on which the cursor can be moved. {@code System.console()} cannot tell,
     * because newer JVMs have one in a pipe too. Without {@code /proc} the answer is no, and lines are printed one
     * after another.
     */
    public static boolean isOutput() {
        String kind = System.getenv("TERM");
        if (kind == null || kind.equals("dumb")) {
            return false;
        }
        try {
            String device = Files.readSymbolicLink(STANDARD_OUTPUT).toString();
            return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /** Asks without an echo; empty if nobody can be asked. */
    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal on JDK 17
    public static Optional<String> askPassword(String question) {
        Console console = System.console();
        return Optional.ofNullable(console == null ? null : console.readPassword("%s: ", question))
                .map(String::new);
    }
}
