package io.mandate.election.internal.loan;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.loan.SqlText.Effect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlTextTest {
    private static void have(Effect effect, String... texts) {
        for (String text : texts) {
            assertThat(SqlText.of(text).effect()).as(text).isEqualTo(effect);
        }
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
        have(Effect.DEFINES, "CREATE TABLE t (id INT)", "drop table t", "TRUNCATE t");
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
    @ValueSource(
            strings = {
                "/* load */ select * from t where (a = 1) for update;",
                "(SELECT 1) UNION (SELECT 2)",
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
