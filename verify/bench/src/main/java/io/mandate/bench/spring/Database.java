package io.mandate.bench.spring;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A database with the tables of a {@link Shop} and of its peers.
 *
 * @param directory has PostgreSQL's log, and the compiled jobs
 */
record Database(String url, String name, Path directory) {
    static final int ITEMS = 1_000;
    static final String LOG = "postgres.log";

    private static final AtomicInteger CREATED = new AtomicInteger();

    private static final String TABLES = """
            CREATE TABLE ran (process bigint);
            CREATE TABLE item (id int PRIMARY KEY, amount int);
            CREATE TABLE line (id bigint PRIMARY KEY, amount int, name varchar(40));
            INSERT INTO item WITH RECURSIVE n (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < 1000)
              SELECT id, 0 FROM n;
            CREATE TABLE shedlock (name varchar(64) PRIMARY KEY, lock_until timestamp(3) NOT NULL,
              locked_at timestamp(3) NOT NULL, locked_by varchar(255) NOT NULL);
            CREATE TABLE scheduled_tasks (task_name varchar(100), task_instance varchar(100), task_data BYTES,
              execution_time MOMENT NOT NULL, picked boolean NOT NULL, picked_by varchar(50), last_success MOMENT NULL,
              last_failure MOMENT NULL, consecutive_failures int, last_heartbeat MOMENT NULL, version bigint NOT NULL,
              priority smallint, PRIMARY KEY (task_name, task_instance));
            CREATE INDEX by_time ON scheduled_tasks (execution_time);
            CREATE INDEX by_heartbeat ON scheduled_tasks (last_heartbeat)""";

    boolean isPostgres() {
        return url.startsWith("jdbc:postgresql");
    }

    String product() {
        return isPostgres() ? "PostgreSQL" : "MySQL";
    }

    /** Creates another database on this server, whose statements PostgreSQL logs if they are to be counted. */
    Database another(boolean counts) throws SQLException {
        String other = "shop" + CREATED.incrementAndGet();
        execute("CREATE DATABASE " + other);
        if (counts && isPostgres()) {
            execute("ALTER DATABASE " + other + " SET log_statement = 'all'");
        }
        Database created = new Database(url.replaceFirst("/\\w+\\?", "/" + other + "?"), other, directory);
        created.execute(TABLES.replace("BYTES", isPostgres() ? "bytea" : "blob")
                .replace("MOMENT", isPostgres() ? "timestamptz" : "timestamp(6)")
                .split(";", -1));
        return created;
    }

    Database withLines(int thousands) throws SQLException {
        execute(
                "INSERT INTO line SELECT (a.id - 1) * 1000 + b.id, b.id, concat('line ', a.id, ' of order ', b.id)"
                        + " FROM item a, item b WHERE a.id <= " + thousands + " ORDER BY 1",
                isPostgres() ? "VACUUM ANALYZE" : "ANALYZE TABLE line");
        return this;
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns how many statements PostgreSQL has logged so far, with BEGIN, COMMIT and a pool's empty tests. */
    long statements() throws IOException {
        try (Stream<String> lines = Files.lines(directory.resolve(LOG), StandardCharsets.ISO_8859_1)) {
            return lines.filter(Pattern.compile("^" + name + ":LOG: +(statement:|execute )")
                            .asPredicate())
                    .count();
        }
    }
}
