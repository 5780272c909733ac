package io.mandate.election.internal.moves;

import io.mandate.election.internal.elections.candidate.HeldTerm;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One end of a move: an election or lock name in the source or the target store, with the operations that a
 * {@link MoveAttempt} performs there. Each write of a value first checks that the attempt still leads the elections
 * that it has taken. Thread-safe.
 */
record Side(LeaseStore store, String name, ElectionHolds holds) {
    /** The token that marks a job as moved away. No leader runs a job whose token is larger than its own. */
    static final long TOKEN_OF_DEPARTED = Long.MAX_VALUE;

    /**
     * What the attempt read of a side while it led the side's elections.
     *
     * @param creation the creation version of a key that the move has just created in the name's queue
     * @param led the {@link #elections} that the move leads
     */
    record State(Origins origins, Map<String, JobRecord> jobs, long creation, long largestToken, List<String> led) {}

    /**
     * Returns the name of the election by which the movers of this name exclude each other. It is a separate election,
     * because leading the moved name itself would block the callers of a lock.
     */
    String movers() {
        return Origins.PREFIX + "movers/" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    CompletionStage<HeldTerm> excludeOtherMovers() {
        return holds.hold(store, movers());
    }

    CompletionStage<Map<String, JobRecord>> jobs() {
        return new JobAdmin(store, name, Instant::now).records();
    }

    /**
     * Returns this election and the elections of its spread jobs. The list is empty for a lock, which has neither jobs
     * nor a history.
     */
    CompletionStage<List<String>> elections() {
        return jobs().thenCombine(
                        store.read(TermHistory.key(name)),
                        (jobs, history) -> Stream.concat(
                                        Stream.of(name).filter(itself -> history.isPresent() || !jobs.isEmpty()),
                                        jobs.entrySet().stream().map(this::electionOf))
                                .distinct()
                                .toList());
    }

    /** Returns the election whose leader runs a job. */
    private String electionOf(Map.Entry<String, JobRecord> job) {
        return JobKeys.isSpread(job.getValue().holder().election(), job.getKey())
                ? new JobKeys(name, job.getKey()).spreadElection()
                : name;
    }

    /** Waits for the terms of all {@link #elections}, so that no run is under way, and then reads the side. */
    CompletionStage<State> hold() {
        return elections()
                .thenCompose(all -> RequestLimits.oneByOne(all, election -> holds.hold(store, election)))
                .thenCompose(terms -> terms.isEmpty()
                        ? probe().thenCompose(creation -> read(terms, creation))
                        : read(terms, terms.get(0).origin().creation()));
    }

    private CompletionStage<State> read(List<HeldTerm> terms, long creation) {
        return Origins.read(store).thenCombine(jobs(), (origins, jobs) -> {
            long largestToken = Stream.concat(
                            terms.stream().map(HeldTerm::token),
                            jobs.values().stream().map(job -> job.holder().token()))
                    .filter(token -> token != TOKEN_OF_DEPARTED)
                    .reduce(origins.of(name).token(creation), Math::max);
            List<String> led = terms.stream().map(HeldTerm::election).toList();
            return new State(origins, jobs, creation, largestToken, led);
        });
    }

    /**
     * Returns the store's current creation version, from which a lock's largest token follows. It gets the version by
     * creating and deleting a temporary key beside the lock's queue, on the mover's lease.
     */
    private CompletionStage<Long> probe() {
        return ElectionQueue.first(store, movers()).thenCompose(mover -> {
            holds.requireValid();
            Entry own = mover.orElseThrow(() -> new StoreException("the key of the mover was deleted"));
            String key = CandidateKeys.prefix(name) + "move-" + own.creation();
            return store.compareAndSet(key, 0, "", own.leaseId()).thenCompose(result -> {
                if (result instanceof CasResult.Written written) {
                    long creation = written.entry().creation();
                    return store.delete(key, creation).thenApply(deleted -> creation);
                }
                throw new StoreException("the store has refused the key " + key);
            });
        });
    }

    /** Makes the members of a workload give up their partitions. Does nothing if the name is not a workload. */
    CompletionStage<Void> dismissMembers() {
        Workloads workloads = new Workloads(store);
        return workloads.among(List.of(name)).thenCompose(workloads::dismissMembers);
    }

    CompletionStage<Void> put(String key, String value) {
        return change(key, present -> Optional.of(value));
    }

    CompletionStage<Void> changeJobs(UnaryOperator<JobRecord> change) {
        return jobs().thenCompose(jobs -> Steps.forEach(
                jobs.keySet(),
                job -> change(
                        new JobKeys(name, job).record(),
                        present -> present.map(JobRecordText::read).map(change).map(JobRecordText::write))));
    }

    /**
     * Changes a value by compare-and-set. The attempt's terms are checked between the read and the write, so a move
     * that was paused cannot overwrite later changes.
     */
    private CompletionStage<Void> change(String key, UnaryOperator<Optional<String>> change) {
        return store.read(key).thenCompose(present -> {
            holds.requireValid();
            return change.apply(present.map(Entry::value))
                    .map(after -> Steps.replace(store, key, present, after))
                    .orElseGet(Steps::none);
        });
    }
}
