package io.mandate.election.internal.move;

import io.mandate.election.internal.candidate.HeldTerm;
import io.mandate.election.internal.job.JobKeys;
import io.mandate.election.internal.origin.MoveRecord;
import io.mandate.election.internal.origin.Origins;
import io.mandate.election.internal.plan.PlanKeys;
import io.mandate.election.internal.queue.ElectionQueue;
import io.mandate.election.internal.schedule.JobRecord;
import io.mandate.election.internal.schedule.JobRecordText;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One try of a move. It can be cut off after any step and made again, because only its last write says that it is done.
 *
 * <ol>
 *   <li>Hold the target, and then the source. From here on no term of either is valid.
 *   <li>Close the source: its record says that the election has left, and so does each job. A workload drains.
 *   <li>Copy the jobs.
 *   <li>Open the target with a new counter.
 * </ol>
 *
 * <p>A move holds an election by asking for a turn. That waits for runs, excludes other moves, and makes sure that the
 * next term reads the new record. Each write checks the terms between its read and its compare-and-set, so a paused
 * move cannot overwrite a later one.
 *
 * <p>In a deployment that turns {@code spread} on or off, both the election and those below it have leaders with new
 * tokens. The kind that the move names begins higher, so it gets the resources whichever writes first.
 */
final class MoveAttempt {
    /** What was read of one side while it was held. */
    private record Side(HeldElection held, Origins origins, Map<String, JobRecord> jobs) {
        long largestToken() {
            return held.largestToken(jobs.values());
        }
    }

    private final MoveSettings move;
    private final Scheduler clocks;
    private final long random;
    private final HeldElection target;
    private final Optional<HeldElection> source;

    MoveAttempt(MoveSettings move, Scheduler clocks, long random) {
        this.move = move;
        this.clocks = clocks;
        this.random = random;
        CompletableFuture<HeldTerm> lost = new CompletableFuture<>();
        this.target = new HeldElection(move.target(), lost);
        this.source = move.source().map(from -> new HeldElection(from, lost));
    }

    /** Returns the record of the move; empty if it was made before. Call {@link #release} afterwards. */
    CompletionStage<Optional<MoveRecord>> run() {
        // The first look spares the leader a hand-over at each start of an application whose move is long done.
        return unlessDone(() -> target.hold().thenCompose(term -> unlessDone(() -> move(term))));
    }

    private interface Step {
        CompletionStage<Optional<MoveRecord>> take();
    }

    private CompletionStage<Optional<MoveRecord>> unlessDone(Step step) {
        return target.origins()
                .thenCompose(origins -> origins.wasMade(move.election(), move.name())
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : step.take());
    }

    private CompletionStage<Optional<MoveRecord>> move(HeldTerm term) {
        return read(target)
                .thenCompose(to -> otherSide().thenCompose(from -> {
                    MoveRecord arrival = Counters.arrival(
                            move,
                            to.origins(),
                            from.orElse(to).origins(),
                            Math.max(to.largestToken(), from.orElse(to).largestToken()),
                            term.origin().creation(),
                            clocks.now().wallTime(),
                            random);
                    return from.map(side -> close(side, arrival.floor()).thenCompose(closed -> copy(side, to)))
                            .orElseGet(CompletableFuture::allOf)
                            .thenCompose(copied -> open(arrival))
                            .thenApply(opened -> Optional.of(arrival));
                }));
    }

    private static CompletionStage<Side> read(HeldElection side) {
        return side.holdJobs().thenCompose(jobs -> side.origins().thenApply(origins -> new Side(side, origins, jobs)));
    }

    /** Returns the source; empty if there is none, or if it is the target under another address. */
    private CompletionStage<Optional<Side>> otherSide() {
        if (source.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        HeldElection from = source.get();
        return ElectionQueue.first(target.store(), target.name())
                .thenCombine(ElectionQueue.first(from.store(), from.name()), Optional::equals)
                .thenCompose(same -> same
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : from.hold().thenCompose(term -> read(from)).thenApply(Optional::of));
    }

    private CompletionStage<Void> close(Side from, long floor) {
        HeldElection held = from.held();
        WorkloadMove workload = new WorkloadMove(held, clocks);
        return held.put(
                        Origins.keyOfMove(held.name()),
                        Counters.departure(move, from.origins(), floor).text())
                .thenCompose(written -> HeldElection.forEach(
                        from.jobs().keySet(), job -> held.changeJob(job, record -> departed(record, held.name()))))
                .thenCompose(marked -> workload.dismissMembers())
                .thenCompose(dismissed -> workload.drained());
    }

    private static JobRecord departed(JobRecord job, String election) {
        String holder = job.holder().election();
        return job.heldBy(holder.isEmpty() ? election : holder, HeldElection.TOKEN_OF_DEPARTED);
    }

    /** A job stays as it is if it has succeeded in the target after it last did in the source. */
    private CompletionStage<Void> copy(Side from, Side to) {
        List<Map.Entry<String, JobRecord>> jobs = from.jobs().entrySet().stream()
                .filter(job -> !lastSuccess(to, job.getKey()).isAfter(lastSuccess(from, job.getKey())))
                .toList();
        return HeldElection.forEach(jobs, job -> copyJob(from.held(), job.getKey()))
                .thenCompose(copied -> copyKey(
                        from.held(),
                        PlanKeys.settings(from.held().name()),
                        PlanKeys.settings(target.name()),
                        UnaryOperator.identity()));
    }

    private static Instant lastSuccess(Side side, String job) {
        return Optional.ofNullable(side.jobs().get(job))
                .flatMap(record -> record.totals().lastSuccess())
                .orElse(Instant.MIN);
    }

    private CompletionStage<Void> copyJob(HeldElection from, String job) {
        JobKeys there = new JobKeys(from.name(), job);
        JobKeys here = new JobKeys(target.name(), job);
        // The target never gets the mark of a departed job: the last write of an earlier try may open it at any time.
        return copyKey(from, there.slot(), here.slot(), UnaryOperator.identity())
                .thenCompose(copied -> target.put(here.listing(), ""))
                .thenCompose(listed -> copyKey(
                        from,
                        there.record(),
                        here.record(),
                        text -> JobRecordText.write(JobRecordText.read(text).arrived())));
    }

    private CompletionStage<Void> copyKey(HeldElection from, String there, String here, UnaryOperator<String> change) {
        return from.store()
                .read(there)
                .thenCompose(found -> found.map(Entry::value)
                        .map(value -> target.put(here, change.apply(value)))
                        .orElseGet(CompletableFuture::allOf));
    }

    private CompletionStage<Void> open(MoveRecord arrival) {
        return target.jobNames()
                .thenCompose(names -> HeldElection.forEach(names, job -> target.changeJob(job, MoveAttempt::opened)))
                .thenCompose(changed -> target.put(Origins.keyOfMove(target.name()), arrival.text()))
                .thenCompose(opened -> new WorkloadMove(target, clocks).dismissMembers());
    }

    /**
     * A job that has not left keeps its token, which is below all of the new counter. Without it, an earlier term of
     * the other spreading would take the job, and the guards would refuse its runs.
     */
    private static JobRecord opened(JobRecord job) {
        JobRecord.Holder holder = job.holder();
        return holder.token() == HeldElection.TOKEN_OF_DEPARTED
                ? job.arrived()
                : job.arrived().heldBy(holder.election(), holder.token());
    }

    /** Names the elections whose leaders have not handed over yet. */
    List<String> awaited() {
        return Stream.concat(Stream.of(target), source.stream())
                .flatMap(side -> side.awaited().stream()
                        .map(election ->
                                election + " in " + side.store().guarantees().store()))
                .toList();
    }

    /** Releases all elections, and makes every further step fail. */
    CompletableFuture<Void> release() {
        return CompletableFuture.allOf(
                target.release(), source.map(HeldElection::release).orElseGet(CompletableFuture::allOf));
    }
}
