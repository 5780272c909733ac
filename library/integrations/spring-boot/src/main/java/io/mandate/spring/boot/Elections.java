package io.mandate.spring.boot;

import io.mandate.election.ElectionBuilder;

/** Describes elections and locks with the application's store and its properties {@code mandate.*}. Thread-safe. */
@FunctionalInterface
public interface Elections {
    /**
     * A new builder, as in {@code elections.named("import").lock()}. What it makes is closed with the application at
     * the latest.
     *
     * @param name that of the election or lock
     */
    ElectionBuilder named(String name);
}
