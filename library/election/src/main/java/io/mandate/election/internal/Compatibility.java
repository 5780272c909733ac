package io.mandate.election.internal;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reads the system property {@code mandate.behave-like}, which lists releases. Naming a release restores the behaviour
 * that the next release changed. The entries are independent: naming 0.0.2 does not imply 0.0.3, because the program
 * may rely on the changes of 0.0.4.
 */
public final class Compatibility {
    private static final String PROPERTY = "mandate.behave-like";

    /** Each release by its number and by its commit. */
    private static final Map<String, String> RELEASES =
            Map.of("0.0.2", "0.0.2", "1230f2af", "0.0.2", "0.0.3", "0.0.3", "771cf597", "0.0.3");

    private Compatibility() {}

    /** Returns whether the property names release 0.0.2. */
    public static boolean isEarlier() {
        return names("0.0.2");
    }

    /**
     * Returns whether the property names a release.
     *
     * @throws IllegalArgumentException if it names one that is unknown
     */
    public static boolean names(String release) {
        String value = System.getProperty(PROPERTY, "");
        Set<String> named = new HashSet<>();
        for (String name : value.isEmpty() ? new String[0] : value.split(",", -1)) {
            String known = RELEASES.get(name.strip());
            if (known == null) {
                throw new IllegalArgumentException("the system property " + PROPERTY + " is '" + value
                        + "': set it to 0.0.2, to 0.0.3, or to both with a comma, or leave it out");
            }
            named.add(known);
        }
        return named.contains(release);
    }
}
