package io.mandate.cli.environment;

import java.util.Map;

/**
 * The caller's locale. The launcher replaces it for the JVM, which decodes arguments, file names and the environment by
 * its locale. Processes that the JVM starts for the caller get the original back.
 */
public final class CallerLocale {
    private static final String VARIABLE = "LC_ALL";

    /**
     * The system property in which the launcher saves the caller's LC_ALL: '=' and the value, or an empty string if
     * LC_ALL was not set. The property is absent if the launcher has not replaced the locale.
     */
    private static final String PROPERTY = "mandate.callerLcAll";

    private CallerLocale() {}

    /** Restores the caller's locale in the environment of a process that is about to start. */
    static void restore(Map<String, String> environment) {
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
