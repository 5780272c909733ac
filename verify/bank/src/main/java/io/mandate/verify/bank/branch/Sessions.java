package io.mandate.verify.bank.branch;

import io.mandate.verify.bank.plan.Server;
import io.mandate.verify.bank.plan.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks a server about its sessions. */
record Sessions(Server server) {
    /** Keeps Pgpool-II from asking the standby. */
    static final String SELECT_ON_PRIMARY = "/*NO LOAD BALANCE*/ SELECT ";

    /** The id of the session that runs the connection's transaction. */
    long id(Connection connection) throws SQLException {
        return Sql.number(
                connection, server.isInnoDb() ? "SELECT CONNECTION_ID()" : SELECT_ON_PRIMARY + "pg_backend_pid()");
    }

    /** The session's settings, and the number of its advisory or named locks. */
    List<String> state(Connection connection) throws SQLException {
        String query = switch (server) {
            case MYSQL -> variables("transaction_isolation", "transaction_read_only", "max_execution_time");
            case MARIADB -> variables("tx_isolation", "tx_read_only", "max_statement_time", "in_transaction");
            case POSTGRESQL, PGBOUNCER, PGPOOL ->
                Stream.of(
                                "transaction_isolation",
                                "transaction_read_only",
                                "lock_timeout",
                                "statement_timeout",
                                "idle_in_transaction_session_timeout",
                                "synchronous_commit",
                                "search_path",
                                "plan_cache_mode",
                                "enable_seqscan")
                        .map(name -> "'" + name + "=' || current_setting('" + name + "'), ")
                        .collect(Collectors.joining(
                                "",
                                SELECT_ON_PRIMARY,
                                "'locks=' || count(*) FROM pg_locks"
                                        + " WHERE locktype = 'advisory' AND pid = pg_backend_pid()"));
        };
        return Sql.run(connection, query).get(0);
    }

    private static String variables(String... ofProduct) {
        return Stream.concat(
                        Stream.of(ofProduct),
                        Stream.of(
                                "autocommit",
                                "innodb_lock_wait_timeout",
                                "lock_wait_timeout",
                                "wait_timeout",
                                "sql_mode"))
                .map(name -> "CONCAT('" + name + "=', @@session." + name + "), ")
                .collect(Collectors.joining("", "SELECT ", "CONCAT('locks=', RELEASE_ALL_LOCKS())"));
    }

    /** Picks the lock and then the statement from InnoDB's description of a waiting transaction. */
    private static String awaitedLock(String transaction) {
        List<String> lines = transaction.lines().toList();
        return lineAfter("TRX HAS BEEN WAITING", lines) + " in " + lineAfter(" thread id ", lines);
    }

    private static String lineAfter(String text, List<String> lines) {
        return lines.stream()
                .dropWhile(line -> !line.contains(text))
                .skip(1)
                .findFirst()
                .orElse("?");
    }

    /** Describes the lock for which another session waits, if it does. */
    Optional<String> lockWait(Connection direct, long session) throws SQLException {
        if (server.isInnoDb()) {
            // information_schema.innodb_trx is a cache, which is not renewed while somebody reads it every 100 ms.
            String status = Sql.run(direct, "SHOW ENGINE INNODB STATUS").get(0).get(2);
            return Arrays.stream(status.split("---TRANSACTION", -1))
                    .skip(1)
                    .filter(one -> one.contains("\nLOCK WAIT") && one.contains(" thread id " + session + ","))
                    .map(Sessions::awaitedLock)
                    .findFirst();
        }
        // Every writer waits now and then for another one to extend a file.
        String waits = "SELECT locktype || ' in ' || query FROM pg_locks JOIN pg_stat_activity USING (pid)"
                + " WHERE pid = ? AND NOT granted AND locktype <> 'extend'";
        return Sql.run(direct, waits, session).stream().map(row -> row.get(0)).findFirst();
    }
}
