package io.mandate.election.guard;

import org.jspecify.annotations.Nullable;

/**
 * The result of a write upon an expected version. Both results have the version that exists now, which the next write
 * can expect.
 *
 * @param <V> a version of the resource
 */
public sealed interface GuardedWrite<V> {
    /** The version that exists now; null if the resource does not exist. */
    @Nullable
    V present();

    /**
     * The write took effect.
     *
     * @param present what was written
     */
    record Written<V>(V present) implements GuardedWrite<V> {}

    /**
     * The resource did not have the expected version. Nothing was written.
     *
     * @param present what it has instead; null if it does not exist
     */
    record Conflict<V>(@Nullable V present) implements GuardedWrite<V> {}
}
