package io.mandate.election.internal.moves;

import io.mandate.election.internal.elections.origin.MoveRecord;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.TransitRecord;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.partitions.plan.PlanKeys;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * The store writes that move one election or lock: copying its jobs, closing the source and opening the target. A
 * {@link MoveAttempt} calls them while it holds the elections in both stores. Each write is idempotent.
 *
 * <p>A deployment may also turn {@code spread} on or off, which gives each job an election of its own. The shared
 * election and the jobs' own elections then have leaders at the same time. The move's {@code spread} setting selects
 * which of the two gets the larger fencing tokens, so the selected election wins the guarded resources whichever leader
 * writes first.
 *
 * @param source equal to the target if the election keeps its store and name
 */
record NameMove(Side source, Side.State from, Side target, Side.State to, TransitRecord transit, MoveRecord arrival) {
    private boolean isInPlace() {
        return source.equals(target);
    }

    /**
     * Copies the jobs and writes the {@link TransitRecord} to the target. No candidate acts on these writes, so the
     * move can still be given up.
     */
    CompletionStage<Void> prepare() {
        return copy().thenCompose(copied -> target.put(TransitRecord.key(target.name()), transit.text()));
    }

    /** Whether the source differs from the target and shows no trace of any term, as when its address is mistyped. */
    boolean comesFromUnusedStore() {
        return !isInPlace() && from.origins().counter() == 0 && from.jobs().isEmpty();
    }

    /** Writes the departure, after which a process that knows only the source begins no term. */
    CompletionStage<Void> closeSource() {
        return isInPlace()
                ? Steps.none()
                : source.put(
                        Origins.keyOfMove(source.name()),
                        Counters.departure(transit, from.origins(), arrival.floor())
                                .text());
    }

    /** Marks the jobs as moved away, and stops the members of a workload, which do not read the departure. */
    CompletionStage<Void> clearSource() {
        return isInPlace()
                ? Steps.none()
                : source.changeJobs(this::departed).thenCompose(marked -> source.dismissMembers());
    }

    private JobRecord departed(JobRecord job) {
        String holder = job.holder().election();
        return job.heldBy(holder.isEmpty() ? source.name() : holder, Side.TOKEN_OF_DEPARTED);
    }

    /**
     * Fails if a new job has appeared in the source, because this attempt may not lead that job's election. The next
     * attempt moves the new job too.
     */
    CompletionStage<Void> requireNoNewJob() {
        return source.jobs().thenAccept(jobs -> {
            if (!from.jobs().keySet().containsAll(jobs.keySet())) {
                throw new StoreException("election " + source.name() + " got a new job during the move");
            }
        });
    }

    /**
     * Copies the jobs and a workload's settings to the target. A job is skipped if its last success in the target is
     * later than its last success in the source.
     */
    CompletionStage<Void> copy() {
        if (isInPlace()) {
            return Steps.none();
        }
        List<String> jobs = from.jobs().keySet().stream()
                .filter(job -> !lastSuccess(to, job).isAfter(lastSuccess(from, job)))
                .toList();
        return Steps.forEach(jobs, this::copyJob)
                .thenCompose(copied -> copyKey(
                        PlanKeys.settings(source.name()), PlanKeys.settings(target.name()), UnaryOperator.identity()));
    }

    private static Instant lastSuccess(Side.State side, String job) {
        return Optional.ofNullable(side.jobs().get(job))
                .flatMap(record -> record.totals().lastSuccess())
                .orElse(Instant.MIN);
    }

    private CompletionStage<Void> copyJob(String job) {
        JobKeys there = new JobKeys(source.name(), job);
        JobKeys here = new JobKeys(target.name(), job);
        // The copy resets the token that marks a departed job. This cannot wait until the target is opened, because a
        // delayed last write of an earlier attempt may open the target at any time.
        return copyKey(there.slot(), here.slot(), UnaryOperator.identity())
                .thenCompose(copied -> target.put(here.listing(), ""))
                .thenCompose(listed -> copyKey(
                        there.record(),
                        here.record(),
                        text -> JobRecordText.write(JobRecordText.read(text).arrived())));
    }

    private CompletionStage<Void> copyKey(String there, String here, UnaryOperator<String> change) {
        return source.store()
                .read(there)
                .thenCompose(found -> found.map(entry -> target.put(here, change.apply(entry.value())))
                        .orElseGet(Steps::none));
    }

    /** Writes the arrival, which starts a new sequence of fencing tokens in the target. */
    CompletionStage<Void> openTarget() {
        return target.changeJobs(NameMove::opened)
                .thenCompose(changed -> target.put(Origins.keyOfMove(target.name()), arrival.text()))
                .thenCompose(opened -> target.dismissMembers());
    }

    /**
     * Returns a job's record for the opened target. A job that is not marked as departed keeps its holder's token,
     * which is below all new tokens. Without that token, an earlier term with the other {@code spread} setting would
     * take the job, and the guards would refuse its runs.
     */
    private static JobRecord opened(JobRecord job) {
        JobRecord.Holder holder = job.holder();
        return holder.token() == Side.TOKEN_OF_DEPARTED
                ? job.arrived()
                : job.arrived().heldBy(holder.election(), holder.token());
    }
}
