package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.mandate.election.internal.jdbc.loan.SqlText;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * A guarded job may not send the texts that end a transaction on the server, and may send the others. Each line is a
 * text, in which ¶ stands for a line break. The lists hold no expected answers: the server gives them.
 */
@Tag("servers")
class EndingStatementsTest {
    private static final int XAER_RMFAIL = 1399;

    /** Missing privileges, which the servers check after the implicit commit. */
    private static final Set<Integer> DENIED = Set.of(1045, 1227);

    private static final String MYSQL_AND_MARIADB = """
            COMMIT
            commit work and chain
            ROLLBACK
            ROLLBACK WORK AND NO CHAIN
            SAVEPOINT a; ROLLBACK TO a
            SAVEPOINT a; ROLLBACK WORK TO SAVEPOINT a; RELEASE SAVEPOINT a
            BEGIN
            begin work;
            START TRANSACTION READ ONLY
            ALTER DATABASE CHARACTER SET utf8mb4
            ALTER EVENT e DISABLE
            ALTER FUNCTION f COMMENT 'a'
            ALTER PROCEDURE p COMMENT 'a'
            ALTER SERVER s OPTIONS (USER 'a')
            ALTER TABLE t COMMENT 'a'
            ALTER USER nobody ACCOUNT LOCK
            ALTER VIEW v AS SELECT 1
            CREATE DATABASE other
            CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO SELECT 1
            CREATE FUNCTION f() RETURNS INT RETURN 1
            CREATE INDEX i ON t (a)
            CREATE PROCEDURE p() BEGIN SELECT 1; END
            CREATE ROLE r
            CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (USER 'a')
            CREATE TABLE u (a INT)
            CREATE TABLE temporary (a INT)
            CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET @a = 1
            CREATE USER nobody
            CREATE OR REPLACE VIEW v AS SELECT 1
            DROP DATABASE other
            DROP EVENT e
            DROP FUNCTION f
            DROP INDEX i ON t
            DROP PROCEDURE p
            DROP ROLE r
            DROP SERVER s
            DROP TABLE IF EXISTS u
            DROP TRIGGER g
            DROP USER nobody
            DROP VIEW v
            RENAME TABLE u TO w
            RENAME USER nobody TO somebody
            TRUNCATE t
            truncate table`t`
            GRANT SELECT ON t TO nobody
            REVOKE SELECT ON t FROM nobody
            INSTALL PLUGIN absent SONAME 'absent.so'
            UNINSTALL PLUGIN absent
            ANALYZE TABLE t
            ANALYZE LOCAL TABLE t
            ANALYZE NO_WRITE_TO_BINLOG TABLES t
            CHECK TABLE t
            CHECKSUM TABLE t
            OPTIMIZE TABLE t
            REPAIR TABLE t
            LOAD DATA INFILE 'absent' INTO TABLE t
            LOAD XML INFILE 'absent' INTO TABLE t
            FLUSH TABLES
            FLUSH STATUS
            LOCK TABLES t WRITE
            LOCK TABLE t READ
            UNLOCK TABLES
            RESET REPLICA
            PREPARE s FROM 'TRUNCATE t'; DROP PREPARE s
            PREPARE s FROM 'SELECT 1'; EXECUTE s; DEALLOCATE PREPARE s
            HANDLER t OPEN; HANDLER t CLOSE
            DO 1
            DESC t
            EXPLAIN DELETE FROM t
            SHOW CREATE TABLE t
            SELECT TRUNCATE(1.5, 0), CASE WHEN a THEN TRUNCATE(a, 0) ELSE commit END FROM (SELECT 1 a, 2 commit) b; DO 1
            SELECT * FROM t LOCK IN SHARE MODE; DO 1
            SET NAMES utf8mb4
            SET ROLE NONE
            SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED
            SET autocommit=1
            SET autocommit = ON
            SET autocommit := true
            SET autocommit = 'ON'
            SET autocommit = DEFAULT
            SET autocommit = 0 + 1
            SET `autocommit` = 1
            SET SESSION autocommit = 1
            SET LOCAL autocommit = 1
            SET @@autocommit = 1
            SET@@autocommit=1
            SET @@session.autocommit=1
            SET @@local.`autocommit` = 1
            SET @a = 1, autocommit = 1, @b = 2
            SET @a = 'b',@@SESSION.autocommit=1
            SET autocommit=0
            SET autocommit = OFF
            SET autocommit = 'off'
            SET @@session.autocommit = FALSE, @a = 1
            SET @autocommit = 1
            SET @a = @@autocommit
            SET @a = @@autocommit = 1
            SET @a = IF(1, @@autocommit = 1, 0)
            SET @a = ', autocommit = 1'
            SET GLOBAL autocommit = 1
            SET @@global.autocommit = 1
            /*! COMMIT */
            /*!50000 TRUNCATE t */
            /*!50000TRUNCATE*/ t
            /* a */ /*!50000 CREATE TABLE u */ SELECT 1 a
            /*!40101 SET NAMES utf8mb4 */
            /*!40101 SET autocommit = 0 */;
            /* COMMIT; */ DO 1
            /* /* */ COMMIT
            # it's¶COMMIT
            DO 1 # ; COMMIT
            DO 1 -- ; COMMIT
            DO 1; -- it's¶COMMIT
            DO 1--1; COMMIT
            DO 'it\\'s; COMMIT'
            DO "a\\"; COMMIT"
            DO 'a\\\\'; COMMIT
            DO 'it''s; COMMIT'
            SELECT 1 `a; COMMIT`
            SELECT 1 `a\\`; COMMIT
            DO 'EXECUTE IMMEDIATE "COMMIT"'
            INSERT INTO t VALUES (1); DELETE FROM t;
            INSERT INTO t VALUES (1);¶ROLLBACK;¶
            DELETE FROM t; START TRANSACTION
            DELETE FROM t; BEGIN; DO 1
            DELETE FROM t; DROP TABLE IF EXISTS u
            CREATE TEMPORARY TABLE x (a INT)
            CREATE TEMPORARY TABLE IF NOT EXISTS x SELECT * FROM t
            CREATE /*!32302 TEMPORARY */ TABLE x (a INT)
            DROP TEMPORARY TABLE IF EXISTS x
            DROP /*!40005 TEMPORARY */ TABLE IF EXISTS x
            CREATE TEMPORARY TABLE x (a INT); DROP TABLE x
            CREATE TEMPORARY TABLE x (a INT); ALTER TABLE x ADD b INT
            CREATE TEMPORARY TABLE x (a INT); CREATE INDEX i ON x (a)
            CREATE TEMPORARY TABLE x (a INT); TRUNCATE x
            SET PASSWORD FOR nobody = ''
            """;

    /** MariaDB does not commit at the first five. They are refused there too, because one list serves both. */
    private static final String MYSQL = """
            CACHE INDEX t IN default
            LOAD INDEX INTO CACHE t
            START REPLICA
            STOP REPLICA
            CHANGE REPLICATION SOURCE TO SOURCE_CONNECT_RETRY=5
            ALTER TABLESPACE s RENAME TO z
            CREATE TABLESPACE s
            DROP TABLESPACE s
            CREATE SPATIAL REFERENCE SYSTEM 4120 NAME 'a' DEFINITION 'b'
            DROP SPATIAL REFERENCE SYSTEM 4120
            ALTER INSTANCE RELOAD TLS
            INSTALL COMPONENT 'file://absent'
            IMPORT TABLE FROM 'absent.sdi'
            ANALYZE TABLE t UPDATE HISTOGRAM ON a
            EXPLAIN ANALYZE SELECT 1
            SET DEFAULT ROLE NONE TO nobody
            RESET PERSIST
            LOCK INSTANCE FOR BACKUP
            UNLOCK INSTANCE
            """;

    private static final String MARIADB = """
            CREATE SEQUENCE q
            ALTER SEQUENCE q RESTART
            DROP SEQUENCE q
            CREATE OR REPLACE TABLE u (a INT)
            CREATE OR REPLACE TEMPORARY TABLE x (a INT)
            CREATE TEMPORARY SEQUENCE q
            CREATE OR REPLACE TEMPORARY SEQUENCE q
            DROP TEMPORARY SEQUENCE IF EXISTS q
            ALTER DATABASE other UPGRADE DATA DIRECTORY NAME
            RESET MASTER
            RESET QUERY CACHE
            INSTALL SONAME 'absent'
            BACKUP STAGE START
            BACKUP LOCK t
            BACKUP UNLOCK
            CHECK VIEW v
            SET DEFAULT ROLE NONE
            ANALYZE SELECT * FROM t
            ANALYZE FORMAT=JSON DELETE FROM t
            /*M! COMMIT */
            /*M!100100 TRUNCATE t */
            SET STATEMENT max_statement_time=10 FOR TRUNCATE t
            SET STATEMENT max_statement_time=10, sql_mode='' FOR COMMIT
            SET STATEMENT max_statement_time=10 FOR SELECT * FROM t FOR UPDATE
            SET STATEMENT max_statement_time=10 FOR CREATE OR REPLACE TEMPORARY TABLE x (a INT)
            SET STATEMENT max_statement_time=10 FOR SET STATEMENT sql_mode='' FOR ANALYZE TABLE t
            EXECUTE IMMEDIATE 'TRUNCATE t'
            execute immediate "commit"
            EXECUTE IMMEDIATE 'SELECT ?' USING 'COMMIT'
            EXECUTE IMMEDIATE 'SELECT ''a; COMMIT'''
            EXECUTE IMMEDIATE 'SELECT \\'a; COMMIT\\''
            EXECUTE IMMEDIATE 'DO 1 # a'; COMMIT
            BEGIN NOT ATOMIC END
            BEGIN NOT ATOMIC DELETE FROM t; END
            BEGIN NOT ATOMIC COMMIT; END
            BEGIN NOT ATOMIC DO 1; END; COMMIT
            BEGIN NOT ATOMIC DO 1; BEGIN DO 2; END; END
            BEGIN NOT ATOMIC DO 1; BEGIN TRUNCATE t; END; END
            BEGIN NOT ATOMIC IF 1 THEN DO 1; END IF; END
            BEGIN NOT ATOMIC IF 1 THEN START TRANSACTION; END IF; END
            BEGIN NOT ATOMIC commits: LOOP LEAVE commits; END LOOP commits; END
            BEGIN NOT ATOMIC a: LOOP COMMIT; LEAVE a; END LOOP; END
            BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR NOT FOUND BEGIN END; DO 1; END
            BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR NOT FOUND, SQLSTATE '45000' ROLLBACK; SIGNAL SQLSTATE '45000'; END
            BEGIN NOT ATOMIC EXECUTE IMMEDIATE 'TRUNCATE t'; END
            IF 1 THEN DO CASE WHEN 1 THEN TRUNCATE(1, 0) END; END IF
            IF 0 THEN DO 1; ELSEIF 1 THEN COMMIT; END IF
            IF 0 THEN DO 1; ELSE COMMIT; END IF
            CASE 1 WHEN 0 THEN DO 1; WHEN 1 THEN ROLLBACK; END CASE
            WHILE @a IS NULL DO COMMIT; SET @a = 1; END WHILE
            REPEAT COMMIT; UNTIL 1 END REPEAT
            FOR i IN 1..2 DO DO i; END FOR
            FOR i IN 1..2 DO COMMIT; END FOR
            """;

    private static final String POSTGRESQL = """
            COMMIT
            commit and chain
            END
            END TRANSACTION
            ABORT
            ROLLBACK
            ROLLBACK WORK AND CHAIN
            PREPARE TRANSACTION 'a'
            SELECT 1; PREPARE TRANSACTION $$a$$
            PREPARE transaction AS SELECT 1
            COMMIT PREPARED 'a'
            ROLLBACK PREPARED 'a'
            BEGIN
            BEGIN WORK; SELECT 1
            START TRANSACTION
            BEGIN;¶INSERT INTO t VALUES (1);¶END;
            BEGIN; INSERT INTO t VALUES (1); COMMIT; BEGIN
            SELECT 1;abort;SELECT 2
            SELECT 1; ROLLBACK
            SAVEPOINT a; ROLLBACK TO a
            SAVEPOINT a; ROLLBACK TRANSACTION TO SAVEPOINT a; RELEASE a
            CREATE TABLE u (a INT); ALTER TABLE u ADD b INT; DROP TABLE u
            TRUNCATE t
            ANALYZE t
            LOCK TABLE t
            RESET ALL
            SELECT 'a; COMMIT'
            SELECT 'a\\'; COMMIT
            SELECT 1 AS "a; END"
            SELECT E'a\\'; COMMIT'
            SELECT e'a''\\'; COMMIT'
            SELECT E'a\\\\'; COMMIT
            SELECT CASE WHEN true THEN 'a' ELSE'\\' END; COMMIT
            SELECT $$; COMMIT; $$
            SELECT $$it's$$; END; SELECT 'a'
            SELECT $a$ $$; COMMIT; $A$; END; $a$
            SELECT $ä1$; END; $ä1$
            SELECT 1 AS a$$; COMMIT; SELECT 1 AS b$$
            PREPARE s (INT, INT) AS SELECT $1, $2; END
            SELECT 1 # 2; END
            SELECT 1 --; COMMIT
            SELECT 1; -- it's¶END
            SELECT 1 /* /* */ ; COMMIT; */
            /* /* */ SELECT */ COMMIT
            /* /* */ COMMIT */ SELECT 1
            /*! COMMIT */ SELECT 1
            SELECT '/*'; END; SELECT '*/'
            SELECT CASE WHEN true THEN 1¶END; SELECT 2
            DO $$ BEGIN PERFORM 1; END $$
            DO $$ BEGIN IF true THEN PERFORM 1; END IF; END; $$; END
            CREATE PROCEDURE p() LANGUAGE plpgsql AS $$ BEGIN PERFORM 1; COMMIT; END $$
            CREATE FUNCTION f1() RETURNS INT BEGIN ATOMIC SELECT 1; END
            CREATE FUNCTION f2() RETURNS INT BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2;¶END;
            CREATE FUNCTION f3() RETURNS INT BEGIN ATOMIC SELECT 1; END; END
            CREATE PROCEDURE p1() BEGIN ATOMIC END; END
            """;

    private interface Oracle {
        boolean ends(Connection connection, String sql) throws SQLException;
    }

    @TestFactory
    Stream<DynamicTest> onMySql() throws SQLException {
        return compare(unprivileged(Database.MYSQL), MYSQL_AND_MARIADB + MYSQL, EndingStatementsTest::endsOnMySql);
    }

    @TestFactory
    Stream<DynamicTest> onMariaDb() throws SQLException {
        return compare(unprivileged(Database.MARIADB), MYSQL_AND_MARIADB + MARIADB, EndingStatementsTest::endsOnMySql);
    }

    @TestFactory
    Stream<DynamicTest> onPostgres() throws SQLException {
        String url = Database.POSTGRESQL.create() + "&preferQueryMode=simple";
        try (Connection connection = DriverManager.getConnection(url)) {
            execute(connection, "CREATE TABLE t (a INT)");
        }
        return compare(url, POSTGRESQL, EndingStatementsTest::endsOnPostgres);
    }

    private static Stream<DynamicTest> compare(String url, String texts, Oracle server) {
        return texts.lines()
                .map(line -> dynamicTest(line, () -> {
                    String sql = line.replace('¶', '\n');
                    try (Connection connection = DriverManager.getConnection(url)) {
                        connection.setAutoCommit(false);
                        assertThat(SqlText.endsTransaction(sql, connection))
                                .as(line)
                                .isEqualTo(server.ends(connection, sql));
                    }
                }));
    }

    /** The user has rights on one new database only, so no text can change the server, which other tests share. */
    private static String unprivileged(Database database) throws SQLException {
        String url = database.create() + "&allowMultiQueries=true";
        String user = "user_" + UUID.randomUUID().toString().substring(0, 8);
        try (Connection root = DriverManager.getConnection(url)) {
            execute(root, "CREATE TABLE t (a INT); CREATE TABLE written (id VARCHAR(36))");
            execute(root, "CREATE USER " + user + "; GRANT ALL ON " + root.getCatalog() + ".* TO " + user);
        }
        return url.replace("user=root", "user=" + user);
    }

    /** Within an XA transaction the server refuses whatever would end it, but MySQL also refuses temporary tables. */
    private static boolean endsOnMySql(Connection connection, String sql) throws SQLException {
        String id = "'" + UUID.randomUUID() + "'";
        if (sql.contains("TEMPORARY")) {
            execute(connection, "INSERT INTO written VALUES (" + id + ")");
            execute(connection, sql);
            execute(connection, "ROLLBACK");
            return value(connection, "SELECT COUNT(*) FROM written WHERE id = " + id) == 1;
        }
        execute(connection, "XA START " + id);
        try {
            execute(connection, sql);
            return false;
        } catch (SQLException failure) {
            if (failure.getErrorCode() != XAER_RMFAIL && !DENIED.contains(failure.getErrorCode())) {
                throw failure;
            }
            return failure.getErrorCode() == XAER_RMFAIL;
        } finally {
            execute(connection, "XA END " + id + "; XA ROLLBACK " + id);
        }
    }

    private static boolean endsOnPostgres(Connection connection, String sql) throws SQLException {
        long before = value(connection, "SELECT txid_current()");
        try {
            execute(connection, sql);
        } catch (SQLException failure) {
            // A PREPARE TRANSACTION that is disabled still ends the transaction. The other failure only aborts it.
            assertThat(failure.getSQLState()).as("%s", failure).isIn("55000", "25001");
        }
        try {
            return value(connection, "SELECT txid_current()") != before;
        } catch (SQLException failure) {
            assertThat(failure.getSQLState())
                    .as("still in the aborted transaction")
                    .isEqualTo("25P02");
            return false;
        }
    }

    /** Reads all results, because a later statement of a text reports its failure with its result. */
    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            boolean hasRows = statement.execute(sql);
            while (hasRows || statement.getUpdateCount() != -1) {
                hasRows = statement.getMoreResults();
            }
        }
    }

    private static long value(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }
}
