package io.mandate.spring.boot;

import io.mandate.election.spi.Frameworks;
import org.springframework.core.env.Environment;

/**
 * Reads the compatibility switch {@value #PROPERTY}, which restores the behaviour of an earlier release. It is normally
 * a system property. The value 0.0.3 affects only the starter, so it is also accepted in the application's Spring
 * properties.
 */
final class BehaveLike {
    private static final String PROPERTY = "mandate.behave-like";
    private static final String RELEASE = "0.0.3";

    private BehaveLike() {}

    /** Whether a lock or a leader-only call ends with its method, even within the caller's transaction. */
    static boolean releasesAtReturn(Environment environment) {
        String value = environment.getProperty(PROPERTY, "");
        try {
            if (!value.isEmpty() && !value.equals(RELEASE) && !value.equals(System.getProperty(PROPERTY))) {
                throw new IllegalArgumentException("the property " + PROPERTY + " is '" + value + "', but only "
                        + RELEASE + " has an effect outside the system properties");
            }
            return Frameworks.behavesLike(RELEASE) || value.equals(RELEASE);
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(
                    refused, "Set " + PROPERTY + " to " + RELEASE + ", or pass it to the JVM with -D.");
        }
    }
}
