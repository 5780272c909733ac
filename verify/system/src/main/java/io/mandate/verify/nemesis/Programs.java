package io.mandate.verify.nemesis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Runs the system's programs, without a shell. */
final class Programs {
    private record Ended(int code, String output) {}

    private Programs() {}

    /** Returns what the program has printed, and fails with that if the program does. */
    static String run(Object... command) {
        Ended ended = execute(command);
        if (ended.code != 0) {
            throw new IllegalStateException(
                    Arrays.toString(command) + " ended with code " + ended.code + ": " + ended.output.strip());
        }
        return ended.output;
    }

    /** Returns whether the program has succeeded. */
    static boolean attempt(Object... command) {
        return execute(command).code == 0;
    }

    private static Ended execute(Object... command) {
        List<String> words = Arrays.stream(command).map(Object::toString).toList();
        try {
            Process process =
                    new ProcessBuilder(words).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Ended(process.onExit().join().exitValue(), output);
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot run " + words, failure);
        }
    }
}
