package io.mandate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/**
 * One version of the jobs that are added to the Spring example.
 *
 * <ul>
 *   <li>{@code changing} has the version's settings, and fails once in each slot whose second is a multiple of
 *       {@value #FAILS_EVERY}.
 *   <li>{@code steady} catches up every second, and shares a guard's resource with {@code changing}.
 *   <li>{@code exact} is an exactly-once job, which is due every second.
 *   <li>{@code session} is a session-guarded job, which writes its token.
 *   <li>{@code locked} runs on all instances, and draws the next number under a lock.
 * </ul>
 *
 * @param settings attributes of the annotation with their values as in Java, and properties {@code mandate.*}
 */
record Version(int number, Map<String, String> settings) {
    static final int FAILS_EVERY = 7;

    private static final Set<String> SCHEDULES = Set.of("cron", "fixedRate", "fixedDelay");

    private static final String SOURCE = """
            package com.example.billing;

            import static io.mandate.election.FailedRuns.*;
            import static io.mandate.election.MissedRuns.*;

            import io.mandate.election.Run;
            import io.mandate.spring.boot.*;
            import io.mandate.spring.boot.jdbc.*;
            import org.springframework.jdbc.core.JdbcTemplate;
            import org.springframework.scheduling.annotation.Scheduled;
            import org.springframework.transaction.annotation.Transactional;

            @org.springframework.stereotype.Component
            class DeployedJobs {
                private final JdbcTemplate database;
                private final TransactionalGuard guard;

                DeployedJobs(JdbcTemplate database, TransactionalGuards guards) {
                    this.database = database;
                    this.guard = guards.of("effects");
                }

                @Transactional
                @LeaderScheduled(name = "changing", $ATTRIBUTES)
                void changing(Run run) throws InterruptedException {
                    System.out.println("work-began schedule=changing slot=" + run.slot());
                    if (run.attempt() == 1 && run.slot().getEpochSecond() % $FAILS_EVERY == 0) {
                        throw new IllegalStateException("a planted failure");
                    }
                    write(run);
                }

                @Transactional
                @LeaderScheduled(name = "steady", fixedRate = "1s", missedRuns = CATCH_UP, timeLimit = "1h")
                void steady(Run run) throws InterruptedException {
                    System.out.println("work-began schedule=steady slot=" + run.slot());
                    write(run);
                }

                @GuardedJob(name = "exact", fixedRate = "1s")
                void exact(Run run) {
                    System.out.println("work-began schedule=exact slot=" + run.slot());
                    database.update("INSERT INTO effect VALUES ('exact', ?, ?, $NUMBER)",
                            run.slot().toString(), run.term().candidate());
                }

                @Scheduled(fixedDelay = 500)
                @LeaderOnly(guarded = true)
                void session() {
                    database.update("INSERT INTO counted VALUES ('session', ?, $NUMBER)", CurrentTerm.get().token());
                }

                // The insertion is delayed, so that two holders would draw the same number.
                @Scheduled(fixedDelay = 500)
                @WithLock(name = "numbers")
                void locked() {
                    String next = "SELECT count(*) FROM counted WHERE job = 'locked'";
                    database.update("INSERT INTO counted SELECT 'locked', ?, $NUMBER FROM pg_sleep(0.2)",
                            database.queryForObject(next, Long.class));
                }

                private void write(Run run) throws InterruptedException {
                    String instance = run.term().candidate();
                    if (!database.queryForList("SELECT 1 FROM held WHERE instance = ?", instance).isEmpty()) {
                        System.out.println("work-held schedule=" + run.job());
                        new java.util.concurrent.CountDownLatch(1).await();
                    }
                    String insert = "INSERT INTO effect VALUES (?, ?, ?, $NUMBER)";
                    guard.runOnce(run.term(), run.operationId(),
                            () -> database.update(insert, run.job(), run.slot().toString(), instance));
                }
            }
            """;

    /** Returns a version with one setting changed, as in {@code missedRuns=LATEST}. A schedule replaces the last. */
    Version with(int next, String change) {
        String[] setting = change.split("=", 2);
        Map<String, String> changed = new TreeMap<>(settings);
        if (SCHEDULES.contains(setting[0])) {
            changed.keySet().removeAll(SCHEDULES);
        }
        changed.put(setting[0], setting[1]);
        assertThat(changed).as(change).isNotEqualTo(settings);
        return new Version(next, changed);
    }

    /** Compiles the jobs into a directory, unless they are there, and returns it. */
    Path build(Path builds, String classPath) throws IOException {
        Path classes = builds.resolve("version-" + number);
        if (!Files.exists(classes)) {
            String attributes = settings.entrySet().stream()
                    .filter(setting -> !setting.getKey().startsWith("mandate."))
                    .map(Object::toString)
                    .collect(Collectors.joining(", "));
            Path source = Files.writeString(
                    Files.createDirectories(classes).resolve("DeployedJobs.java"),
                    SOURCE.replace("$ATTRIBUTES", attributes)
                            .replace("$FAILS_EVERY", Integer.toString(FAILS_EVERY))
                            .replace("$NUMBER", Integer.toString(number)));
            String[] arguments = {"-proc:none", "-cp", classPath, "-d", classes.toString(), source.toString()};
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .isZero();
        }
        return classes;
    }

    /** Whether this version has the jars of the release, and not the present ones. */
    boolean isOnRelease() {
        return number % 2 == 0;
    }

    List<String> arguments() {
        return settings.entrySet().stream()
                .filter(setting -> setting.getKey().startsWith("mandate."))
                .map(setting -> "--" + setting)
                .toList();
    }

    private Optional<String> text(String attribute) {
        return Optional.ofNullable(settings.get(attribute)).map(value -> value.replace("\"", ""));
    }

    Optional<Duration> delay() {
        return text("fixedDelay").map(delay -> Duration.parse("PT" + delay));
    }

    /**
     * Whether a whole second is a slot of the rate or of the cron expression, without asking the library. An expression
     * restricts only its seconds, as in {@code 1/2}.
     */
    boolean hasSlot(Instant time) {
        Optional<String> rate = text("fixedRate");
        if (rate.isPresent()) {
            return time.getEpochSecond() % Duration.parse("PT" + rate.get()).toSeconds() == 0;
        }
        String[] seconds = text("cron").orElseThrow().split("[/ ]", -1);
        int second = time.atZone(ZoneId.of(text("zone").orElseThrow())).getSecond();
        return second % Integer.parseInt(seconds[1]) == Integer.parseInt(seconds[0]);
    }
}
