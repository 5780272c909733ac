package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.console.view.JobConcerns;
import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.job.JobPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests of {@code mandate jobs} that must read a job first, to choose a slot or to say what they have done. */
record JobSteps(Jobs jobs) {
    /**
     * What a request has done.
     *
     * @param remarks for people
     * @param fields adds the same for scripts to the fields of the job
     */
    record Done(JobStatus job, List<String> remarks, UnaryOperator<Fields> fields) {
        static Done of(CompletableFuture<JobStatus> request) throws ExecutionException, InterruptedException {
            return new Done(request.get(), List.of(), UnaryOperator.identity());
        }
    }

    JobConcerns concernsOf(JobStatus job) throws ExecutionException, InterruptedException {
        CompletableFuture<UnfinishedSlots> unfinished = jobs.unfinished(job.name());
        return new JobConcerns(job, jobs.progress(job.name()).get(), unfinished.get());
    }

    Done run(String job) throws ExecutionException, InterruptedException {
        JobConcerns before = concernsOf(jobs.status(job).get());
        Optional<Instant> earlier = openRequest(job);
        JobStatus status = jobs.runNow(job).get();
        Optional<Instant> after = openRequest(job);
        // Another open slot shows that the earlier one has finished before the request arrived.
        Optional<Instant> open = earlier.filter(slot -> after.orElse(slot).equals(slot));
        // The store does not say whether a job is guarded, so only its leader decides on a request during a run.
        boolean isUndecided = open.isPresent()
                && status.running().map(JobRun::slot).equals(open)
                && jobs.partitions(job).get().isEmpty();
        List<String> remarks = new ArrayList<>();
        String request;
        if (open.isEmpty()) {
            request = "added";
            remarks.add("added an extra slot, for which all work is done again");
        } else if (isUndecided) {
            request = "continued_if_guarded";
            remarks.add("the requested slot " + open.get()
                    + " is running: an exactly-once job continues it, and any other job adds an extra slot after it");
        } else {
            request = "continued";
            remarks.add("continued the requested slot " + open.get() + ", and added none");
        }
        before.givenUpSlot()
                .ifPresent(slot -> remarks.add("an extra slot does not finish the slot that was given up: --retry "
                        + Fields.printable(job) + " --slot " + slot + " does"));
        return new Done(status, remarks, fields -> fields.with("request", request));
    }

    /** A request to a partition also continues the open slot of its job. */
    private Optional<Instant> openRequest(String name) throws ExecutionException, InterruptedException {
        Optional<Instant> own = jobs.progress(name).get().openRequest();
        String whole = JobPartition.named(name).job();
        return own.isPresent() || whole.equals(name)
                ? own
                : jobs.progress(whole)
                        .thenApply(JobProgress::openRequest)
                        .exceptionally(noSuchJob -> own)
                        .get();
    }

    Done retry(String job, @Nullable Instant chosen) throws ExecutionException, InterruptedException {
        Instant slot = chosen != null
                ? chosen
                : latestUnfinished(job)
                        .orElseThrow(() -> new NoSuchElementException("job '" + job + "' has no unfinished slot"));
        return Done.of(jobs.retry(job, slot));
    }

    Done dismiss(String job, @Nullable Instant chosen) throws ExecutionException, InterruptedException {
        Instant slot = chosen != null ? chosen : onlyUndone(job);
        return new Done(
                jobs.dismiss(job, slot).get(),
                List.of("dismissed the slot " + slot),
                fields -> fields.with("dismissedSlot", slot.toString()));
    }

    /** Names what the request has dropped, because the store no longer has it. */
    Done dismissAll(String job) throws ExecutionException, InterruptedException {
        JobConcerns before = concernsOf(jobs.status(job).get());
        List<Instant> slots = Stream.of(
                        before.unfinished().slots().stream().map(UnfinishedSlots.Slot::slot),
                        before.progress().behind().stream().map(JobProgress.Behind::slot),
                        before.status().running().map(JobRun::slot).stream())
                .flatMap(some -> some)
                .distinct()
                .sorted()
                .toList();
        return new Done(
                jobs.dismissAll(job).get(),
                slots.stream()
                        .map(slot -> "left the slot " + slot + " incomplete")
                        .toList(),
                fields -> fields.with(
                        "dismissedSlots", slots.stream().map(Instant::toString).collect(Collectors.joining(" "))));
    }

    /** Does not choose among several slots, because a repeated command would then dismiss the next one. */
    private Instant onlyUndone(String job) throws ExecutionException, InterruptedException {
        List<Instant> slots = jobs.undoneSlots(job).get();
        if (slots.size() != 1) {
            throw new NoSuchElementException("job '" + job
                    + (slots.isEmpty()
                            ? "' has neither an unfinished slot nor lost pieces"
                            : "' has several slots to dismiss: add --slot with one of " + slots));
        }
        return slots.getFirst();
    }

    private Optional<Instant> latestUnfinished(String job) throws ExecutionException, InterruptedException {
        return jobs.unfinished(job).get().slots().stream()
                .map(UnfinishedSlots.Slot::slot)
                .findFirst();
    }
}
