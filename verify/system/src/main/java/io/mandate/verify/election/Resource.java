package io.mandate.verify.election;

import io.mandate.demo.FileLedger;
import io.mandate.demo.Ledger;
import io.mandate.demo.PlainFileLedger;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.store.etcd.StoreGuard;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The resources that leaders write, each with its guard and without. */
public enum Resource implements LedgerKind {
    FILE {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) {
            return guarded ? new FileLedger(FileGuard.at(Path.of(place))) : new PlainFileLedger(Path.of(place));
        }
    },
    DATABASE {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) throws Exception {
            PGSimpleDataSource dataSource = new PGSimpleDataSource();
            dataSource.setUrl(place);
            return guarded ? new DatabaseLedger(dataSource, guard(dataSource)) : new PlainDatabaseLedger(dataSource);
        }

        private JdbcGuard guard(DataSource dataSource) throws Exception {
            JdbcGuard guard = JdbcGuard.on(dataSource).resource("ledger").build();
            guard.createTables();
            return guard;
        }
    },
    OBJECT {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) {
            HttpClient client = HttpClient.newHttpClient();
            return guarded
                    ? new ObjectLedger(ObjectGuard.on(client).build(URI.create(place)))
                    : new PlainObjectLedger(client, URI.create(place), (request, body) -> {});
        }
    },
    /** Keys of the election's own store, which only Mandate and etcd guard. */
    STORE {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) {
            return guarded
                    ? new StoreLedger(StoreGuard.on((EtcdStore) store, place), place)
                    : new PlainStoreLedger(store, place);
        }
    }
}
