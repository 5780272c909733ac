package io.mandate.cli.environment;

import io.mandate.election.spi.retry.LogText;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What editors and files of variables leave in the names and values of the environment. */
public final class Variables {
    private static final Pattern NAME = Pattern.compile("\\w*");

    private Variables() {}

    /**
     * A message for each variable that was meant to have one of the prefixes, and has a name that no shell takes. It is
     * not read in spite of that: a node that has run without it could move to another directory or cluster.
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

    /** A file from Windows leaves a carriage return at the end of each value. */
    public static String withoutReturn(String value) {
        return value.endsWith("\r") ? value.substring(0, value.length() - 1) : value;
    }
}
