package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Table;
import io.mandate.console.view.JobConcerns;
import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The tables and the JSON in which {@code mandate jobs} prints jobs and partitions. */
final class JobRows {
    private static final String NONE = "-";

    /**
     * The data of one row: a job or a partition.
     *
     * @param partitions empty for a job without partitions
     * @param now the time at which a run is judged as slow
     */
    record Shown(JobConcerns concerns, String state, List<JobStatus> partitions, Instant now) {
        JobStatus job() {
            return concerns.status();
        }

        /** Returns the runs in progress. The position of a run that was cut off is no progress. */
        List<JobProgress.Running> runs() {
            return partitions.isEmpty() && state.equals("cut_off") ? List.of() : concerns.runsByUrgency();
        }

        boolean isSlow() {
            return runs().stream().anyMatch(run -> run.isSlowAt(now));
        }
    }

    private JobRows() {}

    /** Returns the table of jobs, followed by the {@link JobRemarks} on each. */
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
                    Optional<JobRun> run = shown.job().running().or(shown.job()::lastRun);
                    return List.of(
                            Fields.printable(shown.job().name()),
                            stateForPeople(shown),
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
        jobs.forEach(shown -> JobRemarks.of(shown).forEach(remark -> lines.add(about(shown.job(), remark))));
        return lines;
    }

    /** Returns a line below the table. */
    static String about(JobStatus job, String remark) {
        return nameOf(job) + ": " + remark;
    }

    private static String nameOf(JobStatus job) {
        return job.name().isEmpty() ? "\"\"" : Fields.printable(job.name());
    }

    /** Returns the state with all that keeps the job from being healthy. It has no blanks, so it stays one column. */
    private static String stateForPeople(Shown shown) {
        return shown.state
                + (shown.isSlow() ? ",slow" : "")
                + (shown.concerns.owesSlot() ? ",unfinished" : "")
                + (shown.concerns.progress().lost().isEmpty() ? "" : ",lost_pieces")
                + (shown.concerns.isPartlyPaused() ? ",partly_paused" : "");
    }

    private static List<String> row(Shown shown) {
        JobStatus job = shown.job();
        Optional<JobRun> last = job.lastRun();
        return List.of(
                nameOf(job),
                stateForPeople(shown),
                time(job.nextSlot().filter(slot -> !job.paused())),
                time(last.map(JobRun::began)),
                last.map(RunRows::result).orElse(NONE),
                last.map(RunRows::took).orElse(NONE),
                time(job.lastSuccess()),
                Long.toString(job.skips()));
    }

    static String time(Optional<Instant> time) {
        return time.map(at -> at.truncatedTo(ChronoUnit.SECONDS).toString()).orElse(NONE);
    }

    static Fields fields(Shown shown) {
        JobProgress progress = shown.concerns.progress();
        Optional<JobProgress.Running> first = shown.runs().stream().findFirst();
        return statusFields(shown)
                .with("pausedPartitions", progress.pausedPartitions())
                .with("unfinishedSince", exact(progress.unfinishedSince()))
                .with("openRequest", exact(progress.openRequest()))
                .with(
                        "lostPieces",
                        progress.lost().stream()
                                .mapToInt(JobProgress.Lost::pieces)
                                .sum())
                .with(
                        "lostSlot",
                        exact(progress.lost().stream()
                                .map(JobProgress.Lost::slot)
                                .findFirst()))
                .with("slow", shown.isSlow())
                .with("usualMillis", progress.usual().map(Duration::toMillis).orElse(null))
                .with("waitsForTurn", shown.runs().stream().anyMatch(JobProgress.Running::waits))
                .with(
                        "piecesDone",
                        first.map(run -> shown.concerns.piecesDone()).orElse(null))
                .with(
                        "piece",
                        first.map(JobProgress.Running::piece)
                                .filter(name -> !name.isEmpty())
                                .orElse(null))
                .with("pieceBegan", exact(first.flatMap(JobProgress.Running::pieceBegan)));
    }

    private static @Nullable String exact(Optional<Instant> time) {
        return time.map(Instant::toString).orElse(null);
    }

    private static Fields statusFields(Shown shown) {
        JobStatus job = shown.job();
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
                .with("givenUp", shown.concerns.unfinished().givenUp())
                .with(
                        "unfinishedSlot",
                        shown.concerns.unfinished().slots().stream()
                                .findFirst()
                                .map(latest -> latest.slot().toString())
                                .orElse(null));
    }
}
