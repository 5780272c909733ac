package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Elections on a table of Apache Cassandra, by lightweight transactions.
 *
 * <pre>{@code
 * try (LeaseStore store = CassandraStore.on(session, CassandraOptions.of("app"));
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Leases last two seconds or more. The keyspace must have a table {@code mandate}; if it has none, requests fail
 * with the statement that creates it.
 */
public final class CassandraStore {
    private CassandraStore() {}

    /**
     * Opens a store.
     *
     * @param session stays open when the store is closed. Its retries are not used for writes
     */
    public static LeaseStore on(CqlSession session, CassandraOptions options) {
        return new EmulatedLeases(new CassandraRecords(SessionSource.of(session), options));
    }
}
