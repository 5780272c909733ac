package io.mandate.election.internal;

/** The system property that gives a program the behaviour of 1230f2af, where that of 771cf597 excludes it. */
public final class Compatibility {
    private static final String PROPERTY = "mandate.behave-like";
    private static final String EARLIER = "1230f2af";

    private Compatibility() {}

    /**
     * Returns whether the property asks for the behaviour of 1230f2af.
     *
     * @throws IllegalArgumentException if it has another value
     */
    public static boolean isEarlier() {
        String value = System.getProperty(PROPERTY, "");
        if (!value.isEmpty() && !value.equals(EARLIER)) {
            throw new IllegalArgumentException("the system property " + PROPERTY + " is '" + value + "': set it to "
                    + EARLIER + ", or leave it out");
        }
        return !value.isEmpty();
    }
}
