package io.mandate.cli.environment;

import java.util.Map;

/**
 * The caller's locale. The launcher replaces it for the JVM, which decodes arguments, file names and the environment by
 * its locale. Processes that the JVM starts for the caller get the original back.
 */
public final class CallerLocale {
    private static final String VARIABLE = "LC_ALL";

    /**
     * '=' and the value of the caller's LC_ALL, or empty if it was not set. Absent if the launcher has not replaced it.
     */
    private static final String PROPERTY = "mandate.callerLcAll";

    private CallerLocale() {}

    /** Restores the caller's locale in the environment of a process that is about to start. */
    public static void restore(Map<String, String> environment) {
        String replaced = System.getProperty(PROPERTY);
        if (replaced == null) {
            return;
        }
        if (replaced.isEmpty()) {
            environment.remove(VARIABLE);
        } else {
            environment.put(VARIABLE, replaced.substring(1));
        }
    }
}
