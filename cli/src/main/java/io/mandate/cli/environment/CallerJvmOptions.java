package io.mandate.cli.environment;

import java.util.List;
import java.util.Map;

/**
 * Passes the caller's JVM options, such as {@code JAVA_TOOL_OPTIONS}, on to child processes. They are meant for the
 * command of {@code mandate run}, and may set its heap or an agent with a port. So the launcher saves them in other
 * variables, and leaves only their system properties to this JVM.
 */
public final class CallerJvmOptions {
    private static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
    private static final String ASIDE = "mandate_caller_";

    private CallerJvmOptions() {}

    /** Restores the caller's JVM options in the environment of a process that is about to start. */
    public static void restore(Map<String, String> environment) {
        for (String variable : VARIABLES) {
            String options = environment.remove(ASIDE + variable);
            if (options != null) {
                environment.put(variable, options);
            }
        }
    }
}
