package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.jdbc.Enforcement;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.TermText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import liquibase.ChecksumVersion;
import liquibase.Liquibase;
import liquibase.changelog.ChangeLogParameters;
import liquibase.changelog.ChangeSet;
import liquibase.database.jvm.JdbcConnection;
import liquibase.exception.LiquibaseException;
import liquibase.parser.core.formattedsql.FormattedSqlChangeLogParser;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All SQL that is shipped or printed, through Flyway and Liquibase on its own database. */
@Tag("servers")
class MigrationToolsTest {
    private static final String SHIPPED = "META-INF/mandate/sql";
    private static final String CALLBACKS = "META-INF/mandate/flyway/";

    /** The files that 771cf597 and 076d16a0 shipped, which Flyway cannot run on MySQL and MariaDB. */
    private static final String FIRST = "migrations/076d16a0";

    /** The files that 2f435b65, e6153a92 and 59c33af1 shipped. */
    private static final String SECOND = "migrations/59c33af1";

    private enum Tool {
        FLYWAY,
        LIQUIBASE
    }

    /** The application's migrations. */
    @TempDir
    Path migrations;

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mysql", "mariadb", "h2", "sqlite"})
    void theFilesMakeTheTablesOrLeaveThemAsTheyAre(String vendor) throws Exception {
        copy(SHIPPED, vendor);
        for (Tool tool : Tool.values()) {
            String empty = database(vendor);
            migrate(tool, empty);
            assertThat(Server.text(empty, "SELECT COUNT(*) FROM mandate_operation"))
                    .isEqualTo("0");
            if (!vendor.equals("sqlite")) {
                assertThat(Server.text(empty, "SELECT COUNT(*) FROM mandate")).isEqualTo("0");
            }
            use(vendor, empty);

            String used = database(vendor);
            guard(used).createTables();
            use(vendor, used);
            migrate(tool, used);
            assertKept(used);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mysql", "mariadb", "h2"})
    void theCallbackMakesTheTablesAndLetsAReleaseWithoutMandateStart(String vendor) throws Exception {
        String url = database(vendor);
        Files.writeString(migrations.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT);");
        flyway(url).migrate();

        withCallback(url, vendor).migrate();
        assertThat(Server.text(url, "SELECT COUNT(*) FROM mandate")).isEqualTo("0");
        use(vendor, url);
        withCallback(url, vendor).migrate();

        flyway(url).validate();
        assertKept(url);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mysql", "mariadb", "h2"})
    void aDatabaseWithTheRepeatableMigrationsStartsWithTheCallbackAndGoesBack(String vendor) throws Exception {
        String url = database(vendor);
        Flyway released = Flyway.configure()
                .dataSource(url, null, null)
                .locations("classpath:" + SECOND + "/" + vendor)
                .load();
        released.migrate();
        use(vendor, url);

        assertThat(withCallback(url, vendor).migrate().migrationsExecuted).isZero();
        flyway(url).validate();
        released.migrate();
        Flyway.configure()
                .configuration(withCallback(url, vendor).getConfiguration())
                .placeholderReplacement(false)
                .load()
                .migrate();
        flyway(url).validate();
        assertKept(url);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mysql", "mariadb", "h2"})
    void theApplicationsRepeatableMigrationsAndCallbacksFindTheTables(String vendor) throws Exception {
        Files.writeString(migrations.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT);");
        Files.writeString(migrations.resolve("R__grants.sql"), "CREATE VIEW fences AS SELECT * FROM mandate_fence;");
        Files.writeString(migrations.resolve("afterMigrate.sql"), "DELETE FROM mandate;");

        assertThat(withCallback(database(vendor), vendor).migrate().migrationsExecuted)
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mysql", "mariadb", "h2"})
    void theCallbackHasTheShippedDefinitions(String vendor) throws IOException {
        copy(SHIPPED, vendor);
        String callback;
        try (InputStream text =
                getClass().getClassLoader().getResourceAsStream(CALLBACKS + vendor + "/afterVersioned__mandate.sql")) {
            callback = new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8);
        }
        for (Path file : sorted(migrations)) {
            assertThat(Files.readString(file).replaceAll("--.*", "").strip().split(";"))
                    .allSatisfy(table -> assertThat(callback).containsIgnoringWhitespaces(table));
        }
    }

    private Flyway withCallback(String url, String vendor) {
        return Flyway.configure()
                .dataSource(url, null, null)
                .locations("filesystem:" + migrations, "classpath:" + CALLBACKS + vendor)
                .load();
    }

    static List<Arguments> releasedMigrations() {
        List<Arguments> all = new ArrayList<>();
        for (String vendor : List.of("postgresql", "mysql", "mariadb", "h2", "sqlite")) {
            for (Tool tool : Tool.values()) {
                all.add(Arguments.of(SECOND, vendor, tool));
                if (tool != Tool.FLYWAY || !vendor.matches("mysql|mariadb")) {
                    all.add(Arguments.of(FIRST, vendor, tool));
                }
            }
        }
        return all;
    }

    /** Users' databases hold these checksums in the history table of their migration tool. */
    @ParameterizedTest
    @MethodSource("releasedMigrations")
    void theChecksumsOfTheReleasesStayValid(String release, String vendor, Tool tool) throws Exception {
        String url = database(vendor);
        copy(release, vendor);
        migrate(tool, url);
        use(vendor, url);

        copy(SHIPPED, vendor);
        if (tool == Tool.FLYWAY) {
            flyway(url).validate();
        }
        migrate(tool, url);

        assertKept(url);
    }

    /** The first files begin with "--liquibase", and to MySQL two dashes without a space are no comment. */
    @ParameterizedTest
    @ValueSource(strings = {"mysql", "mariadb"})
    void aMigrationThatHasFailedWithTheReleaseNeedsARepairAndNothingElse(String vendor) throws Exception {
        String url = database(vendor);
        copy(FIRST, vendor);
        assertThatThrownBy(flyway(url)::migrate).hasMessageContaining("error in your SQL syntax");
        copy(SHIPPED, vendor);
        assertThatThrownBy(flyway(url)::migrate).hasMessageContaining("repair");

        flyway(url).repair();

        assertThat(flyway(url).migrate().migrationsExecuted).isEqualTo(2);
        use(vendor, url);
    }

    /** No test has a server of these, so their files are only parsed. */
    @ParameterizedTest
    @CsvSource({"oracle, SQLCODE <> -955", "sqlserver, IF OBJECT_ID", "spanner, IF NOT EXISTS"})
    void theOtherFilesExpectTheirTablesAndKeepLiquibasesChecksums(String vendor, String check) throws Exception {
        for (String release : List.of(FIRST, SECOND)) {
            copy(release, vendor);
            List<ChangeSet> released = changeSets();
            copy(SHIPPED, vendor);
            List<ChangeSet> present = changeSets();

            assertThat(present).hasSameSizeAs(released).isNotEmpty();
            for (int i = 0; i < present.size(); i++) {
                assertThat(present.get(i).getId()).isEqualTo(released.get(i).getId());
                assertThat(present.get(i).isCheckSumValid(released.get(i).generateCheckSum(ChecksumVersion.latest())))
                        .isTrue();
                assertThat(Files.readString(migrations.resolve(present.get(i).getFilePath())))
                        .contains(check);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"postgresql, POSTGRESQL", "mysql, MYSQL", "mariadb, MYSQL"})
    void thePrintedFunctionsAreInstalledAndReplaced(String vendor, GuardFunctions functions) throws Exception {
        for (Tool tool : Tool.values()) {
            String text = tool == Tool.FLYWAY ? functions.script() : functions.liquibaseChangelog();
            String url = database(vendor);
            Files.writeString(migrations.resolve("R__functions.sql"), text);
            migrate(tool, url);
            fenceBySql(functions, url, 2);

            // Under another name, both tools run it again: over the tables and the routines.
            Path second = Files.writeString(migrations.resolve("R__functions_again.sql"), text);
            migrate(tool, url);
            Files.delete(second);

            fenceBySql(functions, url, 3);
            assertThatThrownBy(() -> guard(url).fence(term(2))).isInstanceOf(StaleTokenException.class);
        }
    }

    @Test
    void thePrintedEnforcementIsAppliedWithAndWithoutTheGuardsTables() throws Exception {
        Files.writeString(
                migrations.resolve("R__enforce.sql"),
                Enforcement.on("invoice").resource("invoices").applySql());
        for (Tool tool : Tool.values()) {
            for (boolean hasTables : new boolean[] {false, true}) {
                String url = database("postgresql");
                Server.execute(url, "CREATE TABLE invoice (id INT)");
                if (hasTables) {
                    guard(url).createTables();
                }

                migrate(tool, url);

                String insert = "INSERT INTO invoice VALUES (1)";
                assertThatThrownBy(() -> Server.execute(url, insert)).hasMessageContaining("unguarded INSERT");
                guard(url).update(term(1), connection -> {
                    Queries.execute(connection, insert);
                    return "";
                });
            }
        }
    }

    private static void fenceBySql(GuardFunctions functions, String url, long token) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            Queries.execute(
                    connection,
                    (functions == GuardFunctions.MYSQL ? "CALL" : "SELECT") + " mandate_fence('invoices', '"
                            + TermText.of(term(token)) + "')");
            connection.commit();
        }
    }

    private static JdbcGuard guard(String url) {
        return JdbcGuard.on(Server.at(url)).resource("invoices").build();
    }

    private static void use(String vendor, String url) throws Exception {
        guard(url).once(term(2), "march", connection -> "billed");
        if (!vendor.equals("sqlite")) {
            try (JdbcRecords records = JdbcStore.records(Server.at(url), DialectStoreTest.OPTIONS)) {
                Answers.write(records, "test/1", "one");
            }
        }
    }

    private static void assertKept(String url) {
        assertThatThrownBy(() -> guard(url).fence(term(1))).isInstanceOf(StaleTokenException.class);
        assertThat(guard(url).once(term(2), "march", connection -> "again")).isEqualTo("billed");
    }

    /** Returns the URL of a new, empty database; on PostgreSQL, of a schema. */
    private String database(String vendor) throws SQLException {
        String name = "migrated_" + Long.toHexString(UUID.randomUUID().getMostSignificantBits());
        return switch (vendor) {
            case "h2" -> "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1";
            case "sqlite" -> "jdbc:sqlite:" + data.resolve(name) + "?synchronous=OFF";
            case "postgresql" -> {
                Server.execute(Server.POSTGRESQL.url(), "CREATE SCHEMA " + name);
                yield Server.POSTGRESQL.url() + "&currentSchema=" + name;
            }
            default -> {
                String url = (vendor.equals("mysql") ? Server.MYSQL : Server.MARIADB).url();
                Server.execute(url, "CREATE DATABASE " + name);
                yield url.replace("/mandate?", "/" + name + "?");
            }
        };
    }

    /** Copies a vendor's files from a folder of the class path. SQLite has no store, and so only the guard's file. */
    private void copy(String folder, String vendor) throws IOException {
        for (String part : vendor.equals("sqlite") ? List.of("guard") : List.of("guard", "store")) {
            String file = "R__mandate_" + part + ".sql";
            String resource = folder + "/" + vendor + "/" + file;
            try (InputStream text = getClass().getClassLoader().getResourceAsStream(resource)) {
                Files.write(
                        migrations.resolve(file),
                        Objects.requireNonNull(text, resource).readAllBytes());
            }
        }
    }

    private static List<Path> sorted(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /** Without a baseline, Flyway refuses a schema that has tables and no history. */
    private Flyway flyway(String url) {
        return Flyway.configure()
                .dataSource(url, null, null)
                .locations("filesystem:" + migrations)
                .baselineOnMigrate(true)
                .load();
    }

    private void migrate(Tool tool, String url) throws IOException, SQLException, LiquibaseException {
        if (tool == Tool.FLYWAY) {
            flyway(url).migrate();
            return;
        }
        for (Path file : sorted(migrations)) {
            try (Connection connection = DriverManager.getConnection(url);
                    Liquibase liquibase = new Liquibase(
                            file.getFileName().toString(),
                            new DirectoryResourceAccessor(migrations),
                            new JdbcConnection(connection))) {
                // An update skips the checksums if it finds nothing to run.
                liquibase.validate();
                liquibase.update();
            }
        }
    }

    private List<ChangeSet> changeSets() throws IOException, LiquibaseException {
        List<ChangeSet> all = new ArrayList<>();
        for (Path file : sorted(migrations)) {
            all.addAll(new FormattedSqlChangeLogParser()
                    .parse(
                            file.getFileName().toString(),
                            new ChangeLogParameters(),
                            new DirectoryResourceAccessor(migrations))
                    .getChangeSets());
        }
        return all;
    }
}
