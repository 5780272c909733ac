package io.mandate.election.internal.jdbc.fence.tables;

import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlName;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Detects on MySQL and MariaDB that another database of the server may have a fence table for the same data;
 * {@link SecondFence} explains the problem. The check exists twice. Calls run it from Java, because the user may lack
 * the right to create procedures. Generated migration scripts run it as a temporary procedure, because MySQL has no
 * anonymous blocks. Confined to its connection.
 */
public final class MySqlHome {
    /** Limits the wait for another database's table, which may be locked for a long time and is then skipped. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * The query for the other databases that have a fence table. It also says whether each has the guard's procedures,
     * which suggests that the database is a tenant's.
     */
    private static final String OTHERS = """
            SELECT t.table_schema, EXISTS (SELECT 1 FROM information_schema.routines r
                  WHERE r.routine_schema = t.table_schema AND r.routine_name = 'mandate_fence') AS is_tenant
                FROM information_schema.tables t WHERE t.table_name = 'mandate_fence' AND t.table_schema <> DATABASE()
                ORDER BY is_tenant, t.table_schema LIMIT %s""".formatted(SecondFence.TABLES_MAX);

    private static final String OWN_FENCES = "SELECT COUNT(*) FROM information_schema.tables"
            + " WHERE table_schema = DATABASE() AND table_name = 'mandate_fence'";

    private static final String OWN_NOTE = "CONCAT('" + SecondFence.NOTE + "', DATABASE())";

    /**
     * The check as a temporary procedure. A SIGNAL message has at most 128 characters, so the table's name comes last,
     * where it may be cut off.
     */
    private static final String PROCEDURE = """
            CREATE PROCEDURE mandate_internal_place()
            SQL SECURITY INVOKER
            BEGIN
              DECLARE other, rival, why VARCHAR(128) CHARACTER SET utf8mb4;
              DECLARE has_procedures, is_done BOOLEAN DEFAULT FALSE;
              DECLARE fences CURSOR FOR %s;
              DECLARE CONTINUE HANDLER FOR NOT FOUND SET is_done = TRUE;
              OPEN fences;
              FETCH fences INTO other, has_procedures;
              WHILE NOT is_done DO
                SET @mandate_noted = 0, @mandate_query = CONCAT('SELECT COUNT(*) INTO @mandate_noted FROM `',
                  REPLACE(other, '`', '``'), '`.mandate_fence WHERE resource = ', QUOTE(%s));
                BEGIN
                  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END;
                  PREPARE mandate_look FROM @mandate_query;
                  EXECUTE mandate_look;
                  DEALLOCATE PREPARE mandate_look;
                END;
                IF @mandate_noted > 0 AND (%s) = 0 THEN
                  SET why = LEFT(CONCAT('print this script with --schema: guards of this database have the table ',
                    other, '.mandate_fence'), 128);
                  SIGNAL SQLSTATE 'MN005' SET MYSQL_ERRNO = 31005, MESSAGE_TEXT = why;
                ELSEIF @mandate_noted > 0 OR (rival IS NULL AND NOT has_procedures) THEN
                  SET rival = other;
                END IF;
                FETCH fences INTO other, has_procedures;
              END WHILE;
              IF rival IS NOT NULL THEN
                SELECT CONCAT('if ', rival, '.mandate_fence guards the same data, it and these procedures do not',
                  ' fence each other: print this script with --schema') AS warning;
              END IF;
            END""".formatted(OTHERS, OWN_NOTE, OWN_FENCES);

    private record Other(String name, boolean isTenant) {}

    private final Connection connection;

    /** The name of the connection's current database; empty if it has none. */
    private final String own;

    /** @param connection a connection with auto-commit off */
    MySqlHome(Connection connection) throws SQLException {
        this.connection = connection;
        this.own = Sql.of("SELECT DATABASE()")
                .rows(connection, Sql.UNTIMED, row -> Objects.requireNonNullElse(row.getString(1), ""))
                .get(0);
    }

    /** Returns the name of a database quoted for SQL. */
    public static String quoted(String database) {
        return "`" + database.replace("`", "``") + "`";
    }

    /**
     * Returns the statements that run the check in a migration script. A script begins with them if it does not name
     * the guard's database.
     */
    public static List<String> refusal() {
        String drop = "DROP PROCEDURE IF EXISTS mandate_internal_place";
        return List.of(drop, PROCEDURE, "CALL mandate_internal_place()", drop);
    }

    /**
     * Returns the statement that inserts the {@linkplain SecondFence note} into the fence table of the named database.
     */
    public static String note(SqlName schema) {
        return "INSERT IGNORE INTO " + quoted(schema.text()) + ".mandate_fence (resource, election, token, version)"
                + " SELECT " + OWN_NOTE + ", '-', 0, 0 FROM DUAL WHERE DATABASE() IS NOT NULL";
    }

    /**
     * Inserts the {@linkplain SecondFence note} into the named database, and returns a warning if the connection's own
     * database has a fence table too.
     */
    Optional<String> surveyNamed(SqlName schema) throws SQLException {
        if (own.isEmpty() || own.equalsIgnoreCase(schema.text())) {
            return Optional.empty();
        }
        if (!isNoted(schema.text())) {
            try {
                Sql.of(note(schema)).write(connection, TIMEOUT);
                connection.commit();
            } catch (SQLException onlyEvidence) {
                connection.rollback();
            }
        }
        return hasFence() ? Optional.of(SecondFence.WARNING.formatted(schema.text(), own)) : Optional.empty();
    }

    /**
     * Returns a warning if another database has a fence table that may guard the same data as the fence table of the
     * connection's own database.
     *
     * @param installs true if procedures are about to be installed; if false, only a fence table with the
     *     {@linkplain SecondFence note} causes a warning
     * @throws SQLException if the procedures would get a new fence table although another fence table has the note
     */
    Optional<String> surveyOwn(boolean installs) throws SQLException {
        List<Other> others =
                Sql.of(OTHERS).rows(connection, Sql.UNTIMED, row -> new Other(row.getString(1), row.getBoolean(2)));
        for (Other other : others) {
            if (isNoted(other.name())) {
                if (installs && !hasFence()) {
                    throw new SQLException(SecondFence.REFUSAL.formatted(own, other.name()), "MN005");
                }
                return Optional.of(SecondFence.WARNING.formatted(own, other.name()));
            }
        }
        return others.stream()
                .filter(other -> installs && !other.isTenant())
                .findFirst()
                .map(other -> SecondFence.WARNING.formatted(own, other.name()));
    }

    private boolean hasFence() throws SQLException {
        return Sql.of(OWN_FENCES)
                .rows(connection, Sql.UNTIMED, row -> row.getLong(1) > 0)
                .get(0);
    }

    private boolean isNoted(String database) throws SQLException {
        Sql query = Sql.of(
                "SELECT 1 FROM " + quoted(database) + ".mandate_fence WHERE resource = ?", SecondFence.NOTE + own);
        try {
            return !query.rows(connection, TIMEOUT, row -> true).isEmpty();
        } catch (SQLException notOurs) {
            return false;
        } finally {
            // Releases the locks on the other database's table.
            connection.rollback();
        }
    }
}
