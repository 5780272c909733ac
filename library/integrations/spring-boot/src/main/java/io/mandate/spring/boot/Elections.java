package io.mandate.spring.boot;

import io.mandate.election.ElectionBuilder;

/**
 * A bean that returns builders for elections and locks, configured with the application's store and its
 * {@code mandate.*} properties. It is thread-safe.
 *
 * @apiNote For applications.
 */
@FunctionalInterface
public interface Elections {
    /**
     * Returns a new builder for an election or a lock, as in {@code elections.named("import").lock()}. Elections and
     * locks from this builder are closed when the application shuts down, unless you close them earlier.
     *
     * @param name the name of the election or lock
     */
    ElectionBuilder named(String name);
}
