package io.mandate.store.jdbc;

import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Safeguards} for MySQL and MariaDB. Before each request, it checks that the server is a writable primary
 * with durable settings, and disables stale reads on Galera and Group Replication. After a write, it checks that the
 * server is still writable and, if it is semi-synchronous, still has a replica. That is needed because privileged users
 * can write to a read-only server, and because semi-synchronous replication acknowledges a commit after a timeout even
 * if no replica has it. Thread-safe.
 */
final class MySqlSafeguards implements Safeguards {
    private static final Set<String> VOLATILE_ENGINES =
            Set.of("MEMORY", "MYISAM", "MRG_MYISAM", "CSV", "ARCHIVE", "BLACKHOLE");

    /** The bits of {@code wsrep_sync_wait} for SELECT, UPDATE and INSERT. */
    private static final int CAUSAL = 7;

    private final Discovery discovery;
    /** The variables of each server that has been checked. A pool's connections may lead to several servers. */
    private final Map<String, MySqlVariables> inspected = new ConcurrentHashMap<>();

    private volatile @Nullable MySqlVariables last;

    MySqlSafeguards(Discovery discovery) {
        this.discovery = discovery;
    }

    @Override
    public Session begin(Connection connection) throws SQLException {
        MySqlVariables server = variables(connection);
        for (String variable : List.of("read_only", "innodb_read_only")) {
            if (server.isOn(variable)) {
                throw UnsuitableServerException.standby(discovery.table(), " (" + variable + " is on)");
            }
        }
        requireDurable(server);
        if (server.isSemiSynchronous()) {
            requireReplica(connection);
        }
        List<String> needed = new ArrayList<>();
        List<String> usual = new ArrayList<>();
        settingsAgainstStaleReads(server, needed, usual);
        set(connection, needed);
        return new Session() {
            @Override
            public boolean waitsForReplica() {
                return server.isSemiSynchronous();
            }

            @Override
            public void confirmWrite() throws SQLException {
                if (server.isSemiSynchronous()) {
                    requireReplica(connection);
                }
                if (!Queries.text(connection, "SELECT " + Dialect.MYSQL.role()).isEmpty()) {
                    throw new UnsuitableServerException(
                            "the server has become read-only during a write: connect to the primary");
                }
            }

            @Override
            public void close() throws SQLException {
                try {
                    set(connection, usual);
                } catch (SQLException failure) {
                    // Throw this type so that the connection is discarded, and the application never gets it with these
                    // settings.
                    throw new UnsuitableServerException("the session was not reset: " + failure.getMessage());
                }
            }
        };
    }

    private MySqlVariables variables(Connection connection) throws SQLException {
        MySqlVariables before = last;
        if (before != null) {
            MySqlVariables present = before.readAgain(connection);
            MySqlVariables known = inspected.get(present.server());
            if (known != null && known.values().keySet().equals(present.values().keySet())) {
                return present;
            }
        }
        MySqlVariables found = MySqlVariables.find(connection);
        inspect(connection, found);
        inspected.put(found.server(), found);
        last = found;
        return found;
    }

    private void inspect(Connection connection, MySqlVariables server) throws SQLException {
        List<String> name = JdbcOptions.partsOf(discovery.table());
        String engine = Queries.text(
                connection,
                "SELECT engine FROM information_schema.tables WHERE table_name = ? AND table_schema = "
                        + (name.size() == 1 ? "database()" : "?"),
                name.size() == 1 ? new String[] {name.get(0)} : new String[] {name.get(1), name.get(0)});
        // Reject the Aria engine only on Galera, which does not replicate it. Elsewhere it is safe, because it survives
        // a crash.
        if (VOLATILE_ENGINES.contains(engine.toUpperCase(Locale.ROOT))
                || (server.isGalera() && engine.equals("Aria"))) {
            throw discovery.volatileTable(
                    "of the engine " + engine,
                    "ALTER TABLE " + Dialect.MYSQL.inSql(discovery.table()) + " ENGINE=InnoDB");
        }
        // Only the first server counts, so that neither a new replica nor a failover stops the elections.
        if (last == null && !discovery.isDeclaredSynchronous() && !server.isReplicated() && server.isOn("log_bin")) {
            requireNoReplica(connection);
        }
    }

    private static void requireNoReplica(Connection connection) throws SQLException {
        MySqlVariables ofMariaDb = MySqlVariables.shown(connection, "SHOW GLOBAL STATUS LIKE 'Slaves_connected'");
        if (ofMariaDb.isOn("slaves_connected")) {
            throw undeclared("has asynchronous replicas");
        } else if (!ofMariaDb.values().isEmpty()) {
            return;
        }
        try {
            // This query fails without the privilege PROCESS, whereas the list of processes would only lack the
            // replicas.
            var _ = Queries.text(connection, "SELECT COUNT(*) FROM information_schema.innodb_trx");
            String replicas = "SELECT COUNT(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'";
            if (!Queries.text(connection, replicas).equals("0")) {
                throw undeclared("sends its log to asynchronous replicas");
            }
        } catch (SQLException failure) {
            if (!SqlFailures.isOfDefinition(failure)) {
                throw failure;
            }
            throw undeclared("does not show this user whether it has replicas");
        }
    }

    private static StoreException undeclared(String finding) {
        return new StoreException("the server " + finding
                + ", and after a failover that loses commits, two leaders could get one fencing token. If"
                + " there is one server, or no replica is ever promoted without all commits, set "
                + Replication.DECLARATION + " or Replication.SYNCHRONOUS. Otherwise use another store");
    }

    private void requireDurable(MySqlVariables server) throws UnsuitableServerException {
        if (server.isReplicated() && server.isOn("log_bin") && !server.isOn("sql_log_bin")) {
            throw new UnsuitableServerException(
                    "sql_log_bin is off in the session, so no replica gets its writes: leave it on");
        }
        String flush = server.text("innodb_flush_log_at_trx_commit");
        if (!server.isReplicated() && (flush.equals("0") || flush.equals("2"))) {
            discovery.losesCommits("innodb_flush_log_at_trx_commit is " + flush, "set it to 1");
        }
    }

    /** Fails unless a semi-synchronous replica is connected. The status variable can stay on without one. */
    private static void requireReplica(Connection connection) throws SQLException {
        MySqlVariables status = MySqlVariables.shown(connection, "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_%'");
        for (String role : List.of("master", "source")) {
            if (status.isOn("rpl_semi_sync_" + role + "_status") && status.isOn("rpl_semi_sync_" + role + "_clients")) {
                return;
            }
        }
        throw new UnsuitableServerException("semi-synchronous replication has no replica, or has fallen back to"
                + " asynchronous (see SHOW STATUS LIKE 'Rpl_semi_sync%'), so a failover could repeat fencing tokens:"
                + " bring a replica back, or turn rpl_semi_sync_master_enabled (MySQL: rpl_semi_sync_source_enabled)"
                + " off while no replica can be promoted");
    }

    /**
     * Collects the session settings that prevent stale reads in {@code needed}, and those that undo them in
     * {@code usual}. A cluster member may have certified a write that it has not applied yet.
     */
    private static void settingsAgainstStaleReads(MySqlVariables server, List<String> needed, List<String> usual)
            throws UnsuitableServerException {
        if (server.isGalera()) {
            int waits = Integer.parseInt(server.text("wsrep_sync_wait"));
            if ((waits & CAUSAL) != CAUSAL) {
                needed.add("wsrep_sync_wait = " + (waits | CAUSAL));
                usual.add("wsrep_sync_wait = " + waits);
            }
            if (server.isOn("wsrep_dirty_reads")) {
                needed.add("wsrep_dirty_reads = OFF");
                usual.add("wsrep_dirty_reads = ON");
            }
        }
        if (server.isGroupReplication()) {
            String level = server.text("group_replication_consistency");
            if (level.isEmpty()) {
                throw new UnsuitableServerException("Group Replication without group_replication_consistency reads"
                        + " stale rows after a failover: use MySQL 8.0.14 or later");
            }
            if (!level.equals("BEFORE") && !level.equals("BEFORE_AND_AFTER")) {
                String stronger = level.equals("AFTER") ? "BEFORE_AND_AFTER" : "BEFORE";
                needed.add("group_replication_consistency = '" + stronger + "'");
                usual.add("group_replication_consistency = '" + level + "'");
            }
        }
    }

    private static void set(Connection connection, List<String> assignments) throws SQLException {
        if (!assignments.isEmpty()) {
            Queries.execute(connection, "SET SESSION " + String.join(", SESSION ", assignments));
        }
    }
}
