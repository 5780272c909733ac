package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The calls of lasting work to which a thread belongs, directly or as a task that they have handed over. Thread-safe.
 *
 * @param calls for each call, whether it has returned
 */
public record LastingWork(Term term, List<AtomicBoolean> calls) {
    /**
     * Returns this work with one more call, and without those that have returned, since a chain of tasks may not end.
     */
    LastingWork with(AtomicBoolean call) {
        return new LastingWork(
                term,
                Stream.concat(calls.stream().filter(returned -> !returned.get()), Stream.of(call))
                        .toList());
    }

    /** Whether all calls have returned, so that the thread runs a task which has outlived them. */
    public boolean isOutlived() {
        return calls.stream().allMatch(AtomicBoolean::get);
    }
}
