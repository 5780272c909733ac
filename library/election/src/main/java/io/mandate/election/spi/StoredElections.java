package io.mandate.election.spi;

import io.mandate.election.Term;
import io.mandate.election.TermRecord;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.history.TermHistory;
import io.mandate.election.internal.origin.Origins;
import io.mandate.election.internal.queue.ElectionQueue;
import io.mandate.election.internal.queue.Names;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reads an election from a store without joining it. No method blocks, writes or repeats a request. A stage fails with
 * a {@link StoreException} if the store does, and may complete on a thread of the store. Thread-safe.
 *
 * <p>In a candidate's entry, {@link Entry#value} is its name, {@link Entry#creation} the fencing token with which it
 * leads or will lead unless the election was moved (see {@link #tokenOffset}), and {@link Entry#leaseId} the lease of
 * its process. A store without leases of its own keeps the entry of a dead candidate until another candidate has seen
 * the lease end.
 */
public final class StoredElections {
    private StoredElections() {}

    /**
     * Refuses a name that no election can have, so that a tool can do so before it opens a store.
     *
     * @throws IllegalArgumentException that names the input, the bound and the remedy
     */
    public static void requireName(String election) {
        Names.requireElection(election);
    }

    /** The first of the {@link #candidates}, usually by a read of one key; empty if there is none. */
    public static CompletionStage<Optional<Entry>> leader(LeaseStore store, String election) {
        return ElectionQueue.first(store, election);
    }

    /**
     * The candidates in the order in which they lead, by a linearizable read. Only the first
     * {@value LeaseStore#LIST_MAX} keys that begin with the election's name and a slash are examined; the stage fails
     * if there are so many and none is a candidate's.
     */
    public static CompletionStage<List<Entry>> candidates(LeaseStore store, String election) {
        return ElectionQueue.all(store, election);
    }

    /**
     * Returns what the tokens of an election have more than the creations of its candidates' entries. That is 0 unless
     * the election was {@linkplain io.mandate.election.ElectionMove moved} to this store, and also if the caller may
     * not read the store's moves.
     */
    public static CompletionStage<Long> tokenOffset(LeaseStore store, String election) {
        return Origins.readOrNone(store)
                .thenApply(origins -> origins.of(election).offset());
    }

    /** Returns the {@link Entry#creation} of the entry by which a term leads. */
    public static long creationOf(Term term) {
        return TermAccess.stateOf(term).origin().creation();
    }

    /**
     * The last terms, the latest first; empty if none was recorded.
     *
     * @throws IllegalArgumentException as {@link #requireName}
     */
    public static CompletionStage<List<TermRecord>> history(LeaseStore store, String election) {
        return TermHistory.read(store, election);
    }
}
