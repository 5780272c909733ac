package io.mandate.cli.environment;

import java.util.List;
import java.util.Map;

/**
 * The caller's options for every JVM. They are meant for the command of {@code mandate run}, and may name its heap or
 * an agent with a port. So the launcher puts them aside, and leaves only system properties to this JVM.
 */
public final class CallerJvmOptions {
    private static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
    private static final String ASIDE = "mandate_caller_";

    private CallerJvmOptions() {}

    /** Restores them in the environment of a process that is about to start. */
    public static void restore(Map<String, String> environment) {
        for (String variable : VARIABLES) {
            String options = environment.remove(ASIDE + variable);
            if (options != null) {
                environment.put(variable, options);
            }
        }
    }
}
