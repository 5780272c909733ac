package io.mandate.election.internal.shared;

import java.util.function.Predicate;

/**
 * Refuses a property that has been removed. Unknown system properties and variables are otherwise ignored, so a program
 * that relies on this one would change its behaviour unnoticed, and could deadlock or repeat work.
 */
public final class RemovedProperty {
    public static final String NAME = "mandate.behave-like";

    private RemovedProperty() {}

    /** Throws an {@link IllegalStateException} if the property is set. */
    public static void refuse(Predicate<String> isSet) {
        if (isSet.test(NAME)) {
            throw new IllegalStateException("the property " + NAME + " has been removed: test the application without"
                    + " it, and delete it from the system properties, the environment and the configuration");
        }
    }
}
