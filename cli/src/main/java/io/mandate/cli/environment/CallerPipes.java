package io.mandate.cli.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets a command open the pipes of process substitution, as in {@code diff <(a) <(b)}. The JVM passes on no descriptor
 * above 2, but on Linux a child can open its parent's pipes by their paths. Use this only for a command that starts
 * once, because a second start would find the pipes empty.
 */
public final class CallerPipes {
    /**
     * A descriptor's path, as bash and zsh write it, which is a whole argument or an option's value. Descriptors below
     * 10 are left alone, because the command may open those itself.
     */
    private static final Pattern DESCRIPTOR = Pattern.compile("([^=\\s]*=|@)?/(?:dev|proc/self)/fd/([1-9]\\d+)");

    private CallerPipes() {}

    /** Returns the command with a path of this process in place of each path that names one of its pipes. */
    public static List<String> reachable(List<String> command) {
        return command.stream().map(CallerPipes::reachable).toList();
    }

    private static String reachable(String argument) {
        Matcher named = DESCRIPTOR.matcher(argument);
        if (!named.matches()) {
            return argument;
        }
        try {
            Path own = Path.of("/proc/self").toRealPath().resolve("fd").resolve(named.group(2));
            // Any other file may be the JVM's own, such as a jar.
            return Files.readSymbolicLink(own).toString().startsWith("pipe:")
                    ? Objects.requireNonNullElse(named.group(1), "") + own
                    : argument;
        } catch (IOException notOpen) {
            return argument;
        }
    }
}
