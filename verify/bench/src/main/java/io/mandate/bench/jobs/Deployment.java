package io.mandate.bench.jobs;

import io.mandate.bench.jobs.Instances.Command;
import io.mandate.demo.CandidateProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;

/** The JVMs of one application, and a database of their own. */
final class Deployment implements AutoCloseable {
    final JobLibrary library;
    final int jobs;
    final String database = "d" + UUID.randomUUID().toString().substring(0, 8);
    final List<CandidateProcess> jvms = new ArrayList<>();
    private final int instances;
    private final boolean isWarm;
    private final DataSource source;

    /** Starts a JVM for each number of instances, without the optimizing compiler. */
    Deployment(EmbeddedPostgres postgres, JobLibrary library, int jobs, List<Integer> instancesOfJvms)
            throws SQLException {
        this(postgres, library, jobs, instancesOfJvms, false);
    }

    Deployment(EmbeddedPostgres postgres, JobLibrary library, int jobs, List<Integer> instancesOfJvms, boolean isWarm)
            throws SQLException {
        this.isWarm = isWarm;
        this.library = library;
        this.jobs = jobs;
        this.instances = instancesOfJvms.stream().mapToInt(Integer::intValue).sum();
        this.source = postgres.getDatabase("postgres", database);
        execute(postgres.getPostgresDatabase(), "CREATE DATABASE " + database);
        execute(source, "CREATE TABLE written (id serial); " + library.tables);
        for (int ofJvm : instancesOfJvms) {
            jvms.add(CandidateProcess.start(
                    library.title,
                    List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx1g",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=" + (isWarm ? 4 : 1),
                            "-Dlogback.configurationFile=bench-logback.xml",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Instances.class.getName(),
                            library.name(),
                            postgres.getJdbcUrl("postgres", database),
                            Integer.toString(jobs),
                            Integer.toString(ofJvm))));
        }
    }

    private static void execute(DataSource in, String sql) throws SQLException {
        try (Connection connection = in.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** As the page names the samples. */
    String subject() {
        return library.title + ", " + jobs + ", " + instances + (isWarm ? ", warm" : "");
    }

    /** Returns the runs of one JVM so far. */
    long tell(int jvm, Command command) throws InterruptedException {
        CandidateProcess process = jvms.get(jvm);
        int before = process.linesSoFar();
        process.send(command.name());
        return Long.parseLong(
                process.await(before, line -> line.startsWith("answer ")).substring("answer ".length()));
    }

    /** Stops the jobs, in the leader last, and leaves nothing that would burden the next ones. */
    void stopJobs() throws InterruptedException, SQLException {
        for (int jvm = jvms.size() - 1; jvm >= 0; jvm--) {
            tell(jvm, Command.STOP);
        }
        Optional<String> removal = library.removalOfJobs();
        if (removal.isPresent()) {
            execute(source, removal.get());
        }
    }

    long runs() throws InterruptedException {
        long runs = 0;
        for (int jvm = 0; jvm < jvms.size(); jvm++) {
            runs += tell(jvm, Command.COUNT);
        }
        return runs;
    }

    /** Returns the CPU time of each JVM so far, with its compiler and its collector. */
    List<Long> cpuMillis() {
        return jvms.stream()
                .map(jvm -> ProcessHandle.of(jvm.pid())
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow()
                        .toMillis())
                .toList();
    }

    /** Returns when a job has first committed a row, by the server's own record. */
    Optional<Instant> firstCommit() throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT min(pg_xact_commit_timestamp(xmin)) FROM written")) {
            row.next();
            return Optional.ofNullable(row.getObject(1, OffsetDateTime.class)).map(OffsetDateTime::toInstant);
        }
    }

    @Override
    public void close() {
        jvms.forEach(CandidateProcess::close);
    }
}
