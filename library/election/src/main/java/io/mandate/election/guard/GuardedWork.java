package io.mandate.election.guard;

import org.jspecify.annotations.Nullable;

/**
 * The change that a guarded write makes.
 *
 * @param <R> the type that the work acts on; the object is valid only until {@link #run} returns
 * @param <T> the type of the result
 * @apiNote For applications.
 */
@FunctionalInterface
public interface GuardedWork<R, T extends @Nullable Object> {
    /**
     * Changes the resource, and returns a result. The guard retries this method after a conflict with another writer,
     * so the method should have no other side effects.
     *
     * @throws Exception if the work fails; the guard then rolls back all changes to the resource. The caller of the
     *     guard gets an unchecked exception unchanged, and a checked exception as the cause of a {@link GuardException}
     */
    T run(R resource) throws Exception;
}
