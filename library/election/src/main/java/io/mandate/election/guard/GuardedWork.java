package io.mandate.election.guard;

import org.jspecify.annotations.Nullable;

/**
 * What a guarded write does.
 *
 * @param <R> what it acts on, lent until {@link #run} returns
 * @param <T> the result
 */
@FunctionalInterface
public interface GuardedWork<R, T extends @Nullable Object> {
    /**
     * Changes the resource. Runs again if another writer was faster, so it should have no other effects.
     *
     * @throws Exception undoes all changes. The caller of the guard gets an unchecked exception as it is, and a checked
     *     one as the cause of a {@link GuardException}
     */
    T run(R resource) throws Exception;
}
