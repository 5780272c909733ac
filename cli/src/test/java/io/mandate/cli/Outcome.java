package io.mandate.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;

/** The result of a command that ran in this JVM. */
record Outcome(int exitCode, List<String> out, String err) {
    static Outcome of(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.commandLine(arguments)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
        return new Outcome(exitCode, out.toString().lines().toList(), err.toString());
    }

    /** Runs a command of elections on a store, with a timeout that suits a busy machine. */
    static Outcome onStore(String url, String command, String... arguments) {
        return of(Stream.concat(Stream.of(command, "--store", url, "--timeout", "30s"), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
