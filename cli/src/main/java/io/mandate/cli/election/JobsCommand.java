package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Table;
import io.mandate.console.store.Holders;
import io.mandate.console.view.RunState;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.NumberedRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate jobs}. */
@Command(
        name = "jobs",
        description =
                "Print the jobs of an election with their last runs and next slots, or steer one on all instances.",
        footer = {
            "",
            "Times are from the leaders' own clocks. Exit code 1 if there is no job, or none of that name.",
            "",
            "For instance:  mandate jobs shop --pause billing.bill"
        },
        mixinStandardHelpOptions = true)
public final class JobsCommand implements Callable<Integer> {
    private static final String NONE = "-";

    private record Shown(JobStatus job, String state, UnfinishedSlots unfinished) {}

    @Spec
    private CommandSpec spec;

    @Mixin
    private ElectionStoreOptions store;

    @Mixin
    private Output output;

    @Parameters(paramLabel = "NAME", description = "The election's name.")
    private String name;

    @Option(names = "--history", paramLabel = "JOB", description = "Print the last runs and failures of the job.")
    private @Nullable String history;

    @Option(names = "--run", paramLabel = "JOB", description = "Have the leader run the job once, now.")
    private @Nullable String run;

    @Option(
            names = "--retry",
            paramLabel = "JOB",
            description = "Run the job's latest unfinished slot again now. A guarded job skips what has committed.")
    private @Nullable String retry;

    @Option(names = "--slot", paramLabel = "TIME", description = "With --retry: another slot, as the list names it.")
    private @Nullable Instant slot;

    @Option(names = "--pause", paramLabel = "JOB", description = "Skip the slots of the job until it is resumed.")
    private @Nullable String pause;

    @Option(names = "--resume", paramLabel = "JOB", description = "Let a paused job go on with its next slot.")
    private @Nullable String resume;

    @Option(names = "--forget", paramLabel = "JOB", description = "Delete the status of a job that no instance has.")
    private @Nullable String forget;

    @Override
    public Integer call() throws Exception {
        if (Stream.of(history, run, retry, pause, resume, forget)
                        .filter(Objects::nonNull)
                        .count()
                > 1) {
            throw new SettingException(
                    "--history, --run, --retry, --pause, --resume and --forget exclude each other: give one");
        } else if (slot != null && retry == null) {
            throw new SettingException("--slot says which slot to retry: add --retry JOB");
        }
        try (OpenStore open = store.open(name)) {
            return show(open);
        }
    }

    private int show(OpenStore open) throws ExecutionException, InterruptedException {
        try {
            if (history != null) {
                List<NumberedRun> runs =
                        Jobs.of(open.store(), name).history(history).get();
                output.print(runs.stream().map(RunRows::fields).toList(), () -> RunRows.lines(runs));
                return ExitCode.OK;
            }
            Jobs all = Jobs.of(open.store(), name);
            List<JobStatus> jobs = ask(all).get();
            if (jobs.isEmpty()) {
                return forget == null ? no(open, "election " + name + " has no job in this store") : ExitCode.OK;
            }
            List<Shown> shown = new ArrayList<>();
            for (JobStatus job : jobs) {
                UnfinishedSlots unfinished =
                        job.failures() == 0 && job.running().isEmpty()
                                ? new UnfinishedSlots(List.of(), 0, false)
                                : all.unfinished(job.name()).get();
                shown.add(new Shown(job, state(open.store(), job), unfinished));
            }
            output.print(shown.stream().map(JobsCommand::fields).toList(), () -> lines(shown));
            return ExitCode.OK;
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof NoSuchElementException unknown) {
                return no(open, String.valueOf(unknown.getMessage()));
            }
            throw failed;
        }
    }

    private int no(OpenStore open, String why) {
        spec.commandLine().getErr().println("mandate: " + why + store.afterAbsence(open, name));
        return ExitCode.NO;
    }

    private CompletableFuture<List<JobStatus>> ask(Jobs jobs) {
        if (run != null) {
            return jobs.runNow(run).thenApply(List::of);
        } else if (retry != null) {
            return retry(jobs, retry).thenApply(List::of);
        } else if (pause != null) {
            return jobs.pause(pause).thenApply(List::of);
        } else if (resume != null) {
            return jobs.resume(resume).thenApply(List::of);
        }
        return forget == null ? jobs.list() : jobs.forget(forget).thenApply(gone -> List.of());
    }

    private CompletableFuture<JobStatus> retry(Jobs jobs, String job) {
        if (slot != null) {
            return jobs.retry(job, slot);
        }
        return jobs.unfinished(job)
                .thenCompose(unfinished -> jobs.retry(
                        job,
                        unfinished.slots().stream()
                                .findFirst()
                                .orElseThrow(
                                        () -> new NoSuchElementException("job '" + job + "' has no unfinished slot"))
                                .slot()));
    }

    private String state(LeaseStore opened, JobStatus job) {
        if (job.running().isPresent()) {
            RunState run = Holders.stateOfRun(opened, new KeyLayout.Job(name, job.name()));
            return run.name().toLowerCase(Locale.ROOT);
        } else if (job.runRequested()) {
            return "requested";
        }
        return job.paused() ? "paused" : "waiting";
    }

    /** A table, and below it why the last runs have failed, and the unfinished slots. */
    private static List<String> lines(List<Shown> jobs) {
        List<String> lines = new ArrayList<>(Table.lines(
                List.of("JOB", "STATE", "NEXT SLOT", "LAST RUN", "RESULT", "TOOK", "LAST SUCCESS", "SKIPS"),
                jobs.stream().map(JobsCommand::row).toList()));
        for (Shown shown : jobs) {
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

    private static Fields fields(Shown shown) {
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
                .with("givenUp", shown.unfinished.givenUp())
                .with(
                        "unfinishedSlot",
                        shown.unfinished.slots().stream()
                                .findFirst()
                                .map(latest -> latest.slot().toString())
                                .orElse(null));
    }
}
