package io.mandate.election.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Reads the switch {@code mandate.behave-like}, which lists releases. Naming a release restores the behaviour that the
 * next release changed. The entries are independent: naming 0.0.2 does not imply 0.0.3, because the program may rely on
 * the changes of 0.0.4. The switch is a system property, to which a framework can add from its own configuration.
 */
public final class Compatibility {
    private static final String PROPERTY = "mandate.behave-like";

    /** Maps each release's number, and also its commit id, to the release's number. */
    private static final Map<String, String> RELEASES = Map.of(
            "0.0.2",
            "0.0.2",
            "1230f2af",
            "0.0.2",
            "0.0.3",
            "0.0.3",
            "771cf597",
            "0.0.3",
            "0.0.4",
            "0.0.4",
            "076d16a0",
            "0.0.4",
            "0.0.5",
            "0.0.5",
            "2f435b65",
            "0.0.5");

    /** The releases that frameworks have added. A release is listed as often as it was added. */
    private static final List<String> ADDED = new CopyOnWriteArrayList<>();

    private Compatibility() {}

    /** Returns whether the switch names release 0.0.2. */
    public static boolean isEarlier() {
        return names("0.0.2");
    }

    /**
     * Returns whether the switch names a release.
     *
     * @throws IllegalArgumentException if the system property names an unknown release
     */
    public static boolean names(String release) {
        String value = System.getProperty(PROPERTY, "");
        Set<String> named = new HashSet<>(ADDED);
        for (String name : value.isEmpty() ? new String[0] : value.split(",", -1)) {
            String known = RELEASES.get(name.strip());
            if (known == null) {
                throw new IllegalArgumentException("the system property " + PROPERTY + " is '" + value
                        + "': set it to a release from 0.0.2 to 0.0.5, or to several with commas, or leave it out");
            }
            named.add(known);
        }
        return named.contains(release);
    }

    /** Adds a release to the switch for the whole process, and returns an action that removes it again. */
    public static Runnable add(String release) {
        if (!RELEASES.containsValue(release)) {
            throw new IllegalArgumentException(
                    "there is no behaviour of release '" + release + "': name 0.0.2 to 0.0.5");
        }
        ADDED.add(release);
        return () -> ADDED.remove(release);
    }
}
