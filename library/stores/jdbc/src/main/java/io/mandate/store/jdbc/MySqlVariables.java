package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A snapshot of the MySQL or MariaDB variables that describe a server's role, durability and replication, for
 * {@link MySqlSafeguards}. Reading them needs no privilege.
 */
record MySqlVariables(Map<String, String> values) {
    private static final List<String> WANTED = List.of(
            "hostname",
            "port",
            "server_id",
            "read_only",
            "innodb_read_only",
            "innodb_flush_log_at_trx_commit",
            "log_bin",
            "sql_log_bin",
            "rpl_semi_sync_master_enabled",
            "rpl_semi_sync_source_enabled",
            "wsrep_on",
            "wsrep_provider",
            "wsrep_sync_wait",
            "wsrep_dirty_reads",
            "group_replication_group_name",
            "group_replication_consistency");

    /** Reads those of the wanted variables that the server has. This takes the server some milliseconds. */
    static MySqlVariables find(Connection connection) throws SQLException {
        return shown(connection, "SHOW VARIABLES WHERE Variable_name IN ('" + String.join("', '", WANTED) + "')");
    }

    /** Runs a {@code SHOW VARIABLES} or {@code SHOW STATUS} statement, and returns its names and values. */
    static MySqlVariables shown(Connection connection, String sql) throws SQLException {
        Map<String, String> values = new HashMap<>();
        Queries.rows(connection, sql).forEach(row -> values.put(row.get(0).toLowerCase(Locale.ROOT), row.get(1)));
        return new MySqlVariables(values);
    }

    /** Reads the current values of the same variables, which is faster than {@link #find}. */
    MySqlVariables readAgain(Connection connection) throws SQLException {
        List<String> names = WANTED.stream().filter(values::containsKey).toList();
        String sql = names.stream().map(name -> "@@" + name).collect(Collectors.joining(", ", "SELECT ", ""));
        List<String> row = Queries.rows(connection, sql).getFirst();
        Map<String, String> present = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            present.put(names.get(i), row.get(i));
        }
        return new MySqlVariables(present);
    }

    /** Returns a variable's value, or an empty string if the server has no such variable. */
    String text(String name) {
        return values.getOrDefault(name, "");
    }

    /** Whether the variable exists, and is neither off nor zero. */
    boolean isOn(String name) {
        return !List.of("", "0", "OFF").contains(text(name));
    }

    String server() {
        return text("hostname") + ":" + text("port") + " " + text("server_id");
    }

    boolean isSemiSynchronous() {
        return isOn("rpl_semi_sync_master_enabled") || isOn("rpl_semi_sync_source_enabled");
    }

    boolean isGalera() {
        return isOn("wsrep_on")
                && isOn("wsrep_provider")
                && !text("wsrep_provider").equalsIgnoreCase("none");
    }

    boolean isGroupReplication() {
        return isOn("group_replication_group_name");
    }

    /** Whether a commit waits for another server. */
    boolean isReplicated() {
        return isSemiSynchronous() || isGalera() || isGroupReplication();
    }
}
