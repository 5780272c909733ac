package io.mandate.cli.arguments;

import picocli.CommandLine;

/** Configures picocli to take arguments literally. By default it interprets some of them. */
public final class LiteralArguments {
    private LiteralArguments() {}

    /**
     * Turns off files with arguments ({@code @name}) and clusters of short options ({@code -hello} as h, e, l, l, o).
     */
    public static CommandLine of(CommandLine commandLine) {
        return commandLine.setExpandAtFiles(false).setPosixClusteredShortOptionsAllowed(false);
    }
}
