package io.mandate.cli.output;

import java.io.Console;
import java.util.Optional;

/**
 * Standard output and standard error, and whether each is a terminal. The launcher finds that out, because
 * {@code System.console()} knows nothing of standard error, and also requires standard input to be one.
 */
public enum Terminal {
    OUTPUT("mandate.terminal.output"),
    ERROR("mandate.terminal.error");

    /** Returns to the start of the line, and empties it. */
    public static final String CLEAR_LINE = "\r\u001b[K";

    /** Returns to the top, and empties the screen. */
    public static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    /** The text styles, with their codes from ECMA-48. */
    public enum Style {
        PLAIN(0),
        BOLD(1),
        RED(31),
        GREEN(32);

        private final int code;

        Style(int code) {
            this.code = code;
        }
    }

    private final String property;

    Terminal(String property) {
        this.property = property;
    }

    /** Whether the stream is a terminal on which the cursor can be moved. */
    public boolean isPresent() {
        String kind = System.getenv().getOrDefault("TERM", "");
        return Boolean.getBoolean(property) && !kind.isEmpty() && !kind.equals("dumb");
    }

    /** Whether to use colour: only on a terminal, and not if {@code NO_COLOR} has a value. */
    public boolean hasColour() {
        return isPresent() && System.getenv().getOrDefault("NO_COLOR", "").isEmpty();
    }

    /** The text in a style, if the stream has colour. */
    public String paint(Style style, String text) {
        return hasColour() ? "\u001b[" + style.code + "m" + text + "\u001b[0m" : text;
    }

    /** Asks for a password without echoing it; empty if there is no terminal or its input has ended. */
    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal
    public static Optional<String> askPassword(String question) {
        Console console = System.console();
        return Optional.ofNullable(console == null ? null : console.readPassword("%s: ", question))
                .map(String::new);
    }
}
