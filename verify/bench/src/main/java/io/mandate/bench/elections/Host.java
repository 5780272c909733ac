package io.mandate.bench.elections;

import java.io.IOException;

/** A host of an application: its connection to a store, and the candidates that campaign over it. */
interface Host extends AutoCloseable {
    /** One that campaigns, or leads. */
    interface Candidate extends AutoCloseable {
        /** Leaves the election; the next candidate may lead before this returns. */
        @Override
        void close() throws IOException;
    }

    /**
     * Campaigns from now on.
     *
     * @param leads is called when the candidate's first term begins, and returns at once
     */
    Candidate campaign(String election, Runnable leads) throws Exception;

    /** Waits until the store lists so many candidates, if this host can tell. */
    default void awaitCandidates(String election, int count) {}

    /** Closes the connection. All candidates have been closed before. */
    @Override
    void close();
}
