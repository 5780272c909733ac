package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.testkit.StoreProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** A primary of PostgreSQL, and a standby that replicates asynchronously. After a failover they change places. */
final class PostgresReplicas {
    private final Path directory = Files.createTempDirectory("mandate-replicas");
    private final List<Integer> ports = List.of(StoreProcess.freePort(), StoreProcess.freePort());
    private final List<EmbeddedPostgres> servers = new ArrayList<>();
    private int primary;

    PostgresReplicas() throws IOException, SQLException, InterruptedException {
        servers.add(start(0));
        copyPrimary();
        servers.add(start(1));
    }

    private Path directory(int server) {
        return directory.resolve("server-" + server);
    }

    private EmbeddedPostgres start(int server) throws IOException {
        return EmbeddedPostgres.builder()
                .setPort(ports.get(server))
                .setDataDirectory(directory(server))
                .setCleanDataDirectory(false)
                .setServerConfig("shared_buffers", "16MB")
                .start();
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    /** For clients that look for the primary themselves. */
    String url() {
        return "jdbc:postgresql://127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1)
                + "/postgres?user=postgres&targetServerType=primary";
    }

    DataSource primary() {
        return servers.get(primary).getPostgresDatabase();
    }

    DataSource standby() {
        return servers.get(1 - primary).getPostgresDatabase();
    }

    /** From now on, commits of the primary are lost in a failover. The standby has all earlier ones. */
    void cutOffStandby() throws SQLException {
        eventually(
                "the standby has everything",
                () -> count(primary(), "pg_stat_replication WHERE replay_lsn = pg_current_wal_insert_lsn()") == 1);
        execute(standby(), "ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()");
        eventually("the standby is cut off", () -> count(primary(), "pg_stat_replication") == 0);
    }

    /** Kills the primary, and has the standby take its place, which it does soon. */
    void killPrimary() throws IOException, SQLException {
        killProcesses();
        primary = 1 - primary;
        execute(primary(), "SELECT pg_promote(wait => false)");
    }

    /** Ends the primary as a crash does, and makes the other one of its standby. */
    void failOver() throws IOException, SQLException, InterruptedException {
        killPrimary();
        rebuildKilled();
    }

    /** Makes a standby of the killed server, when the other one is the primary. */
    void rebuildKilled() throws IOException, SQLException, InterruptedException {
        eventually("the standby is promoted", () -> count(primary(), "pg_is_in_recovery() AS r WHERE NOT r") == 1);
        servers.get(1 - primary).close();
        copyPrimary();
        servers.set(1 - primary, start(1 - primary));
    }

    /**
     * Makes a base backup as {@code pg_basebackup} does, which these binaries lack. See "Making a Base Backup Using the
     * Low Level API" in PostgreSQL's manual.
     */
    private void copyPrimary() throws IOException, SQLException, InterruptedException {
        Path copy = Files.createDirectories(directory(1 - primary));
        // The directory itself stays: by its inode a server finds the shared memory that a killed one has left.
        run("find", copy.toString(), "-mindepth", "1", "-delete");
        try (Connection connection = primary().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_backup_start('standby', fast => true)");
            // Fails for files that the server deletes meanwhile, which does no harm.
            run("cp", "-a", directory(primary) + "/.", copy.toString());
            try (ResultSet backup =
                    statement.executeQuery("SELECT labelfile FROM pg_backup_stop(wait_for_archive => false)")) {
                backup.next();
                Files.writeString(copy.resolve("backup_label"), backup.getString(1));
            }
        }
        Files.delete(copy.resolve("postmaster.pid"));
        Files.createFile(copy.resolve("standby.signal"));
        Files.writeString(
                copy.resolve("postgresql.auto.conf"),
                "primary_conninfo = 'host=127.0.0.1 user=postgres port=" + ports.get(primary) + "'\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Kills the primary, and starts it again. What it had not written to its log is lost. */
    void crashPrimary() throws IOException {
        killProcesses();
        servers.get(primary).close();
        servers.set(primary, start(primary));
    }

    private void killProcesses() throws IOException {
        List<String> running = Files.readAllLines(directory(primary).resolve("postmaster.pid"));
        ProcessHandle server = ProcessHandle.of(Long.parseLong(running.get(0))).orElseThrow();
        List<ProcessHandle> processes =
                Stream.concat(Stream.of(server), server.descendants()).toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    static void execute(DataSource dataSource, String... texts) throws SQLException {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : texts) {
                statement.execute(sql);
            }
        }
    }

    static long count(DataSource dataSource, String rows) throws SQLException {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM " + rows)) {
            row.next();
            return row.getLong(1);
        }
    }

    /** Ends both servers, and deletes their data. */
    void end() throws IOException, InterruptedException {
        for (EmbeddedPostgres server : servers) {
            server.close();
        }
        run("rm", "-rf", directory.toString());
    }
}
