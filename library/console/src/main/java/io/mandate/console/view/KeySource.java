package io.mandate.console.view;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Read access to a store's keys, from which the console builds its views. No method waits for the network.
 *
 * @apiNote For integrations.
 */
public interface KeySource {
    /** Keys that are on a lease, in any order. */
    Stream<StoredKey> leased();

    /** The first keys with a prefix. */
    List<StoredKey> withPrefix(String prefix, int limit);

    Optional<StoredKey> read(String key);

    /** Whether a lease may have run out, although its keys are there. */
    default boolean isUnconfirmed(long leaseId) {
        return false;
    }

    /** Whether the store has keys that this source lacks. */
    default boolean isIncomplete() {
        return false;
    }
}
