package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The prepared statements with which one Cassandra session reads and writes the store's table. Immutable.
 *
 * <p>All writes are lightweight transactions, and all reads of a record use serial consistency. A plain write could be
 * ordered before a write that was acknowledged earlier.
 *
 * @param prefix the prefix of the row names, which is empty unless each data center has its own elections
 */
record RecordTable(CqlSession session, String prefix, PreparedStatement select, PreparedStatement update) {
    private static final String KEYSPACE = "SELECT durable_writes FROM system_schema.keyspaces WHERE keyspace_name = ?";

    /** Examines the keyspace, and prepares the statements. */
    static CompletionStage<RecordTable> open(CqlSession session, CassandraOptions options) {
        SimpleStatement keyspace =
                SimpleStatement.newInstance(KEYSPACE, options.keyspace()).setTimeout(options.timeout());
        return session.executeAsync(keyspace).thenCompose(found -> {
            Row row = found.one();
            if (row == null) {
                throw new StoreException("there is no " + options.store() + ": run 'CREATE KEYSPACE "
                        + options.keyspaceCql() + " WITH replication = {'class': 'NetworkTopologyStrategy', '"
                        + datacenterOf(found) + "': 3}', or with 1 instead of 3 if there is a single node");
            }
            String prefix = options.perDatacenter() ? datacenterOf(found) + "/" : "";
            // Elections do not wait for this advice, and go on if the request for it fails.
            RoleReplicas.check(session, options);
            return Durability.require(session, options, row).thenCompose(safe -> prepare(session, options, prefix));
        });
    }

    /** Returns the data center of the node that has answered, to which the session sends all its requests. */
    private static String datacenterOf(AsyncResultSet answer) {
        Node node = Objects.requireNonNull(answer.getExecutionInfo().getCoordinator());
        return Objects.requireNonNull(node.getDatacenter());
    }

    private static CompletionStage<RecordTable> prepare(CqlSession session, CassandraOptions options, String prefix) {
        boolean local = options.perDatacenter();
        // Set the timeout in a profile, because preparing a statement ignores the statement's own timeout.
        DriverExecutionProfile profile = session.getContext()
                .getConfig()
                .getDefaultProfile()
                .withDuration(
                        DefaultDriverOption.REQUEST_TIMEOUT,
                        Collections.max(List.of(options.timeout(), CassandraOptions.TIMEOUT_DEFAULT)));
        SimpleStatement select = SimpleStatement.newInstance(
                        "SELECT version, content FROM " + options.tableCql() + " WHERE name = ?")
                .setConsistencyLevel(local ? DefaultConsistencyLevel.LOCAL_SERIAL : DefaultConsistencyLevel.SERIAL)
                .setIdempotent(true)
                .setExecutionProfile(profile);
        // A missing record has the version null.
        SimpleStatement update = SimpleStatement.newInstance("UPDATE " + options.tableCql()
                        + " SET version = ?, content = ?, summary = ? WHERE name = ? IF version = ?")
                .setSerialConsistencyLevel(
                        local ? DefaultConsistencyLevel.LOCAL_SERIAL : DefaultConsistencyLevel.SERIAL)
                // A quorum of replicas must store the record before the write is acknowledged. Cassandra discards Paxos
                // state after some days, and loses the decided value with it if too few replicas have stored the
                // record.
                .setConsistencyLevel(local ? DefaultConsistencyLevel.LOCAL_QUORUM : DefaultConsistencyLevel.QUORUM)
                // Mark the write as not idempotent, so that the driver does not retry it.
                .setIdempotent(false)
                .setExecutionProfile(profile);
        return session.prepareAsync(select)
                .thenCombine(
                        session.prepareAsync(update), (read, write) -> new RecordTable(session, prefix, read, write))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Causes.unwrap(failure) instanceof InvalidQueryException wrong
                                ? unusable(options, wrong)
                                : failure));
    }

    private static StoreException unusable(CassandraOptions options, InvalidQueryException wrong) {
        return new StoreException(
                options.store() + " needs a table as 'CREATE TABLE " + options.tableCql()
                        + " (name text PRIMARY KEY, version uuid, content text, summary text)' creates it: "
                        + wrong.getMessage(),
                wrong);
    }

    CompletionStage<AsyncResultSet> read(String name, Duration timeout) {
        return session.executeAsync(select.bind(prefix + name).setTimeout(timeout));
    }

    /**
     * Lists the names of the records of one kind. It reads at quorum, because a range cannot be read with serial
     * consistency. That suffices, because a write is acknowledged only when a quorum has it.
     */
    CompletionStage<Set<String>> names(String kind, CassandraOptions options, Duration timeout) {
        SimpleStatement all = SimpleStatement.newInstance("SELECT name FROM " + options.tableCql())
                .setConsistencyLevel(
                        options.perDatacenter() ? DefaultConsistencyLevel.LOCAL_QUORUM : DefaultConsistencyLevel.QUORUM)
                .setIdempotent(true)
                .setTimeout(timeout);
        return session.executeAsync(all).thenCompose(first -> collect(first, kind, new HashSet<>()));
    }

    private CompletionStage<Set<String>> collect(AsyncResultSet page, String kind, Set<String> found) {
        for (Row row : page.currentPage()) {
            String name = Objects.requireNonNull(row.getString("name"));
            if (name.startsWith(prefix + kind)) {
                found.add(name.substring(prefix.length()));
            }
        }
        return page.hasMorePages()
                ? page.fetchNextPage().thenCompose(next -> collect(next, kind, found))
                : CompletableFuture.completedFuture(found);
    }

    /**
     * Writes a record if it has the expected version.
     *
     * @param expected the expected version, or null if the record must not exist
     */
    CompletionStage<AsyncResultSet> write(
            String name, @Nullable UUID expected, UUID version, String content, String summary, Duration timeout) {
        return session.executeAsync(
                update.bind(version, content, summary, prefix + name, expected).setTimeout(timeout));
    }
}
