package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The statements for databases that no test here can start; those for the others are tested on their servers. */
class RecordSqlTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    @Test
    void sqlServerHasTextsAsItsDriverSendsThem() {
        assertThat(Dialect.SQL_SERVER.tableDefinition("ops.mandate"))
                .isEqualTo("CREATE TABLE ops.mandate (name NVARCHAR(32) NOT NULL PRIMARY KEY,"
                        + " version NVARCHAR(100) NOT NULL, content VARBINARY(MAX) NOT NULL, summary NVARCHAR(200))");
    }

    @Test
    void oracleHasNoEmptyTextsSoASummaryMayBeNull() {
        assertThat(Dialect.ORACLE.tableDefinition("mandate"))
                .isEqualTo("CREATE TABLE mandate (name VARCHAR(32) NOT NULL PRIMARY KEY,"
                        + " version VARCHAR(100) NOT NULL, content BLOB NOT NULL, summary VARCHAR(200))");
    }

    @Test
    void databasesWithoutTimelinesGetPlainStatements() {
        RecordSql sql = new RecordSql(Dialect.ORACLE, "mandate", Dialect.ORACLE.role());

        assertThat(sql.select(2)).isEqualTo("SELECT '', name, version, content FROM mandate WHERE name IN (?, ?)");
        assertThat(sql.insert(LIMIT))
                .isEqualTo("INSERT INTO mandate (version, content, summary, name) VALUES (?, ?, ?, ?)");
        assertThat(sql.update(LIMIT))
                .isEqualTo("UPDATE mandate SET version = ?, content = ?, summary = ? WHERE name = ? AND version = ?");
    }

    /** A database that speaks PostgreSQL's protocol, and has none of the functions that tell the timeline. */
    @Test
    void aServerWithoutTimelinesIsAskedWhetherItIsAStandbyAndForNothingElse() {
        RecordSql sql = new RecordSql(Dialect.POSTGRESQL, "mandate", Dialect.POSTGRESQL.role());

        assertThat(sql.update(LIMIT))
                .endsWith(" AND version = ? AND CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE '' END = ?");
    }

    @Test
    void quotedNamesHaveTheQuotesOfTheDatabase() {
        assertThat(Dialect.MYSQL.tableDefinition("ops.\"My \"\"Table\"\"\""))
                .startsWith("CREATE TABLE ops.`My ``Table``` (");
        assertThat(Dialect.ORACLE.tableDefinition("ops.\"My Table\"")).startsWith("CREATE TABLE ops.\"My Table\" (");
    }

    @ParameterizedTest
    @CsvSource({
        "PostgreSQL, POSTGRESQL",
        "MySQL, MYSQL",
        "MariaDB, MYSQL",
        "H2, H2",
        "Microsoft SQL Server, SQL_SERVER",
        "Oracle, ORACLE",
        "Google Cloud Spanner, SPANNER",
        "Google Cloud Spanner PostgreSQL, SPANNER_POSTGRESQL"
    })
    void aDialectIsFoundByTheNameOfTheDatabase(String product, Dialect dialect) {
        assertThat(Dialect.of(product)).isEqualTo(dialect);
    }

    @Test
    void anotherDatabaseIsRefusedByItsName() {
        assertThatThrownBy(() -> Dialect.of("Apache Derby"))
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("Apache Derby", "PostgreSQL");
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, postgresql",
        "MYSQL, mysql",
        "MYSQL, mariadb",
        "H2, h2",
        "SQL_SERVER, sqlserver",
        "ORACLE, oracle",
        "SPANNER, spanner"
    })
    void theMigrationInTheJarMakesTheSameTable(Dialect dialect, String vendor) throws IOException {
        try (InputStream file =
                Dialect.class.getResourceAsStream("/META-INF/mandate/sql/" + vendor + "/R__mandate_store.sql")) {
            assertThat(new String(file.readAllBytes(), StandardCharsets.UTF_8))
                    .containsIgnoringWhitespaces(
                            dialect.tableDefinition("mandate").replace("CREATE TABLE", "")
                                    + (dialect == Dialect.ORACLE ? "';" : ";"));
        }
    }
}
