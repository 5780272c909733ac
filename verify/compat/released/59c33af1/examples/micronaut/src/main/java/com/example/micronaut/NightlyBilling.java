package com.example.micronaut;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.jdbc.JdbcStore;
import io.micronaut.context.annotation.Value;
import io.micronaut.context.event.ShutdownEvent;
import io.micronaut.context.event.StartupEvent;
import io.micronaut.data.connection.jdbc.advice.DelegatingDataSource;
import io.micronaut.runtime.event.annotation.EventListener;
import io.micronaut.transaction.TransactionOperations;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.time.Duration;
import java.time.ZoneOffset;
import javax.sql.DataSource;

/** Bills once for each night, whichever instance leads and whatever happens to it. */
@Singleton
class NightlyBilling {
    private final TransactionOperations<Connection> transactions;
    private final Invoices invoices;
    private final Schedule schedule;
    private final JdbcGuard guard;
    private final LeaseStore store;
    private final Election election;

    NightlyBilling(
            DataSource dataSource,
            TransactionOperations<Connection> transactions,
            Invoices invoices,
            @Value("${billing.cron}") String cron) {
        this.transactions = transactions;
        this.invoices = invoices;
        schedule = Schedule.cron(cron, ZoneOffset.UTC);
        // Micronaut's own data source gives out connections only within its transactions.
        DataSource pool = DelegatingDataSource.unwrapDataSource(dataSource);
        guard = JdbcGuard.on(pool)
                .resource("job/nightly")
                .retention(Duration.ofDays(3_650), 100_000) // a slot may be repeated after an outage of any length
                .build();
        guard.createTables();
        store = JdbcStore.on(pool);
        election = Election.on(store).name("billing").join();
    }

    @EventListener
    void start(StartupEvent event) {
        election.schedule(schedule)
                .name("nightly")
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(this::bill);
    }

    /** The guard passes the fence and records the slot in the transaction that the application's beans join. */
    private void bill(Run run) {
        transactions.executeWrite(status -> guard.once(run.term(), status.getConnection(), run.operationId(), same -> {
            invoices.billAll(run);
            return "billed";
        }));
    }

    @EventListener
    void stop(ShutdownEvent event) {
        election.close();
        store.close();
    }
}
