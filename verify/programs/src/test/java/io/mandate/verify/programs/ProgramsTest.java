package io.mandate.verify.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.MySqlProcess;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each program prints what its file in "expected" says. */
@Tag("slow")
class ProgramsTest {
    private static EmbeddedPostgres postgres;
    private static @Nullable String mySql;

    @BeforeAll
    static void startDatabase() throws IOException {
        // The store refuses a database that could lose a commit.
        postgres = Postgres.start(
                builder -> builder.setServerConfig("fsync", "on").setServerConfig("synchronous_commit", "on"));
    }

    @AfterAll
    static void stopDatabase() throws IOException {
        postgres.close();
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("io.mandate.verify.programs.Program#onPostgres")
    @Execution(ExecutionMode.CONCURRENT)
    void printsWhatIsExpected(Program program) throws Exception {
        String user = program.name().replaceAll("[-.]", "_").toLowerCase(Locale.ROOT);
        String url = program.needsMySql() ? newMySqlDatabase(user) : newPostgresUser(user, program.connectionLimit());
        Path log = Files.createDirectories(Path.of("target/logs")).resolve(user + ".log");

        List<String> printed = program.run(url, log);

        System.out.println("The log of " + program + ":\n" + Files.readString(log));
        assertThat(String.join("\n", printed))
                .as("%s (log: %s)", program, log.toAbsolutePath())
                .isEqualTo(String.join("\n", program.expected()));
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("io.mandate.verify.programs.Program#onMySql")
    @Tag("servers")
    @Execution(ExecutionMode.CONCURRENT)
    void printsWhatIsExpectedOnMySql(Program program) throws Exception {
        printsWhatIsExpected(program);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("io.mandate.verify.programs.Program#withLongWaits")
    @Tag("long")
    @Execution(ExecutionMode.CONCURRENT)
    void printsWhatIsExpectedAfterLongWaits(Program program) throws Exception {
        printsWhatIsExpected(program);
    }

    /** PostgreSQL puts a user's tables into the schema of the same name, so each run has a store of its own. */
    private static synchronized String newPostgresUser(String user, int connectionLimit) throws SQLException {
        try (Connection admin = postgres.getPostgresDatabase().getConnection();
                Statement statement = admin.createStatement()) {
            statement.execute("CREATE USER " + user + " CONNECTION LIMIT " + connectionLimit);
            statement.execute("CREATE SCHEMA AUTHORIZATION " + user);
            statement.execute("GRANT CREATE ON DATABASE postgres TO " + user);
        }
        return postgres.getJdbcUrl(user, "postgres");
    }

    private static synchronized String newMySqlDatabase(String name) throws Exception {
        if (mySql == null) {
            mySql = MySqlProcess.startMySql();
        }
        try (Connection admin = DriverManager.getConnection(mySql);
                Statement statement = admin.createStatement()) {
            statement.execute("CREATE DATABASE " + name);
        }
        return mySql.replace("/mandate?", "/" + name + "?");
    }
}
