package io.mandate.election.internal;

import java.time.Duration;

/** Checks of arguments and state that the file, object and database guards share. */
public final class GuardRules {
    private static final Duration RETENTION_AGE_MIN = Duration.ofSeconds(1);

    private GuardRules() {}

    /**
     * Throws if a draft is changed after its work has returned.
     *
     * @param taken whether the work has returned, and the guard has taken the draft's content
     * @param resource what the draft changes, such as "file"
     */
    public static void requireOpenDraft(boolean taken, String resource) {
        if (taken) {
            throw new IllegalStateException("this draft was already submitted: change the " + resource
                    + " only within the work that the draft is given to, and begin another write for more");
        }
    }

    /** Throws if the retention age of operations is less than a second or more than {@code max}. */
    public static void requireRetentionAge(Duration age, Duration max) {
        if (age.compareTo(RETENTION_AGE_MIN) < 0 || age.compareTo(max) > 0) {
            throw new IllegalArgumentException("a retention of " + age + " is not between a second and " + max
                    + ": say how long after the first try a retry may come");
        }
    }
}
