package io.mandate.verify.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each program prints what its file in "expected" says: on today's jars, and on those of the releases. */
@Tag("slow")
class ProgramsTest {
    private static EmbeddedPostgres postgres;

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

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.mandate.verify.programs.Program#all")
    void behavesAsOnTheReleases(Program program) throws Exception {
        check(program, Program.TODAY, Path.of("target/classes"), Program.jars());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.mandate.verify.programs.Program#withSetting")
    void oneSettingGivesTheEarlierBehaviour(Program program) throws Exception {
        check(program, Program.TODAY_AS_EARLIER, Path.of("target/classes"), Program.jars());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.mandate.verify.programs.Program#all")
    @Tag("long")
    void theReleasesPrintWhatIsExpected(Program program, @TempDir Path classes) throws Exception {
        compile(program, classes);
        List<String> releases = Program.RELEASES;
        for (String release : releases.subList(releases.indexOf(program.since()), releases.size())) {
            check(program, release, classes, jarsOf(release));
        }
    }

    private static void check(Program program, String build, Path classes, List<String> jars) throws Exception {
        // PostgreSQL puts a user's tables into the schema of the same name, so each run has a store of its own.
        String user = (program + "_" + build).replace('-', '_').toLowerCase(Locale.ROOT);
        try (Connection admin = postgres.getPostgresDatabase().getConnection();
                Statement statement = admin.createStatement()) {
            statement.execute("CREATE USER " + user + " CONNECTION LIMIT " + program.connectionLimit());
            statement.execute("CREATE SCHEMA AUTHORIZATION " + user);
        }
        List<String> classPath = new ArrayList<>(List.of(classes.toString()));
        classPath.addAll(jars);
        Path log = Files.createDirectories(Path.of("target/logs")).resolve(user + ".log");

        List<String> printed = program.run(build, classPath, postgres.getJdbcUrl(user, "postgres"), log);

        System.out.println("The log of " + program + " on " + build + ":\n" + Files.readString(log));
        assertThat(String.join("\n", printed))
                .as("%s on the jars of %s (log: %s)", program, build, log.toAbsolutePath())
                .isEqualTo(String.join("\n", program.expectedOf(build)));
    }

    private static void compile(Program program, Path classes) throws IOException {
        String source = "src/main/java/" + program.className().replace('.', '/') + ".java";
        String jars = String.join(File.pathSeparator, jarsOf(program.since()));
        String[] arguments = {
            "-proc:none", "-sourcepath", "src/main/java", "-cp", jars, "-d", classes.toString(), source
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("the status of compiling %s against %s", program, program.since())
                .isZero();
    }

    /** The jars of a release in the place of today's. The other libraries stay, so that only Mandate differs. */
    private static List<String> jarsOf(String release) throws IOException {
        String builds = System.getenv("RELEASED_BUILDS");
        assertThat(builds)
                .as("RELEASED_BUILDS, which verify/servers/install provides")
                .isNotNull();
        List<String> jars = new ArrayList<>(Program.jars());
        assertThat(jars).as("today's class path").allMatch(jar -> jar.endsWith(".jar"));
        jars.removeIf(jar -> new File(jar).getName().startsWith("mandate-"));
        try (Stream<Path> released = Files.list(Path.of(builds, release, "library"))) {
            released.forEach(jar -> jars.add(jar.toString()));
        }
        return jars;
    }
}
