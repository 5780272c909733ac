package io.mandate.election.spi;

import io.mandate.election.Schedule;
import io.mandate.election.Term;
import io.mandate.election.TermRecord;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.origin.Clearance;
import io.mandate.election.internal.elections.origin.MoveRecord;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.elections.queue.Names;
import io.mandate.election.internal.jobs.rules.ScheduleText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Reads an election from a store without joining the election. No method blocks, writes a key or retries a request. A
 * stage fails with a {@link StoreException} if the store fails, and may complete on a thread of the store. This class
 * is thread-safe.
 *
 * <p>In the entry of a candidate, {@link Entry#value} is the candidate's name, and {@link Entry#leaseId} is the lease
 * of its process. {@link Entry#creation} plus the {@link #tokenOffset} is the fencing token with which the candidate
 * leads or will lead. A store without native leases keeps the entry of a dead candidate until another candidate has
 * seen the lease expire.
 *
 * @apiNote For integrations.
 */
public final class StoredElections {
    private StoredElections() {}

    /**
     * Checks that a string is a valid name of an election, so that a tool can refuse the name before it opens a store.
     *
     * @throws IllegalArgumentException if the name is invalid; the message gives the name, the rule and the remedy
     */
    public static void requireName(String election) {
        Names.requireElection(election);
    }

    /**
     * Reads the entry of the leader, which is the first of the {@link #candidates}; this usually takes a read of one
     * key. The result is empty if the election has no candidate.
     */
    public static CompletionStage<Optional<Entry>> leader(LeaseStore store, String election) {
        return ElectionQueue.first(store, election);
    }

    /**
     * Reads the entries of the candidates in the order in which they lead, by a linearizable read. Only the first
     * {@value LeaseStore#LIST_MAX} keys that begin with the election's name and a slash are examined. The stage fails
     * if that limit is reached and none of the keys belongs to a candidate.
     */
    public static CompletionStage<List<Entry>> candidates(LeaseStore store, String election) {
        return ElectionQueue.all(store, election);
    }

    /**
     * Reads the offset that turns the creation version of a candidate's entry into its fencing token. The offset is 0
     * unless the election was {@linkplain io.mandate.election.ElectionMove moved} to this store. The result is also 0
     * if the caller has no permission to read the store's moves.
     */
    public static CompletionStage<Long> tokenOffset(LeaseStore store, String election) {
        return Origins.readOrNone(store)
                .thenApply(origins -> origins.of(election).offset());
    }

    /**
     * Reads which of the given locks this process cannot acquire, because a move has taken them to a store that this
     * process does not follow. The result maps each such name to a text that names the move. It is empty if the caller
     * has no permission to read the store's moves.
     */
    public static CompletionStage<Map<String, String>> lostLocks(LeaseStore store, List<String> locks) {
        Map<String, String> lost = new ConcurrentSkipListMap<>();
        return Origins.readOrNone(store)
                .thenCompose(origins -> RequestLimits.oneByOne(
                        locks.stream()
                                .filter(lock -> origins.of(lock).movedAway().isPresent())
                                .toList(),
                        lock -> new Clearance(store, lock, Clearance.Kind.LOCK)
                                .decide(origins, Instant.now())
                                .thenAccept(verdict -> {
                                    if (verdict instanceof Clearance.Elsewhere elsewhere
                                            && elsewhere.pair().isEmpty()) {
                                        lost.put(lock, elsewhere.why());
                                    }
                                })))
                .thenApply(decided -> lost);
    }

    /**
     * Reads whether the move with this name, whose target is this store, has searched its source for locks that are
     * still held. A move whose record does not say so has not searched. The result is false if the store's moves cannot
     * be read.
     */
    public static CompletionStage<Boolean> hasCarriedLocks(LeaseStore store, String move) {
        return Origins.readOrNone(store)
                .thenApply(origins -> origins.transits().stream()
                        .anyMatch(transit -> transit.move().equals(move)));
    }

    /**
     * Reads the names that a move has brought to the store. The result is empty if the store's moves cannot be read.
     */
    public static CompletionStage<List<String>> namesMovedBy(LeaseStore store, String move) {
        return Origins.readOrNone(store)
                .thenApply(origins -> origins.moves().stream()
                        .map(MoveRecord::election)
                        .filter(election -> origins.wasMade(election, move))
                        .toList());
    }

    /** Returns the text by which {@link io.mandate.election.JobStatus#schedule} describes a schedule. */
    public static String textOf(Schedule schedule) {
        return ScheduleText.of(schedule);
    }

    /** Returns the {@link Entry#creation} of the entry with which the term's candidate leads. */
    public static long creationOf(Term term) {
        return TermAccess.stateOf(term).origin().creation();
    }

    /**
     * Reads the most recent terms of an election, newest first. The list is empty if no term was recorded.
     *
     * @throws IllegalArgumentException if the name does not pass {@link #requireName}
     */
    public static CompletionStage<List<TermRecord>> history(LeaseStore store, String election) {
        return TermHistory.read(store, election);
    }
}
