package com.example.quarkus;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.jdbc.JdbcOptions;
import io.mandate.store.jdbc.JdbcStore;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneOffset;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Bills once for each night, whichever instance leads and whatever happens to it. */
@Singleton
class NightlyBilling {
    private final DataSource dataSource;
    private final EntityManager entities;
    private final Invoices invoices;
    private final JdbcGuard guard;
    private final LeaseStore store;
    private final Election election;

    NightlyBilling(
            DataSource dataSource, @Named("election") DataSource storePool, EntityManager entities, Invoices invoices) {
        this.dataSource = dataSource;
        this.entities = entities;
        this.invoices = invoices;
        guard = JdbcGuard.on(dataSource)
                .resource("job/nightly")
                .retention(Duration.ofDays(3_650), 100_000) // a slot may be repeated after an outage of any length
                .build();
        guard.createTables();
        store = JdbcStore.borrowing(storePool, JdbcOptions.DEFAULT);
        election = Election.on(store).name("billing").join();
    }

    void start(@Observes StartupEvent event, @ConfigProperty(name = "billing.cron") String cron) {
        election.schedule(Schedule.cron(cron, ZoneOffset.UTC))
                .name("nightly")
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(this::bill);
    }

    /** The guard passes the fence and records the slot in the transaction that the application's beans join. */
    @Transactional(value = Transactional.TxType.REQUIRES_NEW, rollbackOn = Exception.class)
    void bill(Run run) throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            guard.once(run.term(), connection, run.operationId(), same -> {
                invoices.billAll(run);
                // Hibernate must write now, because the guard confirms its fence when this work returns.
                entities.flush();
                return "billed";
            });
        }
    }

    void stop(@Observes ShutdownEvent event) {
        election.close();
        store.close();
    }
}
