package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks Cassandra's keyspace, table and node settings before a store's first request. It rejects or warns of settings
 * that could lose a record or allow a stale read, such as {@code durable_writes=false} or a default TTL.
 */
final class Durability {
    private static final Logger LOG = LoggerFactory.getLogger(Durability.class);

    private static final String TABLE =
            "SELECT default_time_to_live FROM system_schema.tables WHERE keyspace_name = ? AND table_name = 'mandate'";
    private static final String SETTINGS =
            "SELECT name, value FROM system_views.settings WHERE name IN ('commitlog_sync', 'paxos_variant')";

    private static final String PAXOS = "paxos_variant";

    /** Limits the nodes whose settings each process checks at startup, because a cluster may have a thousand. */
    private static final int OTHER_NODES_MAX = 15;

    private Durability() {}

    /**
     * Checks the settings, and fails with a {@link StoreException} that names an unsafe setting and the remedy.
     *
     * @param keyspace the keyspace's row in {@code system_schema.keyspaces}
     */
    static CompletionStage<Void> require(CqlSession session, CassandraOptions options, Row keyspace) {
        if (!keyspace.getBoolean("durable_writes")) {
            throw new StoreException(options.store() + " has durable_writes = false, so a restart loses records and"
                    + " fencing tokens would repeat: run 'ALTER KEYSPACE " + options.keyspaceCql()
                    + " WITH durable_writes = true'");
        }
        SimpleStatement table = SimpleStatement.newInstance(TABLE, options.keyspace());
        return session.executeAsync(table.setTimeout(options.timeout()))
                .thenAccept(found -> found.currentPage().forEach(row -> requireNoTtl(options, row.getInt(0))))
                .thenCompose(lasting -> checkNodes(session, options));
    }

    private static void requireNoTtl(CassandraOptions options, int seconds) {
        if (seconds != 0) {
            throw new StoreException(options.tableCql() + " has default_time_to_live = " + seconds
                    + ", so records vanish and fencing tokens would repeat: run 'ALTER TABLE " + options.tableCql()
                    + " WITH default_time_to_live = 0'");
        }
    }

    /**
     * Checks the settings of several nodes, because each node has its own. Only the first node that answers is awaited
     * and can fail the check, so that a frozen node causes no delay. The others are checked in the background.
     */
    private static CompletionStage<Void> checkNodes(CqlSession session, CassandraOptions options) {
        return session.executeAsync(askSettings(options)).handle((found, failure) -> {
            if (found == null) {
                unchecked(options, "any", failure);
                return null;
            }
            Node first = Objects.requireNonNull(found.getExecutionInfo().getCoordinator());
            Map<String, String> settings = settingsIn(found);
            requireSafe(options, settings);
            warnIfUnsafe(options, first, settings);
            session.getMetadata().getNodes().values().stream()
                    .filter(node -> !node.equals(first) && node.getOpenConnections() > 0)
                    .limit(OTHER_NODES_MAX)
                    .forEach(node -> checkInBackground(session, options, node));
            return null;
        });
    }

    private static void checkInBackground(CqlSession session, CassandraOptions options, Node node) {
        session.executeAsync(askSettings(options).setNode(node)).whenComplete((found, failure) -> {
            if (found == null) {
                unchecked(options, node.getEndPoint(), failure);
            } else {
                warnIfUnsafe(options, node, settingsIn(found));
            }
        });
    }

    private static SimpleStatement askSettings(CassandraOptions options) {
        return SimpleStatement.newInstance(SETTINGS).setTimeout(options.timeout());
    }

    private static Map<String, String> settingsIn(AsyncResultSet found) {
        Map<String, String> settings = new HashMap<>();
        for (Row row : found.currentPage()) {
            settings.put(String.valueOf(row.getString(0)), String.valueOf(row.getString(1)));
        }
        return settings;
    }

    /**
     * Warns that a node's settings could not be read. That is no error, because elections do not need the permission to
     * read them, and not every server has the view.
     */
    private static void unchecked(CassandraOptions options, Object node, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        LOG.warn(
                "store-settings-unchecked store=\"{}\" node={} cause=\"{}\" remedy=\"{}\"",
                options.store(),
                LogText.word(node),
                LogText.escaped(cause.getMessage()),
                cause instanceof UnauthorizedException
                        ? "GRANT SELECT ON system_views.settings to this role"
                        : "see to it that commitlog_sync is batch or group");
    }

    static void requireSafe(CassandraOptions options, Map<String, String> settings) {
        if (missesWrites(settings)) {
            throw new StoreException("a node of " + options.store() + " has paxos_variant: " + settings.get(PAXOS)
                    + ", so a read can miss a renewal: set it to v2 in cassandra.yaml");
        }
    }

    private static boolean missesWrites(Map<String, String> settings) {
        return settings.getOrDefault(PAXOS, "").contains("without_linearizable_reads");
    }

    private static void warnIfUnsafe(CassandraOptions options, Node node, Map<String, String> settings) {
        String name = LogText.word(node.getEndPoint());
        // Only warn of periodic sync, because it is the default and loses writes only if replicas lose power together.
        if (settings.getOrDefault("commitlog_sync", "").equals("periodic")) {
            LOG.warn(
                    "store-may-lose-writes store=\"{}\" node={} cause=\"commitlog_sync: periodic\" remedy=\"set it to"
                            + " batch\"",
                    options.store(),
                    name);
        }
        if (missesWrites(settings)) {
            LOG.warn(
                    "store-may-read-stale store=\"{}\" node={} cause=\"paxos_variant: {}\" remedy=\"set it to v2\"",
                    options.store(),
                    name,
                    LogText.escaped(settings.get(PAXOS)));
        }
    }
}
