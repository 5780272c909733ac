package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if Cassandra's {@code system_auth} keyspace has so few replicas that the loss of one node can lock this process
 * out. Cassandra looks up a session's role every few seconds, and by default stores each role on a single node,
 * whatever the replication of the store's keyspace.
 */
final class RoleReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(RoleReplicas.class);

    private static final String REPLICATION =
            "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'system_auth'";

    /**
     * The fewest replicas that tolerate the loss of a node. Roles are read from a majority, and the smallest majority
     * that survives a loss is two of three.
     */
    private static final int REPLICAS_MIN = 3;

    private RoleReplicas() {}

    /**
     * Checks the replication of {@code system_auth}. A server that keeps its roles elsewhere has no such keyspace, and
     * causes no warning.
     */
    static CompletionStage<Void> check(CqlSession session, CassandraOptions options) {
        if (session.getContext().getAuthProvider().isEmpty()
                || session.getMetadata().getNodes().size() < REPLICAS_MIN) {
            return CompletableFuture.completedFuture(null);
        }
        return session.executeAsync(SimpleStatement.newInstance(REPLICATION).setTimeout(options.timeout()))
                .thenAccept(found -> found.currentPage().forEach(keyspace -> warnIfFew(options, replicas(keyspace))))
                .exceptionally(failure -> {
                    unchecked(options, failure);
                    return null;
                });
    }

    private static void unchecked(CassandraOptions options, Throwable failure) {
        LOG.warn(
                "store-settings-unchecked store=\"{}\" cause=\"{}\""
                        + " remedy=\"see to it that system_auth has a replication factor of 3\"",
                options.store(),
                LogText.escaped(Causes.unwrap(failure).getMessage()));
    }

    /**
     * Returns the sum of the replication factors. The map holds the strategy's class, and either one factor or one for
     * each data center.
     */
    private static int replicas(Row keyspace) {
        Map<String, String> replication = keyspace.getMap(0, String.class, String.class);
        return Objects.requireNonNull(replication).values().stream()
                .filter(value -> value.matches("\\d{1,4}"))
                .mapToInt(Integer::parseInt)
                .sum();
    }

    /**
     * Warns if there are too few replicas. A count of 0 causes no warning, because a strategy without a replication
     * factor puts the roles on every node.
     */
    private static void warnIfFew(CassandraOptions options, int replicas) {
        if (replicas > 0 && replicas < REPLICAS_MIN) {
            LOG.warn(
                    "store-depends-on-one-node store=\"{}\" cause=\"system_auth has a replication factor of {}\""
                            + " remedy=\"raise it to 3 with ALTER KEYSPACE, and repair that keyspace\"",
                    options.store(),
                    replicas);
        }
    }
}
