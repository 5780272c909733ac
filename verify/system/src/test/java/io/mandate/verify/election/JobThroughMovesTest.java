package io.mandate.verify.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.PostgresReplicas;
import io.mandate.postgres.Postgres;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with a guarded job of every second change their store by rolling deployments. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("long")
class JobThroughMovesTest {
    private static final int INSTANCES = 3;

    private record Run(long slot, String deployment) {}

    @TempDir
    private Path directory;

    /** In the order of their starts. The last three run. */
    private final List<ServerProcess> processes = new ArrayList<>();

    @AfterEach
    void stop() {
        processes.forEach(ServerProcess::close);
    }

    @Test
    void eachSlotRunsOnceFromPostgresqlToMandateAndBack() throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start();
                ProcessCluster node = ProcessCluster.of(ServerBinary.mandate("-XX:TieredStopAtLevel=1"), 1, directory)
                        .start()) {
            DataSource database = postgres.getPostgresDatabase();
            PostgresReplicas.execute(database, "CREATE TABLE runs (applied SERIAL, slot BIGINT, deployment TEXT)");
            String url = postgres.getJdbcUrl("postgres", "postgres");
            String mandate = node.asStore().address();

            for (int i = 0; i < INSTANCES; i++) {
                start("first", url, url);
            }
            processes.forEach(JobThroughMovesTest::awaitReady);
            awaitNextSlot(database);
            rollOut(database, "to-mandate", url, mandate, url);
            rollOut(database, "back", url, url, mandate);

            List<Run> runs = runs(database);
            long first = runs.get(0).slot();
            assertThat(runs.stream().map(Run::slot))
                    .containsExactlyElementsOf(
                            LongStream.range(first, first + runs.size()).boxed().toList());
            assertThat(runs.stream().map(Run::deployment).distinct()).containsExactly("first", "to-mandate", "back");
        }
    }

    /** Each new process is ready before the oldest one stops. From the first on, only new ones may run the job. */
    private void rollOut(DataSource database, String deployment, String url, String to, String from)
            throws SQLException {
        int runsAtMove = 0;
        for (int i = 0; i < INSTANCES; i++) {
            ServerProcess oldest = processes.get(processes.size() - INSTANCES);
            awaitReady(start(deployment, url, to, from));
            if (i == 0) {
                runsAtMove = runs(database).size();
                awaitNextSlot(database);
            }
            oldest.terminate();
            oldest.awaitExit(ProcessCluster.READY_TIMEOUT);
        }
        awaitNextSlot(database);
        assertThat(runs(database).stream().skip(runsAtMove).map(Run::deployment))
                .containsOnly(deployment);
    }

    private ServerProcess start(String... arguments) {
        String name = "host-" + processes.size();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                MovingApplication.class.getName()));
        command.addAll(List.of(arguments));
        ServerProcess process = ServerProcess.start(name, command, directory, directory.resolve(name + ".log"));
        processes.add(process);
        return process;
    }

    private static void awaitReady(ServerProcess process) {
        eventually("a process joins", process::log, log -> log.contains(MovingApplication.READY));
    }

    private static void awaitNextSlot(DataSource database) throws SQLException {
        long now = Instant.now().getEpochSecond();
        try (Connection connection = database.getConnection()) {
            eventually(
                    "a slot after " + now + " has run",
                    () -> runs(connection),
                    runs -> runs.stream().anyMatch(run -> run.slot() > now));
        }
    }

    private static List<Run> runs(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return runs(connection);
        }
    }

    private static List<Run> runs(Connection connection) throws SQLException {
        try (Statement select = connection.createStatement();
                ResultSet rows = select.executeQuery("SELECT slot, deployment FROM runs ORDER BY applied")) {
            List<Run> runs = new ArrayList<>();
            while (rows.next()) {
                runs.add(new Run(rows.getLong(1), rows.getString(2)));
            }
            return runs;
        }
    }
}
