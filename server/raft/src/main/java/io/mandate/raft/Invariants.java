package io.mandate.raft;

import java.util.Locale;

/**
 * The assertions of the Raft core. They are always enabled, because a member that continues in an impossible state may
 * lose committed entries. Only a bug can violate one; stale, duplicated or reordered messages cannot.
 *
 * <p>The values are passed as numbers and the text is made on failure only, so a check allocates nothing.
 */
final class Invariants {
    private Invariants() {}

    /** Throws an {@link AssertionError} unless the invariant holds; {@code broken} has a {@code %d} for the value. */
    static void check(boolean holds, String broken, long value) {
        if (!holds) {
            throw new AssertionError(String.format(Locale.ROOT, broken, value));
        }
    }

    /** As above, with two values. */
    static void check(boolean holds, String broken, long first, long second) {
        if (!holds) {
            throw new AssertionError(String.format(Locale.ROOT, broken, first, second));
        }
    }
}
