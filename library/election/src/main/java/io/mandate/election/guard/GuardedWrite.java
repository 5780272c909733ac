package io.mandate.election.guard;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a conditional write, which takes effect only if the resource has an expected version. Both outcomes
 * carry the current version, which the next write can expect.
 *
 * @param <V> the type of a version of the resource
 * @apiNote For applications.
 */
public sealed interface GuardedWrite<V> {
    /** Returns the version that the resource had when the write ended, or null if the resource does not exist. */
    @Nullable
    V present();

    /**
     * The outcome of a write that took effect.
     *
     * @param present the version that was written
     * @param <V> the type of the resource's versions
     */
    record Written<V>(V present) implements GuardedWrite<V> {}

    /**
     * The outcome of a write that found another version than the expected one. Nothing was written.
     *
     * @param present the version that the resource has instead; null if the resource does not exist
     * @param <V> the type of the resource's versions
     */
    record Conflict<V>(@Nullable V present) implements GuardedWrite<V> {}
}
