package io.mandate.election.internal.run;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.TermAccess;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Work that goes on after its term, until another instance has replaced that term (invariant J10). Thread-safe.
 *
 * @param calls for each call of the work to which a thread belongs, whether it has returned
 */
public record Lasting(Term term, Kind kind, List<AtomicBoolean> calls) {
    /** How a thread belongs to the work. */
    public enum Kind {
        /** It makes a guarded call, or runs a task that the work has handed over. */
        CALL,
        /** It runs the job itself, whose results are not cancelled at the end of the term. */
        RUN,
        /** It runs the job in a test, where only the guard may stop a replaced leader. */
        CHECK
    }

    /** Whether the work may still make calls in its term. */
    public boolean goesOn() {
        return kind == Kind.CHECK
                || !(TermAccess.stateOf(term).lineage().isReplaced(term)
                        || (term.ended().isDone() && term.ended().join() == TermEnd.RESIGNED));
    }

    public boolean hasReturned() {
        return calls.stream().allMatch(AtomicBoolean::get);
    }

    /** Whether the thread runs a task that has outlived the work which handed it over. */
    public boolean isOutlived() {
        return kind == Kind.CALL && hasReturned();
    }

    /** Whether a term has lasting work or tasks of it, on any thread. */
    public static boolean existsIn(Term term) {
        return TermAccess.stateOf(term).lineage().hasLastingWork(term);
    }

    /**
     * Returns this work with one more call, and without those that have returned, since a chain of tasks may not end.
     */
    Lasting with(AtomicBoolean call) {
        return new Lasting(
                term,
                kind,
                Stream.concat(calls.stream().filter(returned -> !returned.get()), Stream.of(call))
                        .toList());
    }

    Lasting forTask() {
        return new Lasting(term, Kind.CALL, calls);
    }
}
