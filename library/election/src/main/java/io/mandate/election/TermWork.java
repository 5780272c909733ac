package io.mandate.election;

import org.jspecify.annotations.Nullable;

/**
 * Work that runs while a candidate leads, and returns a result.
 *
 * @param <T> the type of the result
 * @apiNote For applications.
 */
@FunctionalInterface
public interface TermWork<T extends @Nullable Object> {
    /**
     * Does the work in the given term. The work runs on a separate thread, which is interrupted when the term ends.
     * When this method returns, the work is done and the election is released. If the term had ended by then, the work
     * runs again in the candidate's next term.
     *
     * @throws Exception if the work fails. The campaign then ends, and the caller gets a {@link WorkFailedException}
     *     with this cause. If the term had ended, or the exception is a {@link TermEndedException}, the work runs again
     *     instead
     */
    T run(Term term) throws Exception;
}
