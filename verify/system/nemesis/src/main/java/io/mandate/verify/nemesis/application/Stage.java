package io.mandate.verify.nemesis.application;

import io.mandate.fixtures.ServedStore;
import io.mandate.postgres.Postgres;
import io.mandate.verify.nemesis.worker.Ledgers;
import io.mandate.verify.nemesis.worker.Place;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;

/**
 * What all scenarios of a run of faults share, and what a scenario with a change has for itself.
 *
 * @param database has the ledgers, and never fails
 * @param scratch has the library that moves clocks
 */
record Stage(Setup setup, ServedStore store, EmbeddedPostgres database, Path scratch) implements AutoCloseable {
    static Stage around(Setup setup, ServedStore store, Path scratch) throws Exception {
        try {
            EmbeddedPostgres database = Postgres.start();
            Ledgers.createTables(database.getPostgresDatabase());
            return new Stage(setup, store, database, scratch);
        } catch (Exception failed) {
            store.close();
            throw failed;
        }
    }

    /** Returns the deployment of a scenario on the stage's store. */
    Deployment deployment(Build build, String scenario) {
        return new Deployment(build, new Place(store.address(), scenario));
    }

    @Override
    public void close() throws IOException {
        try (database) {
            store.close();
        }
    }
}
