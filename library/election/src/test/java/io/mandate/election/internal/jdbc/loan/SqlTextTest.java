package io.mandate.election.internal.jdbc.loan;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jdbc.loan.SqlText.Effect;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** EndingStatementsTest in verify/jobs has the texts of PostgreSQL, MySQL and MariaDB. */
class SqlTextTest {
    private static void have(Effect effect, String... texts) {
        for (String text : texts) {
            assertThat(SqlText.of(text).effect()).as(text).isEqualTo(effect);
        }
    }

    private static void end(boolean expected, Connection connection, String... texts) throws SQLException {
        for (String text : texts) {
            assertThat(SqlText.endsTransaction(text, connection))
                    .as(SqlText.beginning(text))
                    .isEqualTo(expected);
        }
    }

    /** A connection that tells only the name of its product, and that definitions do not commit. */
    private static Connection to(String product) {
        return (Connection) Proxy.newProxyInstance(
                SqlTextTest.class.getClassLoader(),
                new Class<?>[] {Connection.class, DatabaseMetaData.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getMetaData" -> proxy;
                    case "getDatabaseProductName" -> product;
                    case "dataDefinitionCausesTransactionCommit" -> false;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    @Test
    void theFirstWordsTellWhatEndsTheTransaction() {
        have(
                Effect.ENDS_TRANSACTION,
                "COMMIT",
                "commit and chain",
                "ROLLBACK",
                "rollback transaction",
                "ROLLBACK;",
                "ABORT",
                "end",
                "BEGIN",
                "begin;",
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "START TRANSACTION",
                "PREPARE TRANSACTION 'a'",
                "PREPARE COMMIT a",
                "set autocommit = 1",
                " \n/* a; */ ;-- b\n--c\n COMMIT");
    }

    @Test
    void whatCannotEndTheTransactionIsToldFromWhatMay() {
        have(
                Effect.NONE,
                "SELECT 1",
                "select 'COMMIT'",
                "(SELECT 1) UNION (SELECT 2);",
                "WITH a AS (SELECT 1) SELECT * FROM a",
                "INSERT INTO t VALUES (1)",
                "SAVEPOINT a",
                "RELEASE SAVEPOINT a",
                "ROLLBACK TO a",
                "ROLLBACK WORK TO SAVEPOINT a");
        have(Effect.DEFINES, "CREATE TABLE t (id INT)", "drop table t", "TRUNCATE t", "CREATE OR REPLACE VIEW v");
        have(
                Effect.UNKNOWN,
                "",
                "/* COMMIT",
                "{call p()}",
                "CALL p()",
                "DO $$ BEGIN COMMIT; END $$",
                "BEGIN p(); END;",
                "SELECT 1; COMMIT",
                "ROLLBACK TO a; COMMIT",
                "CREATE TEMPORARY TABLE t (id INT)",
                "CREATE OR REPLACE TEMPORARY TABLE t (id INT)",
                "DROP PREPARE s",
                "SET search_path = a",
                "/*!40000 COMMIT */");
    }

    @Test
    void aBlockIsNoTransactionWhateverItBeginsWith() {
        have(
                Effect.UNKNOWN,
                "begin ? := next_invoice(?); end;",
                "begin :1 := next_invoice(:2); end;",
                "begin \"BILLING\".\"BILL\"(?); end;",
                "begin <<again>> bill; end;",
                "begin übertrag; end;",
                "begin work.bill(?); end;",
                "begin read (?); end;",
                "begin tran2; end;",
                "BEGIN NOT ATOMIC CALL bill(); END");
        have(Effect.ENDS_TRANSACTION, "BEGIN NOT DEFERRABLE", "BEGIN TRAN @name", "begin -- a\n", "BEGIN WORK; END");
    }

    @Test
    @Timeout(30)
    void aLongTextIsReadOnce() {
        have(Effect.UNKNOWN, " ;(-".repeat(100_000), "/*".repeat(200_000));
        have(
                Effect.NONE,
                " ".repeat(1_000_000) + "SELECT 1",
                "/**/ ".repeat(200_000) + "SELECT 1",
                "-- a\n".repeat(200_000) + "SELECT 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "MySQL", "Oracle"})
    @Timeout(60)
    void theEndOfALongScriptIsFound(String product) throws SQLException {
        end(
                true,
                to(product),
                "INSERT INTO t VALUES ('a;', 1); /* b */\n".repeat(20_000) + "COMMIT",
                "SELECT E'" + "\\n''".repeat(100_000) + "'; COMMIT",
                "SET @a = 1" + ", @a = 1".repeat(50_000) + "; COMMIT",
                "BEGIN ".repeat(50_000) + "a; COMMIT");
    }

    @Test
    void onH2AnyStatementOfAScriptMayEndTheTransaction() throws SQLException {
        try (Connection h2 = DriverManager.getConnection("jdbc:h2:mem:")) {
            end(true, h2, "BEGIN", "ANALYZE", "SELECT 1; DROP TABLE t", "SELECT 1; COMMIT", "SELECT 1; ROLLBACK;");
            end(true, h2, "SELECT 1; SET AUTOCOMMIT TRUE");
            end(false, h2, "SELECT 1; ROLLBACK TO SAVEPOINT a", "SELECT $$; COMMIT $$", "SELECT 1; CALL p()");
        }
    }

    @Test
    void theEndOfABlockIsNoCommit() throws SQLException {
        end(false, to("Oracle"), "BEGIN bill; IF a THEN b; END IF; BEGIN c; END; END;");
        end(true, to("Oracle"), "BEGIN bill; COMMIT; END;", "BEGIN bill; ROLLBACK; END;");
        end(
                false,
                to("Microsoft SQL Server"),
                "BEGIN TRY EXEC a; END TRY BEGIN CATCH EXEC b; ROLLBACK TRAN c; END CATCH");
    }

    @Test
    void aScriptHasASemicolonBeforeItsEnd() {
        assertThat(List.of("SELECT 1; SELECT 2", "SELECT ';'", "SELECT 1; -- a", ";;"))
                .allMatch(SqlText::isScript);
        assertThat(List.of("", ";", "SELECT 1", "SELECT 1; \n")).noneMatch(SqlText::isScript);
    }

    @Test
    void aSettingIsOneSetOrUse() {
        assertThat(List.of("set @a = 1;", "/* a */ USE`b`", "SET statement_timeout = 1", "/*!40101 SET NAMES utf8 */"))
                .allMatch(SqlText::isSetting);
        assertThat(List.of("", "SETTLE", "UPDATE t SET a = 1", "SET a = 1; SELECT 1", "set statement a=1\nfor DO 1"))
                .noneMatch(SqlText::isSetting);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/* load */ select * from t where (a = 1) for update;",
                "(SELECT 1) UNION (SELECT 2)",
                "USE shop; desc t",
                "SET STATEMENT max_statement_time = 1 FOR SELECT * FROM t FOR UPDATE",
                "WITH a AS (SELECT 'x; DELETE FROM t') SELECT INSERT(b, 1, 1, 'y') FROM a -- INSERT INTO t"
            })
    void aQueryOnlyReads(String sql) {
        assertThat(SqlText.onlyReads(sql)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set a = 1",
                "{call bill()}",
                "set statement sql_mode = 'for select' for\nupdate t set a = 1",
                "SELECT 1; TRUNCATE t",
                "WITH a AS (UPDATE t SET b = 1 RETURNING b) SELECT * FROM a",
                "WITH a AS (SELECT 1) UPDATE t SET b = 1",
                "SELECT id FROM FINAL TABLE (INSERT INTO t VALUES (1))",
                "/*! UPDATE t SET a = 1 */"
            })
    void anythingElseMayWrite(String sql) {
        assertThat(SqlText.onlyReads(sql)).isFalse();
    }

    @Test
    void aMessageShowsNoLiteral() {
        assertThat(SqlText.beginning("UPDATE t\n  SET pin = '4711'")).isEqualTo("UPDATE t SET pin = …");
    }
}
