package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Table;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.UnfinishedSlots;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The tables and the JSON in which {@code mandate jobs} prints jobs and partitions. */
final class JobRows {
    private static final String NONE = "-";

    /**
     * The data of one row: a job or a partition.
     *
     * @param partitions empty for a job without partitions
     */
    record Shown(JobStatus job, String state, UnfinishedSlots unfinished, List<JobStatus> partitions) {}

    private JobRows() {}

    /** Returns the table of jobs, followed by the failures of their last runs and by their unfinished slots. */
    static List<String> lines(List<Shown> jobs) {
        List<String> lines = Table.lines(
                List.of("JOB", "STATE", "NEXT SLOT", "LAST RUN", "RESULT", "TOOK", "LAST SUCCESS", "SKIPS"),
                jobs.stream().map(JobRows::row).toList());
        return withRemarks(lines, jobs);
    }

    /** Returns the table of partitions. Each row shows the run in progress, or else the last run. */
    static List<String> partitionLines(List<Shown> partitions) {
        List<List<String>> rows = partitions.stream()
                .map(shown -> {
                    Optional<JobRun> run = shown.job.running().or(shown.job::lastRun);
                    return List.of(
                            Fields.printable(shown.job.name()),
                            shown.state,
                            run.map(each -> Fields.printable(each.candidate())).orElse(NONE),
                            time(run.map(JobRun::slot)),
                            run.map(RunRows::result).orElse(NONE),
                            run.map(RunRows::took).orElse(NONE));
                })
                .toList();
        return withRemarks(
                Table.lines(List.of("PARTITION", "STATE", "INSTANCE", "SLOT", "RESULT", "TOOK"), rows), partitions);
    }

    private static List<String> withRemarks(List<String> table, List<Shown> jobs) {
        List<String> lines = new ArrayList<>(table);
        for (Shown shown : jobs) {
            if (!shown.partitions.isEmpty()) {
                long paused =
                        shown.partitions.stream().filter(JobStatus::paused).count();
                lines.add(row(shown).get(0) + ": " + shown.partitions.size() + " partitions, which --partitions prints"
                        + (paused == 0 || shown.job.paused() ? "" : "; paused among them: " + paused));
            }
            shown.job
                    .lastRun()
                    .map(JobRun::failure)
                    .filter(failure -> !failure.isEmpty())
                    .ifPresent(failure -> lines.add(row(shown).get(0) + ": " + Fields.printable(failure)));
            if (shown.unfinished.waitsForConnection()) {
                lines.add(row(shown).get(0) + ": its run waits for the jobs' share of the connection pool");
            }
            shown.unfinished.slots().forEach(each -> lines.add(row(shown).get(0) + ": " + text(each)));
        }
        return lines;
    }

    private static String text(UnfinishedSlots.Slot slot) {
        return "slot " + slot.slot()
                + (slot.nextAttempt().isPresent()
                        ? " has attempt " + (slot.attempts() + 1) + " from " + time(slot.nextAttempt())
                        : " was given up after attempt " + slot.attempts());
    }

    private static List<String> row(Shown shown) {
        JobStatus job = shown.job;
        Optional<JobRun> last = job.lastRun();
        return List.of(
                job.name().isEmpty() ? "\"\"" : Fields.printable(job.name()),
                shown.state,
                time(job.nextSlot().filter(slot -> !job.paused())),
                time(last.map(JobRun::began)),
                last.map(RunRows::result).orElse(NONE),
                last.map(RunRows::took).orElse(NONE),
                time(job.lastSuccess()),
                Long.toString(job.skips()));
    }

    private static String time(Optional<Instant> time) {
        return time.map(at -> at.truncatedTo(ChronoUnit.SECONDS).toString()).orElse(NONE);
    }

    static Fields fields(Shown shown) {
        JobStatus job = shown.job;
        Optional<JobRun> last = job.lastRun();
        return new Fields()
                .with("job", job.name())
                .with("state", shown.state)
                .with("paused", job.paused())
                .with("schedule", job.schedule())
                .with("nextSlot", job.nextSlot().map(Instant::toString).orElse(null))
                .with(
                        "runningOn",
                        job.running()
                                .filter(run -> !shown.state.equals("cut_off"))
                                .map(JobRun::candidate)
                                .orElse(null))
                .with("lastSlot", last.map(run -> run.slot().toString()).orElse(null))
                .with("lastBegan", last.map(run -> run.began().toString()).orElse(null))
                .with(
                        "lastMillis",
                        last.flatMap(JobRun::duration).map(Duration::toMillis).orElse(null))
                .with("lastResult", last.map(RunRows::result).orElse(null))
                .with("lastCandidate", last.map(JobRun::candidate).orElse(null))
                .with(
                        "lastFailure",
                        last.map(JobRun::failure)
                                .filter(text -> !text.isEmpty())
                                .orElse(null))
                .with("lastSuccess", job.lastSuccess().map(Instant::toString).orElse(null))
                .with("runs", job.runs())
                .with("failures", job.failures())
                .with("skips", job.skips())
                .with("partitions", Math.max(1, shown.partitions.size()))
                .with("givenUp", shown.unfinished.givenUp())
                .with(
                        "unfinishedSlot",
                        shown.unfinished.slots().stream()
                                .findFirst()
                                .map(latest -> latest.slot().toString())
                                .orElse(null));
    }
}
