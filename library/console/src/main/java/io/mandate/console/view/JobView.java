package io.mandate.console.view;

import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.NumberedRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.job.JobPartition;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.spi.StoredJob;
import io.mandate.election.store.LeaseStore;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Builds the console's view of scheduled jobs, and executes the user's requests to manage a job.
 *
 * @apiNote For integrations.
 */
public final class JobView {
    /** Truncates a schedule or failure text. The library stores no more, but other programs may store more. */
    private static final int TEXT_BYTES_MAX = 1_200;

    private JobView() {}

    /**
     * Builds the view of the jobs whose own name or election name starts with the request's prefix. It includes the
     * details and history of the selected job, which may also be a single partition.
     */
    public static Fields of(ElectionIndex index, Query request, Viewer viewer) {
        Map<KeyLayout.Job, Map<String, StoredKey>> jobs = new LinkedHashMap<>();
        index.jobs().forEach((job, record) -> {
            boolean isAsked =
                    job.election().startsWith(request.prefix()) || job.name().startsWith(request.prefix());
            KeyLayout.Job whole = new KeyLayout.Job(
                    job.election(), JobPartition.named(job.name()).job());
            if (isAsked && viewer.mayRead(record)) {
                // Group partitions under their job. The job is already in the map, because its name sorts first.
                jobs.computeIfAbsent(jobs.containsKey(whole) ? whole : job, first -> new HashMap<>())
                        .put(job.name(), record);
            }
        });
        Fields view = new Fields().with("total", jobs.size()).with("notice", index.notice());
        jobs.entrySet().stream()
                .limit(Views.ROWS_MAX)
                .forEach(job -> view.add("jobs", row(index, job.getKey(), job.getValue(), viewer, false)));
        jobs.entrySet().stream()
                .flatMap(job -> selected(job.getKey(), job.getValue(), request.name()))
                .findFirst()
                .ifPresent(job -> view.with("job", row(index, job.getKey(), job.getValue(), viewer, true)));
        return view;
    }

    /** Returns the job or the one of its partitions that has the requested name. */
    private static Stream<Map.Entry<KeyLayout.Job, Map<String, StoredKey>>> selected(
            KeyLayout.Job job, Map<String, StoredKey> records, String requested) {
        String prefix = job.election() + "/";
        if (requested.isEmpty() || requested.equals(prefix + job.name())) {
            return Stream.of(Map.entry(job, records));
        }
        return records.entrySet().stream()
                .filter(partition -> requested.equals(prefix + partition.getKey()))
                .map(partition ->
                        Map.entry(new KeyLayout.Job(job.election(), partition.getKey()), Map.ofEntries(partition)));
    }

    /**
     * Builds the table row of a job.
     *
     * @param records the stored records of the job and its partitions, by name
     */
    private static Fields row(
            ElectionIndex index, KeyLayout.Job job, Map<String, StoredKey> records, Viewer viewer, boolean inDetail) {
        Fields row = new Fields().with("election", job.election()).with("name", job.name());
        if (records.values().stream().anyMatch(record -> record.valueBytes() > LeaseStore.VALUE_BYTES_MAX)) {
            return row.with("unreadable", "The value of its key is longer than any record of a job.");
        }
        try {
            Map<String, String> texts = new HashMap<>();
            records.forEach((name, record) -> texts.put(name, ElectionIndex.text(record.value())));
            StoredJob stored = StoredJob.of(job.name(), texts);
            List<JobStatus> partitions = stored.partitions();
            JobConcerns concerns = new JobConcerns(stored.status(), stored.progress(), stored.unfinished());
            // The run is the one whose piece the row shows.
            concerns.runsByUrgency().stream().findFirst().ifPresent(first -> {
                RunState state = index.stateOf(holderOf(job.election(), first.name(), texts));
                row.with("running", row(first.run()).with("result", state.name()));
            });
            for (JobStatus each : inDetail ? partitions : List.<JobStatus>of()) {
                KeyLayout.Job part = new KeyLayout.Job(job.election(), each.name());
                StoredKey record = Objects.requireNonNull(records.get(each.name()));
                String owner = index
                        .candidates(holderOf(job.election(), each.name(), texts).election())
                        .stream()
                        .findFirst()
                        .map(leader -> Views.shortened(leader.value()))
                        .orElse("");
                row.add(
                        "partitions",
                        row(index, part, Map.of(each.name(), record), viewer, false)
                                .with("owner", owner));
            }
            ProgressView.addTo(row, concerns);
            addRuns(row, stored, inDetail && partitions.isEmpty());
            stored.skipped().stream().filter(_ -> inDetail).forEach(range -> row.add("skipped", row(range)));
            return withStatus(row, stored.status())
                    .with("partition_count", partitions.size())
                    .with("has_no_instance", !mayHaveInstance(index, job.election(), texts))
                    .with("may_steer", records.values().stream().allMatch(viewer::maySteer));
        } catch (IllegalArgumentException foreign) {
            return row.with("unreadable", shown(String.valueOf(foreign.getMessage())));
        }
    }

    /** The instances of a job that is spread or has partitions may be candidates only in its own elections. */
    private static boolean mayHaveInstance(ElectionIndex index, String election, Map<String, String> records) {
        return index.isIncomplete()
                || Stream.concat(
                                Stream.of(election),
                                records.keySet().stream()
                                        .map(name -> holderOf(election, name, records)
                                                .election()))
                        .anyMatch(each -> !index.candidates(each).isEmpty());
    }

    private static KeyLayout.Holder holderOf(String election, String name, Map<String, String> records) {
        return new KeyLayout.Job(election, name).holder(Objects.requireNonNull(records.get(name)));
    }

    private static Fields row(SkippedSlots range) {
        return new Fields()
                .with("first_millis", range.first().toEpochMilli())
                .with("last_millis", range.last().toEpochMilli())
                .with("slots", range.count())
                .with("reason", range.reason().name());
    }

    private static void addRuns(Fields row, StoredJob job, boolean withHistory) {
        job.status().lastRun().ifPresent(run -> row.with("last_run", row(run)));
        List<NumberedRun> history = job.history();
        history.stream().limit(withHistory ? Views.ROWS_MAX : 0).forEach(run -> row.add("history", row(run)));
        history.stream()
                .map(NumberedRun::run)
                .filter(run -> run.result() != JobRun.Result.SUCCEEDED)
                .findFirst()
                .ifPresent(run -> row.with("last_failure_millis", run.began().toEpochMilli()));
        history.stream()
                .map(NumberedRun::run)
                .filter(JobRun::requested)
                .findFirst()
                .ifPresent(run -> row.with("last_request_millis", run.began().toEpochMilli()));
        UnfinishedSlots unfinished = job.unfinished();
        unfinished.slots().stream().limit(Views.ROWS_MAX).forEach(slot -> row.add("unfinished", row(slot)));
        row.with("waits_for_connection", unfinished.waitsForConnection());
    }

    private static Fields withStatus(Fields row, JobStatus status) {
        return row.with("schedule", shown(status.schedule()))
                .with("paused", status.paused())
                .with("run_requested", status.runRequested())
                .with("next_slot_millis", millis(status.nextSlot()))
                .with("last_success_millis", millis(status.lastSuccess()))
                .with("runs", status.runs())
                .with("failures", status.failures())
                .with("skips", status.skips());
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
                .with("attempt", run.attempt())
                .with("requested", run.requested());
    }

    private static Fields row(JobRun run) {
        Fields row = new Fields()
                .with("candidate", shown(run.candidate()))
                .with("slot_millis", run.slot().toEpochMilli())
                .with("began_millis", run.began().toEpochMilli())
                .with("result", run.result().name())
                .with("failure", shown(run.failure()));
        run.duration().ifPresent(took -> row.withPresent("duration_millis", took.toMillis()));
        return row;
    }

    static long millis(Optional<Instant> time) {
        return time.map(Instant::toEpochMilli).orElse(0L);
    }

    static String shown(String text) {
        return ShownText.of(text.getBytes(StandardCharsets.UTF_8), TEXT_BYTES_MAX);
    }

    /**
     * Carries out an action; fails as {@link Jobs} does.
     *
     * @param job the job's name; to retry or dismiss a slot, {@code JOB/SLOT}
     * @throws IllegalArgumentException if the request has no action, or a name that nothing can have
     */
    public static CompletableFuture<JobStatus> steer(LeaseStore store, String election, String job, String action) {
        Jobs jobs = Jobs.of(store, election);
        return switch (action) {
            case "RUN" -> jobs.runNow(job);
            case "PAUSE" -> jobs.pause(job);
            case "RESUME" -> jobs.resume(job);
            case "RESUME_AND_CATCH_UP" -> jobs.resumeAndCatchUp(job);
            case "RESUME_AND_SKIP" -> jobs.resumeAndSkip(job);
            case "RETRY" -> withSlot(job, jobs::retry);
            case "DISMISS" -> withSlot(job, jobs::dismiss);
            default ->
                throw new IllegalArgumentException(
                        "the request has no action: name RUN, PAUSE, RESUME, RESUME_AND_CATCH_UP,"
                                + " RESUME_AND_SKIP, RETRY or DISMISS");
        };
    }

    private static CompletableFuture<JobStatus> withSlot(
            String name, BiFunction<String, Instant, CompletableFuture<JobStatus>> request) {
        int slash = name.indexOf('/');
        try {
            return request.apply(name.substring(0, Math.max(0, slash)), Instant.parse(name.substring(slash + 1)));
        } catch (DateTimeParseException noSlot) {
            throw new IllegalArgumentException(
                    "'" + shown(name) + "' names no slot: write it as bill/2026-03-01T03:00:00Z", noSlot);
        }
    }
}
