package io.mandate.spring.boot;

import io.mandate.election.Term;
import io.mandate.election.internal.run.RunContext;

/**
 * Gives access to the term in which the current thread works. A term is available in {@link LeaderOnly},
 * {@link LeaderScheduled} and {@link WithLock} methods, in the {@code start} and {@code stop} methods of leader-only
 * beans, and in listeners of leadership events.
 *
 * <p>The term stays the same for the whole call, even if the instance loses the election and wins it again meanwhile.
 * In a Kotlin {@code suspend} function, the term follows the coroutine from thread to thread. Reactor operators must
 * read the term from their Reactor context instead, under the key {@code Term.class}.
 *
 * @apiNote For applications with jobs.
 */
public final class CurrentTerm {
    private CurrentTerm() {}

    /**
     * Returns the term of the current call. If such calls are nested, returns the term of the innermost call.
     *
     * @throws IllegalStateException if the current thread is in none of the places that have a term
     */
    public static Term get() {
        return RunContext.current()
                .terms()
                .innermost()
                .orElseThrow(() -> new IllegalStateException(
                        "this thread has no current term: call a @LeaderOnly method of another bean, or pass"
                                + " the term to this thread"));
    }
}
