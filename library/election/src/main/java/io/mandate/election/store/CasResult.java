package io.mandate.election.store;

import org.jspecify.annotations.Nullable;

/**
 * The result of a compare-and-set.
 *
 * @apiNote For integrations.
 */
public sealed interface CasResult {
    /**
     * The key was written.
     *
     * @param entry the new entry of the key
     */
    record Written(Entry entry) implements CasResult {}

    /**
     * The key did not have the expected version, and nothing was written.
     *
     * @param present the current entry of the key; null if the key does not exist
     */
    record Refused(@Nullable Entry present) implements CasResult {}

    /** The lease has ended or never existed, and nothing was written. */
    record NoSuchLease() implements CasResult {}
}
