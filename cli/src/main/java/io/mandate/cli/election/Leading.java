package io.mandate.cli.election;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.spi.TermVariables;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Helpers for the commands that lead an election or hold a lock. */
final class Leading {
    private Leading() {}

    static Map<String, String> environment(Term term, OpenStore store) {
        Map<String, String> variables = new HashMap<>(TermVariables.of(term, System.getenv()));
        variables.put("MANDATE_STORE", store.addresses());
        return variables;
    }

    /**
     * Waits until this process leads. Empty if the process was asked to end: that closes its elections, and the signal
     * determines the exit code.
     */
    static Optional<Leadership> lead(Election election) throws InterruptedException, ExecutionException {
        try {
            return Optional.of(election.lead().get());
        } catch (IllegalStateException closed) {
            return Optional.empty();
        }
    }

    /** Waits until the holder is asked to resign or the term has ended, and returns whether it was asked. */
    static boolean awaitRequestOrEnd(Term term) throws InterruptedException {
        try {
            term.resignRequested().get();
            return true;
        } catch (ExecutionException ended) {
            return false;
        }
    }
}
