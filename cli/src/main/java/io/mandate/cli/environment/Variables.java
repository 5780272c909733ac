package io.mandate.cli.environment;

import io.mandate.election.spi.retry.LogText;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Handles the stray characters that editors and env files leave in the names and values of environment variables. */
public final class Variables {
    private static final Pattern NAME = Pattern.compile("\\w*");

    private Variables() {}

    /**
     * Returns an error message for each variable that seems meant to have one of the prefixes, but whose name no shell
     * accepts. The name is not silently repaired, because a node that has run without the variable could then switch to
     * another directory or cluster.
     */
    public static List<String> misnamed(Map<String, String> environment, String... prefixes) {
        String meant = "(?s)[^!-~]*(export\\s+)?(" + String.join("|", prefixes) + ").*";
        return Stream.concat(environment.keySet().stream(), DroppedVariables.names(environment))
                .filter(name -> !NAME.matcher(name).matches() && name.matches(meant))
                .distinct()
                .sorted()
                .map(name -> "environment variable \"" + LogText.escaped(name) + "\" has " + fault(name))
                .toList();
    }

    private static String fault(String name) {
        if (name.startsWith("\uFEFF")) {
            return "a byte order mark before its name: save the file that sets it as UTF-8 without one";
        }
        return name.chars().anyMatch(letter -> letter == '\t' || Character.isSpaceChar(letter))
                ? "a space in its name: write NAME=VALUE, with nothing before or after the name"
                : "other characters than letters, digits and underscores in its name: remove them";
    }

    /** Removes the carriage return that an env file from Windows leaves at the end of a value. */
    public static String withoutReturn(String value) {
        return value.endsWith("\r") ? value.substring(0, value.length() - 1) : value;
    }
}
