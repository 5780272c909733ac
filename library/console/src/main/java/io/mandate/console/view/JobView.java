package io.mandate.console.view;

import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.NumberedRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.LeaseStore;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Builds the console's view of scheduled jobs, and executes the user's requests to steer a job. */
public final class JobView {
    /** Truncates a schedule or failure text. The library stores 300 characters, but other programs may store more. */
    private static final int TEXT_BYTES_MAX = 1_200;

    private JobView() {}

    /** The jobs whose name, or whose election's name, begins as the request says, and one with its history. */
    public static Fields of(ElectionIndex index, Query request, Viewer viewer) {
        List<Map.Entry<KeyLayout.Job, StoredKey>> jobs = index.jobs().entrySet().stream()
                .filter(job -> job.getKey().election().startsWith(request.prefix())
                        || job.getKey().name().startsWith(request.prefix()))
                .filter(job -> viewer.mayRead(job.getValue()))
                .toList();
        Fields view = new Fields().with("total", jobs.size()).with("notice", index.notice());
        jobs.stream()
                .limit(Views.ROWS_MAX)
                .forEach(job -> view.add("jobs", row(index, job.getKey(), job.getValue(), viewer, 0)));
        jobs.stream()
                .filter(job -> request.name().isEmpty()
                        || request.name()
                                .equals(job.getKey().election() + "/"
                                        + job.getKey().name()))
                .findFirst()
                .ifPresent(job -> view.with("job", row(index, job.getKey(), job.getValue(), viewer, Views.ROWS_MAX)));
        return view;
    }

    private static Fields row(ElectionIndex index, KeyLayout.Job job, StoredKey record, Viewer viewer, int runsMax) {
        Fields row = new Fields().with("election", job.election()).with("name", job.name());
        if (record.valueBytes() > LeaseStore.VALUE_BYTES_MAX) {
            return row.with("unreadable", "The value of its key is longer than any record of a job.");
        }
        try {
            String text = ElectionIndex.text(record.value());
            JobStatus status = job.status(text);
            status.running()
                    .ifPresent(run -> row.with(
                            "running",
                            row(run).with(
                                            "result",
                                            index.stateOf(job.holder(text)).name())));
            status.lastRun().ifPresent(run -> row.with("last_run", row(run)));
            List<NumberedRun> history = job.history(text);
            history.stream().limit(runsMax).forEach(run -> row.add("history", row(run)));
            history.stream()
                    .map(NumberedRun::run)
                    .filter(run -> run.result() != JobRun.Result.SUCCEEDED)
                    .findFirst()
                    .ifPresent(
                            run -> row.with("last_failure_millis", run.began().toEpochMilli()));
            UnfinishedSlots unfinished = job.unfinished(text);
            unfinished.slots().stream().limit(Views.ROWS_MAX).forEach(slot -> row.add("unfinished", row(slot)));
            return row.with("schedule", shown(status.schedule()))
                    .with("paused", status.paused())
                    .with("run_requested", status.runRequested())
                    .with("next_slot_millis", millis(status.nextSlot()))
                    .with("last_success_millis", millis(status.lastSuccess()))
                    .with("runs", status.runs())
                    .with("failures", status.failures())
                    .with("skips", status.skips())
                    .with("given_up", unfinished.givenUp())
                    .with("waits_for_connection", unfinished.waitsForConnection())
                    .with("may_steer", viewer.maySteer(record));
        } catch (IllegalArgumentException foreign) {
            return row.with("unreadable", shown(String.valueOf(foreign.getMessage())));
        }
    }

    private static Fields row(UnfinishedSlots.Slot slot) {
        return new Fields()
                .with("slot", slot.slot().toString())
                .with("requested", slot.requested())
                .with("attempts", slot.attempts())
                .with("next_attempt_millis", millis(slot.nextAttempt()));
    }

    private static Fields row(NumberedRun numbered) {
        JobRun run = numbered.run();
        return row(run).with("number", numbered.number())
                .with("slot_millis", run.slot().toEpochMilli())
                .with("attempt", run.attempt())
                .with("requested", run.requested());
    }

    private static Fields row(JobRun run) {
        Fields row = new Fields()
                .with("candidate", shown(run.candidate()))
                .with("began_millis", run.began().toEpochMilli())
                .with("result", run.result().name())
                .with("failure", shown(run.failure()));
        run.duration().ifPresent(took -> row.withPresent("duration_millis", took.toMillis()));
        return row;
    }

    private static long millis(Optional<Instant> time) {
        return time.map(Instant::toEpochMilli).orElse(0L);
    }

    private static String shown(String text) {
        return ShownText.of(text.getBytes(StandardCharsets.UTF_8), TEXT_BYTES_MAX);
    }

    /**
     * Carries out an action; fails as {@link Jobs} does.
     *
     * @param job the job's name; to retry a slot, {@code JOB/SLOT}
     * @throws IllegalArgumentException if the request has no action, or a name that nothing can have
     */
    public static CompletableFuture<JobStatus> steer(LeaseStore store, String election, String job, String action) {
        Jobs jobs = Jobs.of(store, election);
        return switch (action) {
            case "RUN" -> jobs.runNow(job);
            case "PAUSE" -> jobs.pause(job);
            case "RESUME" -> jobs.resume(job);
            case "RETRY" -> retry(jobs, job);
            default ->
                throw new IllegalArgumentException("the request has no action: name RUN, PAUSE or RESUME, or RETRY");
        };
    }

    private static CompletableFuture<JobStatus> retry(Jobs jobs, String name) {
        int slash = name.indexOf('/');
        try {
            return jobs.retry(name.substring(0, Math.max(0, slash)), Instant.parse(name.substring(slash + 1)));
        } catch (DateTimeParseException noSlot) {
            throw new IllegalArgumentException(
                    "'" + shown(name) + "' names no slot to retry: write it as bill/2026-03-01T03:00:00Z", noSlot);
        }
    }
}
