package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Output;
import io.mandate.console.store.Holders;
import io.mandate.console.view.RunState;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.NumberedRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.LeaseStore;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code mandate jobs}. */
@Command(
        name = "jobs",
        description =
                "Print the jobs of an election with their last runs and next slots, or manage one on all instances.",
        footer = {
            "",
            "Times are from the leaders' own clocks. Exit code 1 if there is no job, or none of that name.",
            "",
            "For instance:  mandate jobs shop --pause billing.bill"
        },
        mixinStandardHelpOptions = true)
public final class JobsCommand implements Callable<Integer> {
    /** Parses the time of a slot. picocli's own converters for times are turned off, so that commands start faster. */
    static final class SlotTime implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            try {
                return Instant.parse(text);
            } catch (DateTimeParseException noTime) {
                throw new TypeConversionException("'" + text + "' is no slot: write it as 2026-03-01T03:00:00Z");
            }
        }
    }

    @Spec
    private CommandSpec spec;

    @Mixin
    private ElectionStoreOptions store;

    @Mixin
    private Output output;

    @Parameters(paramLabel = "NAME", description = "The election's name.")
    private String name;

    @Option(
            names = "--history",
            paramLabel = "JOB",
            description = "Print the last runs, failures and skipped slots of the job.")
    private @Nullable String history;

    @Option(
            names = "--partitions",
            paramLabel = "JOB",
            description = "Print the job's partitions, each with its instance, slot and result.")
    private @Nullable String partitions;

    @Option(
            names = "--run",
            paramLabel = "JOB",
            description =
                    "Run an extra slot now, which does all work again. An open requested slot is continued instead.")
    private @Nullable String run;

    @Option(
            names = "--retry",
            paramLabel = "JOB",
            description = "Run the job's latest unfinished slot again now. An exactly-once job "
                    + "skips its committed run or pieces.")
    private @Nullable String retry;

    @Option(
            names = "--dismiss",
            paramLabel = "JOB",
            description = "Leave an unfinished slot undone, or accept its lost pieces. Of several, name one by --slot.")
    private @Nullable String dismiss;

    @Option(
            names = "--dismiss-all",
            paramLabel = "JOB",
            description = "Leave undone all that a paused job has not finished.")
    private @Nullable String dismissAll;

    @Option(
            names = "--slot",
            paramLabel = "TIME",
            converter = SlotTime.class,
            description = "With --retry or --dismiss: another slot, as the list names it.")
    private @Nullable Instant slot;

    @Option(names = "--pause", paramLabel = "JOB", description = "Skip the slots of the job until it is resumed.")
    private @Nullable String pause;

    @Option(names = "--resume", paramLabel = "JOB", description = "Let a paused job go on with its next slot.")
    private @Nullable String resume;

    @Option(names = "--catch-up", description = "With --resume: the slots of the pause are due, as missed slots.")
    private boolean catchUp;

    @Option(names = "--skip", description = "With --resume: an exactly-once job loses the slots of the pause.")
    private boolean skip;

    @Option(names = "--forget", paramLabel = "JOB", description = "Delete the status of a job that no instance has.")
    private @Nullable String forget;

    @Override
    public Integer call() throws Exception {
        if (Stream.of(history, partitions, run, retry, dismiss, dismissAll, pause, resume, forget)
                        .filter(Objects::nonNull)
                        .count()
                > 1) {
            throw new SettingException(
                    "--history, --partitions, --run, --retry, --dismiss, --dismiss-all, --pause, --resume and --forget"
                            + " exclude each other: give one");
        } else if (slot != null && retry == null && dismiss == null) {
            throw new SettingException("--slot says which slot to retry or dismiss: add --retry JOB or --dismiss JOB");
        } else if (catchUp && resume == null) {
            throw new SettingException("--catch-up says how to resume: add --resume JOB");
        } else if (skip && (resume == null || catchUp)) {
            throw new SettingException("--skip says how to resume: give it with --resume JOB, and without --catch-up");
        }
        try (OpenStore open = store.open(name)) {
            return show(open);
        }
    }

    private int show(OpenStore open) throws ExecutionException, InterruptedException {
        try {
            if (history != null) {
                printHistory(Jobs.of(open.store(), name), history);
                return ExitCode.OK;
            }
            Jobs all = Jobs.of(open.store(), name);
            Optional<JobSteps.Done> done = steer(all);
            if (done.isPresent()) {
                print(open, all, done.get());
                return ExitCode.OK;
            }
            Map<JobStatus, List<JobStatus>> jobs = ask(all).get();
            if (jobs.isEmpty() && partitions != null) {
                return no(open, "job '" + partitions + "' has no partitions");
            } else if (jobs.isEmpty()) {
                return forget == null ? no(open, "election " + name + " has no job in this store") : ExitCode.OK;
            }
            List<JobRows.Shown> shown = new ArrayList<>();
            for (Map.Entry<JobStatus, List<JobStatus>> each : jobs.entrySet()) {
                shown.add(shown(open, all, each.getKey(), each.getValue()));
            }
            output.print(
                    shown.stream().map(JobRows::fields).toList(),
                    () -> partitions == null ? JobRows.lines(shown) : JobRows.partitionLines(shown));
            return ExitCode.OK;
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof NoSuchElementException unknown) {
                return no(open, String.valueOf(unknown.getMessage()));
            }
            throw failed;
        } catch (NoSuchElementException noSlot) {
            return no(open, String.valueOf(noSlot.getMessage()));
        }
    }

    private void printHistory(Jobs jobs, String job) throws ExecutionException, InterruptedException {
        List<NumberedRun> shown = jobs.history(job).get();
        List<RunRows.Row> rows = new ArrayList<>();
        List<JobStatus> itsPartitions = jobs.partitions(job).get();
        for (JobStatus partition : itsPartitions) {
            jobs.history(partition.name()).get().stream()
                    .filter(shown::contains)
                    .forEach(run -> rows.add(new RunRows.Row(partition.name(), run)));
        }
        rows.sort(Comparator.comparingInt(row -> shown.indexOf(row.numbered())));
        if (itsPartitions.isEmpty()) {
            shown.forEach(run -> rows.add(new RunRows.Row(null, run)));
        }
        List<SkippedSlots> skipped = jobs.skipped(job).get();
        output.print(rows.stream().map(RunRows::fields).toList(), () -> RunRows.lines(rows, skipped));
    }

    private int no(OpenStore open, String why) {
        spec.commandLine().getErr().println("mandate: " + why + store.afterAbsence(open, name));
        return ExitCode.NO;
    }

    /** Returns the jobs to print with their partitions. A job that is forgotten leaves none. */
    private CompletableFuture<Map<JobStatus, List<JobStatus>>> ask(Jobs jobs) {
        if (partitions != null) {
            return jobs.partitions(partitions).thenApply(all -> {
                Map<JobStatus, List<JobStatus>> rows = new LinkedHashMap<>();
                all.forEach(partition -> rows.put(partition, List.of()));
                return rows;
            });
        }
        return forget == null ? jobs.listWithPartitions() : jobs.forget(forget).thenApply(gone -> Map.of());
    }

    /** Carries out the request that the options make to one job, if any. */
    private Optional<JobSteps.Done> steer(Jobs jobs) throws ExecutionException, InterruptedException {
        JobSteps steps = new JobSteps(jobs);
        if (run != null) {
            return Optional.of(steps.run(run));
        } else if (retry != null) {
            return Optional.of(steps.retry(retry, slot));
        } else if (dismiss != null) {
            return Optional.of(steps.dismiss(dismiss, slot));
        } else if (dismissAll != null) {
            return Optional.of(steps.dismissAll(dismissAll));
        } else if (pause != null) {
            return Optional.of(JobSteps.Done.of(jobs.pause(pause)));
        } else if (resume != null) {
            return Optional.of(JobSteps.Done.of(
                    catchUp ? jobs.resumeAndCatchUp(resume) : skip ? jobs.resumeAndSkip(resume) : jobs.resume(resume)));
        }
        return Optional.empty();
    }

    private void print(OpenStore open, Jobs jobs, JobSteps.Done done) throws ExecutionException, InterruptedException {
        JobStatus job = done.job();
        JobRows.Shown shown = shown(open, jobs, job, jobs.partitions(job.name()).get());
        List<String> lines = new ArrayList<>(JobRows.lines(List.of(shown)));
        done.remarks().forEach(remark -> lines.add(JobRows.about(job, remark)));
        output.print(List.of(done.fields().apply(JobRows.fields(shown))), () -> lines);
    }

    private JobRows.Shown shown(OpenStore open, Jobs jobs, JobStatus job, List<JobStatus> itsPartitions)
            throws ExecutionException, InterruptedException {
        return new JobRows.Shown(
                new JobSteps(jobs).concernsOf(job),
                state(open.store(), job, itsPartitions),
                itsPartitions,
                Instant.now());
    }

    private String state(LeaseStore opened, JobStatus job, List<JobStatus> itsPartitions) {
        Optional<JobStatus> running = (itsPartitions.isEmpty() ? List.of(job) : itsPartitions)
                .stream().filter(each -> each.running().isPresent()).findFirst();
        if (running.isPresent()) {
            RunState run = Holders.stateOfRun(
                    opened, new KeyLayout.Job(name, running.get().name()));
            return run.name().toLowerCase(Locale.ROOT);
        } else if (job.runRequested()) {
            return "requested";
        }
        return job.paused() ? "paused" : "waiting";
    }
}
