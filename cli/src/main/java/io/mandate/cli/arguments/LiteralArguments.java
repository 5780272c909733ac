package io.mandate.cli.arguments;

import picocli.CommandLine;

/** Passes arguments on as they are: picocli interprets some of them by default. */
public final class LiteralArguments {
    private LiteralArguments() {}

    /**
     * Turns off files with arguments ({@code @name}) and clusters of short options ({@code -hello} as h, e, l, l, o).
     */
    public static CommandLine of(CommandLine commandLine) {
        return commandLine.setExpandAtFiles(false).setPosixClusteredShortOptionsAllowed(false);
    }
}
