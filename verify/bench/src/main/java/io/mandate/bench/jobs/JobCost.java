package io.mandate.bench.jobs;

import io.mandate.bench.jobs.Instances.Command;
import io.mandate.bench.page.Findings;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures Mandate's exactly-once jobs beside db-scheduler and ShedLock: while no job is due, while empty jobs run, and
 * when an instance is killed in a run. All share one server with fsync.
 */
public final class JobCost {
    /** How much is measured, and for how long. */
    private record Extent(List<Integer> jobs, List<Integer> instances, Duration idle, Duration busy, int kills) {}

    private static final Extent FULL =
            new Extent(List.of(10, 300), List.of(3, 30), Duration.ofSeconds(60), Duration.ofSeconds(10), 3);
    private static final Extent SHORT =
            new Extent(List.of(10), List.of(3), Duration.ofSeconds(10), Duration.ofSeconds(10), 1);

    /** For ten seconds after a change of its queue, Mandate expects another. */
    private static final Duration SETTLING = Duration.ofSeconds(12);

    private static final Duration WARM_UP = Duration.ofSeconds(10);

    /** With more jobs times instances, the libraries run in turn, because two cores cannot serve all three. */
    private static final int SIDE_BY_SIDE_MAX = 1_000;

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(20);

    /** What a deployment has used so far, or in a time. */
    private record Use(double seconds, List<Long> cpuMillis, long statements, long runs) {
        Use minus(Use before) {
            return new Use(
                    seconds - before.seconds,
                    IntStream.range(0, cpuMillis.size())
                            .mapToObj(jvm -> cpuMillis.get(jvm) - before.cpuMillis.get(jvm))
                            .toList(),
                    statements - before.statements,
                    runs - before.runs);
        }

        long cpuMillisOfAll() {
            return cpuMillis.stream().mapToLong(Long::longValue).sum();
        }
    }

    private final Findings findings;
    private final Extent extent;
    private final EmbeddedPostgres postgres;
    private final StatementLog log;

    private JobCost(Findings findings, Extent extent, EmbeddedPostgres postgres, StatementLog log) {
        this.findings = findings;
        this.extent = extent;
        this.postgres = postgres;
        this.log = log;
    }

    /** A short run measures only the smallest size, and briefly. */
    public static void measure(Findings findings, boolean isShort, Path directory) throws Exception {
        Path log = directory.resolve("postgres.log");
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "on")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("track_commit_timestamp", "on")
                .setServerConfig("max_connections", "1000")
                .setServerConfig("log_statement", "all")
                .setServerConfig("log_parameter_max_length", "0")
                .setServerConfig("log_line_prefix", "%d:")
                .setOutputRedirector(ProcessBuilder.Redirect.appendTo(log.toFile())))) {
            JobCost cost = new JobCost(findings, isShort ? SHORT : FULL, postgres, new StatementLog(log));
            for (int instances : cost.extent.instances) {
                cost.measureLoad(instances);
                cost.measureKills(instances);
            }
            cost.measureWarm();
        }
    }

    private void measureLoad(int instances) throws Exception {
        List<Deployment> all = new ArrayList<>();
        try (Deployment bare = new Deployment(postgres, JobLibrary.NONE, 0, List.of(1))) {
            for (int jobs : extent.jobs) {
                for (JobLibrary library : JobLibrary.COMPARED) {
                    all.add(new Deployment(postgres, library, jobs, List.of(1, 1, instances - 2)));
                    all.get(all.size() - 1).runs();
                }
            }
            start(all, Command.IDLE);
            Thread.sleep(SETTLING.toMillis());
            Use ofBare = use(bare);
            List<Use> idle = observe(all, extent.idle);
            ofBare = use(bare).minus(ofBare);
            findings.add(JobLibrary.NONE.title, "idle", ofBare.cpuMillisOfAll() / ofBare.seconds);
            for (int i = 0; i < all.size(); i++) {
                noteIdle(all.get(i), idle.get(i));
            }
            int from = 0;
            while (from < all.size()) {
                int to = from + (all.get(from).jobs * instances > SIDE_BY_SIDE_MAX ? 1 : JobLibrary.COMPARED.size());
                try {
                    measureRuns(all.subList(from, to), idle.subList(from, to), extent.busy);
                } catch (IllegalStateException unanswered) {
                    findings.note("Some runs were not measured, because a JVM has not answered.");
                }
                all.subList(from, to).forEach(Deployment::close);
                from = to;
            }
        } finally {
            all.forEach(Deployment::close);
        }
    }

    /** Each library is warmed up alone, so that the compiler finds a free core. */
    private void measureWarm() throws Exception {
        List<Deployment> all = new ArrayList<>();
        try {
            for (JobLibrary library : JobLibrary.COMPARED) {
                Deployment deployment = new Deployment(postgres, library, 10, List.of(1, 1, 1), true);
                all.add(deployment);
                start(List.of(deployment), Command.WARM);
                Thread.sleep(extent.idle.multipliedBy(2).toMillis());
                findings.add(deployment.subject(), "runs of warm-up", (double) deployment.runs());
                deployment.stopJobs();
            }
            start(all, Command.IDLE);
            Thread.sleep(SETTLING.toMillis());
            List<Use> idle = observe(all, extent.idle);
            IntStream.range(0, all.size()).forEach(index -> noteIdle(all.get(index), idle.get(index)));
            // A warm run costs so little that one late compilation would dominate a short observation.
            measureRuns(all, idle, extent.idle);
        } finally {
            all.forEach(Deployment::close);
        }
    }

    /** The first JVM leads, and the second is next in the queue. */
    private static void start(List<Deployment> all, Command command) throws InterruptedException {
        for (int jvm = 0; jvm < all.get(0).jvms.size(); jvm++) {
            for (Deployment deployment : all) {
                deployment.tell(jvm, command);
            }
            Thread.sleep(1_000);
        }
    }

    private void noteIdle(Deployment deployment, Use idle) {
        findings.add(deployment.subject(), "leader", idle.cpuMillis.get(0) / idle.seconds);
        findings.add(deployment.subject(), "follower", idle.cpuMillis.get(1) / idle.seconds);
        findings.add(deployment.subject(), "idle statements", idle.statements / idle.seconds);
    }

    private void measureRuns(List<Deployment> all, List<Use> idle, Duration time) throws Exception {
        for (Deployment deployment : all) {
            deployment.stopJobs();
        }
        start(all, Command.BUSY);
        // The observation begins and ends shortly before a slot, when the runs of the one before are over.
        long periodMillis = Instances.periodOf(all.get(0).jobs).toMillis();
        Thread.sleep(WARM_UP.toMillis());
        Thread.sleep(periodMillis - (System.currentTimeMillis() + periodMillis / 5) % periodMillis);
        List<Use> busy = observe(all, time);
        for (int i = 0; i < all.size(); i++) {
            Use use = busy.get(i);
            Use anyway = idle.get(i);
            double share = use.seconds / anyway.seconds;
            String subject = all.get(i).subject();
            findings.add(subject, "runs", (double) use.runs);
            findings.add(subject, "run statements", (use.statements - share * anyway.statements) / use.runs);
            findings.add(subject, "run", (use.cpuMillisOfAll() - share * anyway.cpuMillisOfAll()) / use.runs);
        }
    }

    private List<Use> observe(List<Deployment> all, Duration time) throws IOException, InterruptedException {
        // The log is read up to here first, so that reading it does not shift the observation.
        log.of("");
        List<Use> uses = new ArrayList<>();
        for (Deployment deployment : all) {
            uses.add(use(deployment));
        }
        Thread.sleep(time.toMillis());
        for (int i = 0; i < all.size(); i++) {
            uses.set(i, use(all.get(i)).minus(uses.get(i)));
        }
        return uses;
    }

    private Use use(Deployment deployment) throws IOException, InterruptedException {
        long runs = deployment.runs();
        return new Use(System.nanoTime() / 1e9, deployment.cpuMillis(), log.of(deployment.database), runs);
    }

    private void measureKills(int instances) throws Exception {
        for (int round = 0; round < extent.kills; round++) {
            for (int jobs : extent.jobs) {
                for (JobLibrary library : JobLibrary.COMPARED) {
                    try (Deployment deployment = new Deployment(postgres, library, jobs, List.of(1, instances - 1))) {
                        Kill.inRun(deployment).awaitCommit(findings, COMMIT_TIMEOUT);
                    } catch (IllegalStateException unanswered) {
                        findings.note(library.title + " has no sample of one kill, because a JVM has not answered.");
                    }
                }
            }
        }
    }
}
