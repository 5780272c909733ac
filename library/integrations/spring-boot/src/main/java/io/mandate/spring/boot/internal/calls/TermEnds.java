package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Registers callbacks for the end of a term, and lets them be unregistered. A callback on {@link Term#ended()} cannot
 * be removed, so one for each call would leak memory in a term that lasts for months. Thread-safe.
 */
final class TermEnds {
    private static final Map<Term, Set<Runnable>> ACTIONS = new ConcurrentHashMap<>();

    private TermEnds() {}

    /**
     * Runs an action when the term ends, possibly twice.
     *
     * @return a task that unregisters the action
     */
    static Runnable whenOver(Term term, Runnable action) {
        Set<Runnable> fresh = ConcurrentHashMap.newKeySet();
        Set<Runnable> actions = Objects.requireNonNullElse(ACTIONS.putIfAbsent(term, fresh), fresh);
        actions.add(action);
        if (actions == fresh) {
            term.ended().thenRun(() -> {
                ACTIONS.remove(term, fresh);
                fresh.forEach(Runnable::run);
            });
        } else if (term.ended().isDone()) {
            action.run();
        }
        return () -> actions.remove(action);
    }
}
