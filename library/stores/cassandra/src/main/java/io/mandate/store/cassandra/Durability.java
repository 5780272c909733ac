package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.mandate.election.store.StoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks Cassandra for the settings with which it would forget a record, or answer a read with an old one. */
final class Durability {
    private static final Logger LOG = LoggerFactory.getLogger(Durability.class);

    private static final String TABLE =
            "SELECT default_time_to_live FROM system_schema.tables WHERE keyspace_name = ? AND table_name = 'mandate'";
    private static final String SETTINGS =
            "SELECT name, value FROM system_views.settings WHERE name IN ('commitlog_sync', 'paxos_variant')";

    private Durability() {}

    /**
     * Fails with a {@link StoreException} that names the setting and the remedy.
     *
     * @param keyspace its row in {@code system_schema.keyspaces}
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
                .thenCompose(lasting -> settings(session, options))
                .thenAccept(settings -> requireSafe(options, settings));
    }

    private static void requireNoTtl(CassandraOptions options, int seconds) {
        if (seconds != 0) {
            throw new StoreException(options.tableCql() + " has default_time_to_live = " + seconds
                    + ", so records vanish and fencing tokens would repeat: run 'ALTER TABLE " + options.tableCql()
                    + " WITH default_time_to_live = 0'");
        }
    }

    /** Those of the node that answers; none if this user may not see them, or the server has no such view. */
    private static CompletionStage<Map<String, String>> settings(CqlSession session, CassandraOptions options) {
        return session.executeAsync(SimpleStatement.newInstance(SETTINGS).setTimeout(options.timeout()))
                .handle((found, hidden) -> {
                    Map<String, String> settings = new HashMap<>();
                    if (hidden == null) {
                        for (Row row : found.currentPage()) {
                            settings.put(String.valueOf(row.getString(0)), String.valueOf(row.getString(1)));
                        }
                    }
                    return settings;
                });
    }

    static void requireSafe(CassandraOptions options, Map<String, String> settings) {
        String paxos = settings.getOrDefault("paxos_variant", "");
        if (paxos.contains("without_linearizable_reads")) {
            throw new StoreException("a node of " + options.store() + " has paxos_variant: " + paxos
                    + ", so a read can miss a renewal: set it to v2 in cassandra.yaml");
        }
        // It is the default, and loses writes only if replicas lose their power together.
        if (settings.getOrDefault("commitlog_sync", "").equals("periodic")) {
            LOG.warn(
                    "store-may-lose-writes store=\"{}\" cause=\"commitlog_sync: periodic\" remedy=\"set it to batch\"",
                    options.store());
        }
    }
}
