package io.mandate.verify.nemesis.worker;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.store.jdbc.JdbcOptions;
import io.mandate.store.jdbc.JdbcStore;
import io.mandate.store.jdbc.Replication;
import javax.sql.DataSource;

/**
 * Where an instance campaigns.
 *
 * @param store an address for {@link Stores}, or one that begins with {@link #TABLE} or {@link #SYNCHRONOUS}
 * @param election the elections of the lock and the partitions are below this name
 */
public record Place(String store, String election) {
    /** Before the name of a table in the database of the ledgers. */
    public static final String TABLE = "table:";

    /** Before the URL of a database that is declared to lose no commit. */
    public static final String SYNCHRONOUS = "synchronous:";

    LeaseStore open(DataSource database) {
        if (store.startsWith(TABLE)) {
            return JdbcStore.on(database, JdbcOptions.DEFAULT.table(store.substring(TABLE.length())));
        }
        if (store.startsWith(SYNCHRONOUS)) {
            return JdbcStore.open(
                    store.substring(SYNCHRONOUS.length()), JdbcOptions.DEFAULT.replication(Replication.SYNCHRONOUS));
        }
        return Stores.open(store);
    }
}
