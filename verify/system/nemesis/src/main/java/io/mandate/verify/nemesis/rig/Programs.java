package io.mandate.verify.nemesis.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Runs the system's programs, without a shell. */
public final class Programs {
    private record Ended(int code, String output) {}

    private Programs() {}

    /** Returns what the program has printed, and fails with that if the program does. */
    public static String run(Object... command) {
        Ended ended = execute(command);
        if (ended.code != 0) {
            throw new IllegalStateException(
                    Arrays.toString(command) + " ended with code " + ended.code + ": " + ended.output.strip());
        }
        return ended.output;
    }

    /** The path of a program of the JDK that runs this code. */
    public static String ofJdk(String program) {
        return Path.of(System.getProperty("java.home"), "bin", program).toString();
    }

    /** Returns whether the program has succeeded. */
    public static boolean attempt(Object... command) {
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
