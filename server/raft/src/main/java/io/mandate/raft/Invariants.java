package io.mandate.raft;

import java.util.Locale;

/**
 * The assertions of the core. They are always on, because a member that goes on in a state that cannot be may lose what
 * was committed. Each one states what only a bug can break: no message that is stale, repeated or out of order does.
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
