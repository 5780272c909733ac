package io.mandate.election;

/** Work of the leader that returns no result; otherwise as {@link TermWork}. */
@FunctionalInterface
public interface TermAction {
    /**
     * Runs as {@link TermWork#run}.
     *
     * @throws Exception as {@link TermWork#run}
     */
    void run(Term term) throws Exception;
}
