package io.mandate.verify.simulation.guard;

import io.mandate.election.Term;
import java.util.List;

/**
 * A list of entries to which leaders append through one of the library's guards. The resource is simulated or in
 * memory. Confined to one thread.
 */
interface GuardedLedger extends AutoCloseable {
    /** The entry of an operation, with the token of the leader that wrote it. */
    record Entry(long token, String operation) {}

    /** The guard of one process: two processes share only the resource. */
    interface Writer {
        /**
         * Applies an operation once: appends its entry.
         *
         * @param term the term that the guard is given
         * @param entry has the leader's own token
         * @return how many entries there were before the operation was first applied
         * @throws io.mandate.election.guard.StaleTokenException if the guard refuses
         * @throws ProcessDied if the process dies within the write
         */
        String append(Term term, Entry entry) throws Exception;
    }

    /** The process died within a write: whether the write took effect is unknown. */
    final class ProcessDied extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ProcessDied() {
            super("the simulation has killed the process", null, false, false);
        }
    }

    /** The guard of a process that has just started. */
    Writer open();

    /** The entries of the resource, oldest first. */
    List<Entry> entries();

    @Override
    void close();
}
