package io.mandate.election.internal.move;

import io.mandate.election.TermEndedException;
import io.mandate.election.internal.candidate.ElectionSettings;
import io.mandate.election.internal.candidate.HeldTerm;
import io.mandate.election.internal.job.JobAdmin;
import io.mandate.election.internal.job.JobKeys;
import io.mandate.election.internal.origin.Origins;
import io.mandate.election.internal.schedule.JobRecord;
import io.mandate.election.internal.schedule.JobRecordText;
import io.mandate.election.internal.store.CheckedStore;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * One side of a move: an election and those of its spread jobs, all held, so that no run is under way and no other move
 * writes. Thread-safe.
 */
final class HeldElection {
    /** Marks the jobs that have left. A leader of 0.0.3 knows no moves, and runs no job of a larger token. */
    static final long TOKEN_OF_DEPARTED = Long.MAX_VALUE;

    private final ElectionSettings settings;
    private final LeaseStore store;
    private final Map<String, Turn> turns = new LinkedHashMap<>();
    private final CompletableFuture<HeldTerm> lost;
    private boolean released;

    /** @param lost shared by both sides of a try; it fails when one of their terms ends, and never succeeds */
    HeldElection(ElectionSettings settings, CompletableFuture<HeldTerm> lost) {
        this.settings = settings;
        this.lost = lost;
        this.store = CheckedStore.of(settings.store());
    }

    LeaseStore store() {
        return store;
    }

    String name() {
        return settings.options().name();
    }

    /** Waits for a term of the election itself. */
    CompletionStage<HeldTerm> hold() {
        return hold(name());
    }

    /**
     * Stops waiting when a term of this try ends. Another move may then hold that election, and each of the two would
     * keep some elections and wait for those of the other.
     */
    private CompletableFuture<HeldTerm> hold(String election) {
        CompletableFuture<HeldTerm> held = turn(election).term();
        held.thenAccept(term -> term.ended()
                .thenAccept(why -> lost.completeExceptionally(new TermEndedException(term + " is over: " + why, why))));
        return held.applyToEither(lost, term -> term);
    }

    private synchronized Turn turn(String election) {
        if (released) {
            throw new StoreException("the move has given up election " + election);
        }
        return turns.computeIfAbsent(election, each -> Turn.ask(settings.ofMove(settings.store(), each)));
    }

    /** Waits for the elections of the spread jobs too, and then returns the jobs by their names. */
    CompletionStage<Map<String, JobRecord>> holdJobs() {
        return jobs().thenCompose(jobs -> CompletableFuture.allOf(jobs.entrySet().stream()
                        .filter(job -> JobKeys.isSpread(job.getValue().holder().election(), job.getKey()))
                        .map(job -> hold(new JobKeys(name(), job.getKey()).spreadElection()))
                        .toArray(CompletableFuture<?>[]::new)))
                .thenCompose(held -> jobs());
    }

    private CompletionStage<Map<String, JobRecord>> jobs() {
        return new JobAdmin(store, name(), Instant::now).records();
    }

    CompletionStage<Set<String>> jobNames() {
        return jobs().thenApply(Map::keySet);
    }

    /** The elections that are asked for and not held yet. */
    synchronized List<String> awaited() {
        return turns.entrySet().stream()
                .filter(turn -> !turn.getValue().term().isDone())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Only when all have begun. */
    private synchronized List<HeldTerm> terms() {
        return turns.values().stream().map(turn -> turn.term().join()).toList();
    }

    /** Returns the largest token of the held terms and of these jobs. */
    long largestToken(Collection<JobRecord> jobs) {
        long ofJobs = jobs.stream()
                .mapToLong(job -> job.holder().token())
                .filter(token -> token != TOKEN_OF_DEPARTED)
                .reduce(0, Math::max);
        return terms().stream().mapToLong(HeldTerm::token).reduce(ofJobs, Math::max);
    }

    CompletionStage<Origins> origins() {
        return Origins.read(store);
    }

    CompletionStage<Void> put(String key, String value) {
        return change(key, present -> Optional.of(value));
    }

    /** Changes a job's record, if there is one. */
    CompletionStage<Void> changeJob(String job, UnaryOperator<JobRecord> change) {
        return change(
                new JobKeys(name(), job).record(),
                present -> present.map(JobRecordText::read).map(change).map(JobRecordText::write));
    }

    /** The terms are checked between the read and the write, so a paused move cannot overwrite what came after it. */
    private CompletionStage<Void> change(String key, UnaryOperator<Optional<String>> change) {
        return store.read(key).thenCompose(present -> {
            terms().forEach(term -> term.requireValid(Duration.ZERO));
            Optional<String> before = present.map(Entry::value);
            Optional<String> after = change.apply(before);
            if (after.isEmpty() || after.equals(before)) {
                return CompletableFuture.allOf();
            }
            return store.compareAndSet(key, present.map(Entry::version).orElse(0L), after.get(), 0)
                    .thenAccept(result -> {
                        if (!(result instanceof CasResult.Written)) {
                            throw new StoreException("another client has changed " + key + " during the move");
                        }
                    });
        });
    }

    /** Takes one step for each item, one after the other. */
    static <T> CompletionStage<Void> forEach(Collection<T> items, Function<T, CompletionStage<Void>> step) {
        CompletionStage<Void> all = CompletableFuture.allOf();
        for (T item : items) {
            all = all.thenCompose(before -> step.apply(item));
        }
        return all;
    }

    CompletableFuture<Void> release() {
        List<Turn> held;
        synchronized (this) {
            released = true;
            held = new ArrayList<>(turns.values());
        }
        return CompletableFuture.allOf(held.stream().map(Turn::close).toArray(CompletableFuture<?>[]::new));
    }
}
