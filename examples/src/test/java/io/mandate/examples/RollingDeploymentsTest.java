package io.mandate.examples;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.postgres.Postgres;
import io.mandate.testkit.StoreProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Three processes of the Spring example on PostgreSQL, through rolling deployments that each change a setting. Every
 * second version runs on the jars of the release, which {@code verify/servers/install} builds. The logs are in
 * {@code target/deployments}.
 */
@Timeout(3_600)
class RollingDeploymentsTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int INSTANCES = 3;

    /** The example starts faster without its web server and its actuator. The release has no outbox. */
    private static final String UNUSED_JARS =
            ".*(tomcat|-web|servlet|actuator|jackson|health|http|metrics|security|outbox)[^/]*";

    private static final Version FIRST = new Version(
            0,
            Map.of(
                    "cron", "\"0/2 * * * * *\"",
                    "zone", "\"UTC\"",
                    "mandate.drain-timeout", "2s"));

    /** A change is rolled back while it is on one instance, or the leader has runs that outlast the drain, or both. */
    private static final List<String> DEPLOYMENTS = """
            cron="1/2 * * * * *"; drain
            fixedRate="3s"; rollback
            fixedDelay="1s"
            cron="0/3 * * * * *"; drain
            zone="+00:00:01"
            missedRuns=CATCH_UP; drain
            fixedRate="1s"; drain
            failedRuns=RETRY
            mandate.ttl=8s
            fixedRate="2s"; rollback; drain
            mandate.priority=10
            cron="1/3 * * * * *"
            attemptsMax=1; drain
            missedRuns=LATEST; rollback
            attemptsMax=3
            zone="+00:00:02"; rollback
            mandate.drain-timeout=1s500ms; drain
            missedRuns=LATEST; drain
            fixedDelay="2s"; drain
            initialDelay="2s"
            fixedDelay="1s"; rollback
            fixedRate="1s"
            missedRuns=SKIP; drain
            lateTolerance="500ms"; drain
            mandate.priority=20; rollback
            timeLimit="1s"; drain
            failedRuns=NEXT_SLOT
            mandate.jobs.wait-for-ready=true
            mandate.early-take-over=500ms
            cron="0/2 * * * * *"; drain
            """.lines().toList();

    private record Instance(String name, Version version, StoreProcess process) {}

    private final List<Instance> started = new ArrayList<>();
    /** The oldest first. */
    private final List<Instance> running = new ArrayList<>();

    private final List<String> faults = new ArrayList<>();

    private Path directory;
    private String jars;
    private EmbeddedPostgres postgres;
    private Connection database;

    @BeforeEach
    void startDatabase() throws Exception {
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "deployments")), "run")
                .toAbsolutePath();
        jars = Stream.of(Example.jars("spring-boot").strip().split(File.pathSeparator, -1))
                .filter(jar -> !jar.matches(UNUSED_JARS))
                .map(jar -> jar.contains("mandate-example") ? withoutOutboxUsers(Path.of(jar)) : jar)
                .collect(Collectors.joining(File.pathSeparator));
        postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "off"));
        database = postgres.getPostgresDatabase().getConnection();
        // Without a unique key, so that a second effect would show.
        query("CREATE TABLE effect (job text, slot text, instance text, version int, id serial)");
        query("CREATE TABLE counted (job text, number bigint, version int, id serial)");
        query("CREATE TABLE held (instance text)");
    }

    @AfterEach
    void stopAll() throws Exception {
        for (Instance instance : started) {
            instance.process.close();
        }
        if (postgres != null) {
            postgres.close();
        }
    }

    private String withoutOutboxUsers(Path example) {
        Path copy = directory.resolve(example.getFileName());
        try (FileSystem jar = FileSystems.newFileSystem(Files.copy(example, copy))) {
            Files.delete(jar.getPath("com/example/billing/NightlyBilling.class"));
            Files.delete(jar.getPath("com/example/billing/Payments.class"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return copy.toString();
    }

    /** The instances go from the release to the present library one by one, and then back. */
    @Test
    @Tag("servers")
    void anApplicationRunsBesideTheReleaseAndIsRolledBack() throws Exception {
        deployAll(List.of("mandate.priority=10", "cron=\"1/2 * * * * *\""));

        assertAllIsAccountedFor();
    }

    /** The system property {@code deployments} runs only so many of them. */
    @Test
    @Tag("long")
    void everySlotHasItsEffectOnceOrItsSkipIsLogged() throws Exception {
        deployAll(DEPLOYMENTS.subList(0, Integer.getInteger("deployments", DEPLOYMENTS.size())));

        assertThat(assertAllIsAccountedFor()).containsKeys("changes of the schedule", "runs that outlasted the drain");
    }

    private void deployAll(List<String> deployments) throws Exception {
        Instant began = Instant.now();
        archiveClasses();
        for (int i = 0; i < INSTANCES; i++) {
            start(FIRST);
        }
        Version present = FIRST;
        awaitAllJobsOf(FIRST);
        for (int i = 0; i < deployments.size(); i++) {
            System.out.println(Instant.now() + " deployment " + (i + 1) + ": " + deployments.get(i));
            present = deploy(present, i + 1, List.of(deployments.get(i).split("; ", -1)));
            awaitAllJobsOf(present);
        }
        for (int i = INSTANCES - 1; i >= 0; i--) {
            running.get(i).process.stop();
        }

        System.out.println(started.size() + " processes in "
                + Duration.between(began, Instant.now()).toSeconds() + " s");
    }

    /** Returns the totals of the job {@code changing}. */
    private Map<String, Integer> assertAllIsAccountedFor() throws SQLException {
        Map<String, Integer> changing = account("changing", FIRST);
        for (String job : List.of("steady", "exact")) {
            Map<String, Integer> totals = account(job, FIRST.with(0, "fixedRate=\"1s\""));
            assertThat(totals.get("with one row"))
                    .as("%s skips nothing: %s", job, faults)
                    .isEqualTo(totals.get("slots"));
        }
        assertThat(faults).as("the logs are in %s", directory).isEmpty();
        List<Long> tokens = numbersOf("session");
        List<Long> drawn = numbersOf("locked");
        System.out.println("session: " + tokens.size() + " runs; locked: " + drawn.size() + " numbers");
        assertThat(tokens).as("the tokens of the session-guarded job").isSorted();
        assertThat(drawn).as("the numbers that were drawn under the lock").doesNotHaveDuplicates();
        return changing;
    }

    private List<Long> numbersOf(String job) throws SQLException {
        return query("SELECT number FROM counted WHERE job = '" + job + "' ORDER BY id").stream()
                .map(Long::valueOf)
                .toList();
    }

    private void awaitAllJobsOf(Version version) {
        String sql = "SELECT job FROM effect WHERE version = %d UNION SELECT job FROM counted WHERE version = %<d"
                .formatted(version.number());
        eventually(
                "version " + version.number() + " runs all jobs",
                LIMIT,
                () -> query(sql),
                jobs -> jobs.containsAll(List.of("changing", "steady", "exact", "session", "locked")));
    }

    /** Returns the version that all instances have afterwards. Both versions have run the job by then. */
    private Version deploy(Version present, int number, List<String> deployment) throws Exception {
        Version next = present.with(number, deployment.get(0));
        boolean drain = deployment.contains("drain");
        if (!deployment.contains("rollback")) {
            for (int i = 0; i < INSTANCES; i++) {
                drain &= !replace(running.get(0), next, drain);
            }
            awaitEffectOf(next);
            return next;
        }
        // The rollback begins with the old instances, so the new one comes to lead.
        replace(running.get(INSTANCES - 1), next, false);
        replace(running.get(0), present, false);
        replace(running.get(0), present, false);
        awaitEffectOf(next);
        replace(running.get(0), present, drain);
        awaitEffectOf(present);
        return present;
    }

    /** Returns whether the instance was stopped in runs that never return, which only a leader can be. */
    private boolean replace(Instance old, Version version, boolean drain) throws Exception {
        boolean held = drain && holdRunsOf(old);
        old.process.stop();
        running.remove(old);
        start(version);
        return held;
    }

    private boolean holdRunsOf(Instance instance) throws SQLException {
        String since = query("SELECT coalesce(max(id), 0) FROM effect").get(0);
        query("INSERT INTO held VALUES ('" + instance.name + "')");
        String ofOthers = "SELECT 1 FROM effect WHERE id > " + since + " AND instance <> '" + instance.name + "'";
        instance.process.await(
                "a run is held, or another instance leads",
                LIMIT,
                () -> isHeld(instance) || !query(ofOthers).isEmpty());
        return isHeld(instance);
    }

    private static boolean isHeld(Instance instance) {
        return instance.process.output().contains("work-held schedule=changing");
    }

    private void awaitEffectOf(Version version) throws SQLException {
        String since = query("SELECT coalesce(max(id), 0) FROM effect").get(0);
        String sql = "SELECT 1 FROM effect WHERE job = 'changing' AND version = " + version.number() + " AND id > ";
        eventually(
                "version " + version.number() + " runs the job",
                LIMIT,
                () -> query(sql + since),
                rows -> !rows.isEmpty());
    }

    /** Makes the CDS archive of all later starts on the present jars. The context ends before its candidates begin. */
    private void archiveClasses() throws Exception {
        try (StoreProcess training = launch(
                "training",
                List.of("-XX:ArchiveClassesAtExit=" + archive(), "-Dspring.context.exit=onRefresh", "-cp", jars),
                FIRST)) {
            assertThat(training.process().waitFor()).as(training::output).isZero();
        }
    }

    private Path archive() {
        return directory.resolve("classes.jsa");
    }

    private void start(Version version) throws IOException {
        String name = "instance-" + started.size() + "-version-" + version.number();
        String library = version.isOnRelease() ? jarsOfRelease() : jars;
        List<String> options =
                new ArrayList<>(List.of("-cp", library + File.pathSeparator + version.build(directory, library)));
        if (!version.isOnRelease()) {
            options.add("-XX:SharedArchiveFile=" + archive());
        }
        StoreProcess process = launch(name, options, version);
        Instance instance = new Instance(name, version, process);
        started.add(instance);
        running.add(instance);
        process.await(name + " has started", LIMIT, () -> process.output().contains("Started BillingApplication"));
    }

    private String jarsOfRelease() throws IOException {
        String home = Objects.requireNonNull(
                System.getenv("RELEASED_MANDATE_HOME"), "RELEASED_MANDATE_HOME is not set: see verify/servers/install");
        try (Stream<Path> released = Files.list(Path.of(home, "library"))) {
            return Stream.concat(
                            released.map(Path::toString),
                            Stream.of(jars.split(File.pathSeparator, -1))
                                    .filter(jar -> !jar.matches(".*/mandate-(?!example)[^/]*")))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    private StoreProcess launch(String name, List<String> options, Version version) throws IOException {
        List<String> command = Example.java();
        command.addAll(options);
        command.addAll(List.of(
                "com.example.billing.BillingApplication",
                "--mandate.candidate=" + name,
                "--spring.datasource.hikari.maximum-pool-size=8",
                "--spring.datasource.url=" + postgres.getJdbcUrl("postgres", "postgres")));
        command.addAll(version.arguments());
        return StoreProcess.start(new ProcessBuilder(command), directory.resolve(name + ".log"));
    }

    private Map<String, Integer> account(String job, Version first) throws SQLException {
        SlotAccount account = new SlotAccount(job, first);
        started.forEach(instance -> account.read(instance.process.output(), instance.version));
        List<String> rows = query("SELECT slot FROM effect WHERE job = '" + job + "'");
        account.judge(rows.stream().map(Instant::parse).toList()).forEach(fault -> faults.add(job + ": " + fault));
        System.out.println(job + ": " + account.totals());
        return account.totals();
    }

    /** Returns the first column. */
    private List<String> query(String sql) throws SQLException {
        List<String> column = new ArrayList<>();
        try (Statement statement = database.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    column.add(rows.getString(1));
                }
            }
        }
        return column;
    }
}
