package io.mandate.election.store;

import org.jspecify.annotations.Nullable;

/** The result of a compare-and-set. */
public sealed interface CasResult {
    /** The key was written; this is its entry now. */
    record Written(Entry entry) implements CasResult {}

    /**
     * The key did not have the expected version.
     *
     * @param present the present entry; null if there is no such key
     */
    record Refused(@Nullable Entry present) implements CasResult {}

    /** The lease has ended; nothing was written. */
    record NoSuchLease() implements CasResult {}
}
