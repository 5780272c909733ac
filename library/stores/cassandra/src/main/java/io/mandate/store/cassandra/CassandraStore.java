package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Opens stores that keep elections in a table of Apache Cassandra, using lightweight transactions.
 *
 * <pre>{@code
 * try (LeaseStore store = CassandraStore.on(session, CassandraOptions.of("app"));
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>The minimum TTL is two seconds. The keyspace must contain a table named {@code mandate}. If the table is missing,
 * requests fail with a message that contains the statement to create it.
 *
 * @apiNote For applications.
 */
public final class CassandraStore {
    private CassandraStore() {}

    /**
     * Opens a store on the application's session.
     *
     * @param session the session, which stays open when the store is closed. Its retry policy is not applied to the
     *     store's writes
     */
    public static LeaseStore on(CqlSession session, CassandraOptions options) {
        return new EmulatedLeases(new CassandraRecords(SessionSource.of(session), options));
    }
}
