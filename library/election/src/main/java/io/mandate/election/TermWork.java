package io.mandate.election;

import org.jspecify.annotations.Nullable;

/**
 * Work of the leader that returns a result.
 *
 * @param <T> the result
 */
@FunctionalInterface
public interface TermWork<T extends @Nullable Object> {
    /**
     * Runs on a thread of its own, which is interrupted when the term is over. When it returns, the work is done and
     * the election is released. If the term was over by then, the work runs again in the next term.
     *
     * @throws Exception ends the campaign and is the cause of the caller's {@link WorkFailedException}, unless the term
     *     was over
     */
    T run(Term term) throws Exception;
}
