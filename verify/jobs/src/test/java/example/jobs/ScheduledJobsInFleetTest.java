package example.jobs;

import static io.mandate.testkit.Eventually.LIMIT;
import static io.mandate.testkit.Eventually.eventually;
import static io.mandate.testkit.Eventually.holdsWithin;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.postgres.Postgres;
import io.mandate.testkit.StoreProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Takes processes of {@link ScheduledJobs} through ordinary events and freezes, and judges by the rows in PostgreSQL.
 * No cron slot may be lost, no slot may run twice, and no leader may commit after its successor.
 */
@Tag("slow")
@Tag("rehearsal")
@Timeout(3_000)
class ScheduledJobsInFleetTest {
    private static final List<String> JOBS = List.of("bill", "remind", "rate", "delay");
    private static final long CRON_MILLIS = 1_000;
    private static final Duration START_LIMIT = Duration.ofMinutes(4);

    /** A run ends a little after its commit. This is less than a slot, so a slot that is lost still shows. */
    private static final long ENDING_MILLIS = 500;

    private enum Event {
        DEPLOYMENT,
        ONE_MORE_JOB_AND_ROLLBACK,
        SHUTDOWN_IN_RUN,
        SCALING,
        LONG_RUN,
        FREEZE_IN_RUN,
        FREEZE
    }

    /** Times are milliseconds of the epoch. A run that has not committed its transaction has ended at 0. */
    record Run(String job, long slot, String instance, long token, long began, long ended) {}

    private final int seed = Integer.getInteger("seed", 0);
    private final Random random = new Random(seed);
    private final EmbeddedPostgres postgres = Postgres.start(
            server -> server.setPort(Integer.getInteger("port", 0)).setServerConfig("track_commit_timestamp", "on"));
    private final JdbcTemplate jdbc = new JdbcTemplate(postgres.getPostgresDatabase());
    private final Path holds;
    private final Map<String, StoreProcess> started = new LinkedHashMap<>();
    private final List<String> running = new ArrayList<>();

    /** The terms that a freeze has ended, by their tokens. */
    private final List<Long> frozen = new ArrayList<>();

    ScheduledJobsInFleetTest(@TempDir Path holds) throws IOException {
        this.holds = holds;
    }

    @AfterEach
    void stop() throws IOException {
        for (StoreProcess process : started.values()) {
            process.close();
        }
        postgres.close();
    }

    @Test
    void eachSlotRunsOnceThroughHandOversAndAFreeze() throws Exception {
        play(List.of(Event.LONG_RUN, Event.FREEZE_IN_RUN, Event.SHUTDOWN_IN_RUN, Event.FREEZE));
    }

    /**
     * Plays each event {@code -Drounds} times, in the order of {@code -Dseed}. An odd seed has a scheduler with four
     * threads, an even one has Spring Boot's single thread.
     *
     * <pre>./dev test ScheduledJobsInFleetTest#manyEvents -Dseed=47 -Drounds=2</pre>
     */
    @Test
    @Tag("long")
    void manyEvents() throws Exception {
        List<Event> events = new ArrayList<>();
        Collections.nCopies(Integer.getInteger("rounds", 5), List.of(Event.values()))
                .forEach(events::addAll);
        Collections.shuffle(events, random);
        play(events);
    }

    private void play(List<Event> events) throws Exception {
        jdbc.execute("CREATE TABLE run (job text, slot timestamptz, instance text, token bigint, done boolean)");
        start("false");
        start("false");
        awaitRuns();
        for (Event event : events) {
            System.out.printf("seed %d: %s at %d%n", seed, event, System.currentTimeMillis());
            cause(event);
            awaitRuns();
        }
        while (!running.isEmpty()) {
            stop(running.get(0));
        }
        judge();
    }

    private void cause(Event event) throws Exception {
        switch (event) {
            case DEPLOYMENT -> deploy("false");
            case ONE_MORE_JOB_AND_ROLLBACK -> {
                String job = "report" + started.size();
                deploy(job);
                awaitRun(job, 0);
                deploy("false");
            }
            case SHUTDOWN_IN_RUN -> {
                String leader = hold();
                started.get(leader).process().destroy();
                letSlotsPass();
                Files.delete(holds.resolve("held"));
                stop(leader);
                start("false");
            }
            case SCALING -> {
                start("false");
                stop(leader());
                stop(running.get(random.nextInt(running.size())));
                awaitRuns();
                start("false");
            }
            case LONG_RUN -> {
                hold();
                letSlotsPass();
                Files.delete(holds.resolve("held"));
            }
            case FREEZE_IN_RUN -> freeze(hold());
            case FREEZE -> freeze(leader());
        }
    }

    /** Replaces the instances in any order. Each new one starts before or after the old one stops. */
    private void deploy(String addedJob) throws Exception {
        List<String> old = new ArrayList<>(running);
        Collections.shuffle(old, random);
        for (String instance : old) {
            if (random.nextBoolean()) {
                start(addedJob);
                stop(instance);
            } else {
                stop(instance);
                start(addedJob);
            }
        }
    }

    /** Freezes the leader until its successor has committed. A run that is held then goes on to its commit. */
    private void freeze(String leader) throws Exception {
        started.get(leader).freeze();
        frozen.add(jdbc.queryForObject("SELECT max(token) FROM run", Long.class));
        await("another instance commits", () -> !leader().equals(leader));
        Files.deleteIfExists(holds.resolve("held"));
        started.get(leader).thaw();
    }

    /** Holds the next run of some job in its transaction, and returns its instance. */
    private String hold() throws IOException {
        Files.createFile(holds.resolve(JOBS.get(random.nextInt(JOBS.size()))));
        eventually("a run is held", () -> Files.exists(holds.resolve("held")));
        return leader();
    }

    private void letSlotsPass() {
        long slot = System.currentTimeMillis() / CRON_MILLIS + 2 + random.nextInt(3);
        eventually("the slots have passed", () -> System.currentTimeMillis() / CRON_MILLIS >= slot);
    }

    private String leader() {
        return jdbc.queryForList("SELECT instance FROM run ORDER BY token DESC LIMIT 1", String.class)
                .get(0);
    }

    /** Waits until each job has committed a slot that is yet to come. */
    private void awaitRuns() {
        long now = System.currentTimeMillis();
        JOBS.forEach(job -> awaitRun(job, now));
    }

    private void awaitRun(String job, long after) {
        String later = "SELECT 1 FROM run WHERE done AND job = ? AND slot > to_timestamp(? / 1000.0)";
        await(job + " runs", () -> !jdbc.queryForList(later, job, after).isEmpty());
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(holdsWithin(LIMIT, condition)).as(() -> what + "\n" + logs()).isTrue();
    }

    /** @param addedJob the name for the rows of one more job, or "false" */
    private void start(String addedJob) throws IOException {
        String name = "instance" + started.size();
        StoreProcess process = Processes.start(
                ScheduledJobs.class,
                postgres.getJdbcUrl("postgres", "postgres"),
                List.of(
                        "--mandate.candidate=" + name,
                        "--mandate.ttl=3s",
                        "--spring.task.scheduling.pool.size=" + (seed % 2 == 0 ? 1 : 4),
                        "--holds=" + holds,
                        "--added=" + addedJob));
        started.put(name, process);
        running.add(name);
        process.await(name + " has started", START_LIMIT, () -> process.output().contains("has started"));
    }

    private void stop(String instance) throws InterruptedException {
        started.get(instance).stop();
        running.remove(instance);
    }

    private String logs() {
        return String.join(
                "", started.values().stream().map(StoreProcess::output).toList());
    }

    private void judge() {
        List<Run> runs = jdbc.query("""
                SELECT job, slot, instance, token, min(at) AS began, coalesce(max(at) FILTER (WHERE done), 0) AS ended
                FROM (SELECT job, instance, token, done, floor(extract(epoch FROM slot) * 1000)::bigint AS slot,
                        (extract(epoch FROM pg_xact_commit_timestamp(xmin)) * 1000)::bigint AS at FROM run) rows
                GROUP BY job, slot, instance, token ORDER BY slot
                """, new DataClassRowMapper<>(Run.class));
        Map<String, List<Object>> counted = new TreeMap<>();
        counted.put("doubled", new ArrayList<>(jdbc.queryForList("""
                SELECT rtrim(job, '0123456789'), slot FROM run GROUP BY 1, slot, done HAVING count(*) > 1
                """)));
        counted.put("stale", new ArrayList<>(jdbc.queryForList("""
                WITH terms AS (
                    SELECT token, instance, min(pg_xact_commit_timestamp(xmin)) AS first FROM run GROUP BY 1, 2)
                SELECT * FROM run WHERE pg_xact_commit_timestamp(xmin) >
                    (SELECT min(first) FROM terms WHERE terms.token > run.token AND terms.instance <> run.instance)
                """)));
        Map<Long, Long> terms = new TreeMap<>();
        Pattern.compile("term (\\d+) began (\\d+)")
                .matcher(logs())
                .results()
                .forEach(line -> terms.put(Long.valueOf(line.group(1)), Long.valueOf(line.group(2))));
        // The first leader owes nothing to a predecessor, so the slots of its election collapse too.
        terms.remove(Collections.min(terms.keySet()));
        for (List<Run> ofJob : runs.stream().collect(groupingBy(Run::job)).values()) {
            for (int index = 1; index < ofJob.size(); index++) {
                Run last = ofJob.get(index - 1);
                Run next = ofJob.get(index);
                for (String kind : between(last, next, terms.getOrDefault(last.token(), 0L))) {
                    counted.computeIfAbsent(kind, first -> new ArrayList<>()).add(last + " then " + next);
                }
            }
        }
        System.out.printf("%s%nseed %d: %d runs in %d terms%n", logs(), seed, runs.size(), terms.size());
        counted.forEach((kind, cases) -> System.out.printf("seed %d: %s %d%n", seed, kind, cases.size()));
        counted.keySet().removeIf(kind -> kind.startsWith("allowed"));
        List<String> faults = new ArrayList<>();
        counted.forEach((kind, cases) -> cases.stream().distinct().forEach(each -> faults.add(kind + ": " + each)));
        assertThat(faults).as("seed %d", seed).isEmpty();
    }

    /** Returns what has happened between two runs of a job, with an entry for each cron slot that has not run. */
    private List<String> between(Run last, Run next, long termBegan) {
        List<String> kinds = new ArrayList<>();
        boolean metFreeze = frozen.contains(last.token()) && next.token() != last.token();
        if (last.ended() == 0) {
            kinds.add(metFreeze ? "allowed: cut off" : "failed");
        }
        switch (last.job()) {
            case "rate" -> {
                if ((next.slot() - last.slot()) % ScheduledJobs.RATE_MILLIS != 0) {
                    kinds.add("out of rhythm");
                }
            }
            case "delay" -> {
                // Mandate stores whole milliseconds, and the query rounds.
                if (next.began() + 2 < last.ended() + ScheduledJobs.DELAY_MILLIS) {
                    kinds.add("too early");
                }
            }
            default -> {
                for (long slot = last.slot() + CRON_MILLIS; slot < next.slot(); slot += CRON_MILLIS) {
                    // The slots from before its term are owed by a leader, unless its run is longer than the period.
                    boolean wasBusy = slot >= termBegan || last.ended() - last.began() >= CRON_MILLIS;
                    if (wasBusy && slot <= last.ended() + ENDING_MILLIS) {
                        kinds.add("allowed: collapsed");
                    } else if (metFreeze && last.ended() > 0 && slot == last.slot() + CRON_MILLIS) {
                        kinds.add("allowed: cut off before its first commit");
                    } else {
                        kinds.add("lost");
                    }
                }
            }
        }
        return kinds;
    }
}
