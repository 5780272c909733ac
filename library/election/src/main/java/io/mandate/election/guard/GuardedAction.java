package io.mandate.election.guard;

/**
 * The change that a guarded write makes, for work without a result. The rules of {@link GuardedWork} apply.
 *
 * @param <R> the type that the work acts on; the object is valid only until {@link #run} returns
 * @apiNote For applications.
 */
@FunctionalInterface
public interface GuardedAction<R> {
    /**
     * Changes the resource, as {@link GuardedWork#run} describes.
     *
     * @throws Exception if the work fails; the guard then rolls back all changes to the resource
     */
    void run(R resource) throws Exception;
}
