package io.mandate.verify.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.MySqlProcess;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each program prints what its file in "expected" says: on today's jars, and on those of the releases. */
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
    void behavesAsOnTheReleases(Program program) throws Exception {
        for (String build : program.buildsOfToday()) {
            check(program, build, Path.of("target/classes"), program.jars());
        }
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("io.mandate.verify.programs.Program#onMySql")
    @Tag("servers")
    void behavesAsOnTheReleasesOnMySql(Program program) throws Exception {
        behavesAsOnTheReleases(program);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("io.mandate.verify.programs.Program#withLongWaits")
    @Tag("long")
    @Execution(ExecutionMode.CONCURRENT)
    void behavesAsOnTheReleasesAfterLongWaits(Program program) throws Exception {
        behavesAsOnTheReleases(program);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("io.mandate.verify.programs.Program#all")
    @Tag("long")
    @Execution(ExecutionMode.CONCURRENT)
    void theReleasesPrintWhatIsExpected(Program program, @TempDir Path classes) throws Exception {
        compile(program, classes);
        List<String> releases = Program.RELEASES;
        for (String release : releases.subList(releases.indexOf(program.since()), releases.size())) {
            check(program, release, classes, jarsOf(program, release));
        }
    }

    private static void check(Program program, String build, Path classes, List<String> jars) throws Exception {
        String user = (program + "_" + build).replaceAll("[-.]", "_").toLowerCase(Locale.ROOT);
        String url = program.needsMySql() ? newMySqlDatabase(user) : newPostgresUser(user, program.connectionLimit());
        List<String> classPath = new ArrayList<>(List.of(classes.toString()));
        classPath.addAll(jars);
        Path log = Files.createDirectories(Path.of("target/logs")).resolve(user + ".log");

        List<String> printed = program.run(build, classPath, url, log);

        System.out.println("The log of " + program + " on " + build + ":\n" + Files.readString(log));
        assertThat(String.join("\n", printed))
                .as("%s on the jars of %s (log: %s)", program, build, log.toAbsolutePath())
                .isEqualTo(String.join("\n", program.expectedOf(build)));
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

    private static void compile(Program program, Path classes) throws IOException {
        String source = "src/main/java/" + program.className().replace('.', '/') + ".java";
        String jars = String.join(File.pathSeparator, jarsOf(program, program.since()));
        String[] arguments = {
            "-proc:none", "-sourcepath", "src/main/java", "-cp", jars, "-d", classes.toString(), source
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("the status of compiling %s against %s", program, program.since())
                .isZero();
    }

    /** The jars of a release in the place of today's. The other libraries stay, so that only Mandate differs. */
    private static List<String> jarsOf(Program program, String release) throws IOException {
        String builds = System.getenv("RELEASED_BUILDS");
        assertThat(builds)
                .as("RELEASED_BUILDS, which verify/servers/install provides")
                .isNotNull();
        List<String> jars = new ArrayList<>(program.jars());
        assertThat(jars).as("today's class path").allMatch(jar -> jar.endsWith(".jar"));
        jars.removeIf(jar -> new File(jar).getName().startsWith("mandate-"));
        try (Stream<Path> released = Files.list(Path.of(builds, release, "library"))) {
            released.forEach(jar -> jars.add(jar.toString()));
        }
        return jars;
    }
}
