package io.mandate.verify.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.postgres.Postgres;
import io.mandate.verify.process.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes on PostgreSQL share a job of every second. Their leader is restarted in order, and then killed. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("servers")
@Tag("rehearsal")
class JobThroughRestartsTest {
    @TempDir
    private Path directory;

    private final Map<String, ServerProcess> all = new LinkedHashMap<>();

    @AfterEach
    void stop() {
        all.values().forEach(ServerProcess::close);
    }

    @Test
    void eachSlotRunsOnceOrIsCounted() throws Exception {
        restartAndKill(2, 1);
    }

    @Test
    @Tag("long")
    void throughFiftyRestartsAndTwentyKills() throws Exception {
        restartAndKill(50, 20);
    }

    private void restartAndKill(int restarts, int kills) throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start(
                        builder -> builder.setServerConfig("fsync", "on").setServerConfig("synchronous_commit", "on"));
                LeaseStore store = Stores.open(
                        postgres.getJdbcUrl("postgres", "postgres"),
                        Duration.ofSeconds(10),
                        getClass().getClassLoader())) {
            String url = postgres.getJdbcUrl("postgres", "postgres");
            Jobs jobs = Jobs.of(store, "shop");
            for (int i = 0; i < 3; i++) {
                start(url);
            }
            for (int i = 0; i < restarts + kills; i++) {
                JobStatus status = awaitRunOnTime(jobs);
                if (i == restarts) {
                    assertThat(status.skips() + status.failures())
                            .as("skipped or cut off by orderly restarts")
                            .isZero();
                }
                ServerProcess leader = Objects.requireNonNull(
                        all.get(status.lastRun().orElseThrow().candidate()));
                if (i % 2 == 0) {
                    long begun = runsBegun(leader);
                    eventually("a run is under way", () -> runsBegun(leader) > begun);
                }
                if (i < restarts) {
                    leader.terminate();
                    leader.awaitExit(Duration.ofMinutes(1));
                } else {
                    leader.kill9();
                }
                start(url);
            }
            check(awaitRunOnTime(jobs), restarts, kills);
        }
    }

    private void start(String url) {
        String name = "host-" + all.size();
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                TickingApplication.class.getName(),
                url,
                name);
        ServerProcess process = ServerProcess.start(name, command, directory, directory.resolve(name + ".log"));
        all.put(name, process);
        eventually(name + " has seen its job", () -> process.logContains(TickingApplication.READY));
    }

    private static long runsBegun(ServerProcess process) {
        return process.log()
                .lines()
                .filter(line -> line.startsWith(TickingApplication.RAN))
                .count();
    }

    /** Waits until the job has caught up. */
    private static JobStatus awaitRunOnTime(Jobs jobs) {
        Instant now = Instant.now();
        return eventually(
                "a slot after " + now + " has run",
                () -> jobs.status("").join(),
                status ->
                        status.lastRun().filter(run -> run.slot().isAfter(now)).isPresent());
    }

    private List<Long> printed(String word, int field) {
        return all.values().stream()
                .flatMap(process -> process.log().lines())
                .filter(line -> line.startsWith(word))
                .map(line -> Long.parseLong(line.split(" ", -1)[field]))
                .sorted()
                .toList();
    }

    private void check(JobStatus status, int restarts, int kills) {
        long last = status.lastRun().orElseThrow().slot().getEpochSecond();
        List<Long> ran = printed(TickingApplication.RAN, 1);
        List<Long> skipped = printed(TickingApplication.SKIPPED, 1);
        List<Long> late = printed(TickingApplication.RAN, 2);
        List<Long> missing = LongStream.rangeClosed(ran.get(0), last)
                .boxed()
                .filter(slot -> !ran.contains(slot))
                .toList();
        System.out.printf(
                "%d restarts, %d kills: %d slots, %d never began, %d counted as skipped,"
                        + " %d of them cut off; late by %d ms (median), %d ms at most%n",
                restarts,
                kills,
                last - ran.get(0) + 1,
                missing.size(),
                status.skips(),
                status.failures(),
                late.get(late.size() / 2),
                late.getLast());
        assertThat(ran).doesNotHaveDuplicates();
        assertThat(skipped).containsAll(missing);
        assertThat(status.skips()).isEqualTo(skipped.stream().distinct().count());
    }
}
