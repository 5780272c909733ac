package io.mandate.bench.billing;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.Jobs;
import io.mandate.election.Schedule;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.jdbc.JdbcStore;
import io.mandate.testkit.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import javax.sql.DataSource;

/** An instance of the billing application. Each library has its default settings, and one step for each invoice. */
enum Biller {
    JOBRUNR("JobRunr") {
        @Override
        void start(DataSource pool, String instance, boolean beginsRun) {
            OnJobRunr.start(pool, beginsRun);
        }
    },
    DBOS("DBOS") {
        @Override
        void start(DataSource pool, String instance, boolean beginsRun) {
            OnDbos.start(pool, instance, beginsRun);
        }
    },
    MANDATE("Mandate") {
        @Override
        void start(DataSource pool, String instance, boolean beginsRun) {
            LeaseStore store = JdbcStore.on(pool);
            Election election =
                    Election.on(store).name("billing").candidate(instance).join();
            JdbcJob.startInPieces(
                    election, "bill", Schedule.fixedRate(Duration.ofDays(3_650)), pool, (pieces, slot) -> {
                        for (int next = 1; next <= Invoices.CUSTOMERS; next++) {
                            int customer = next;
                            pieces.once("customer-" + customer, transaction -> Invoices.bill(transaction, customer));
                        }
                    });
            if (beginsRun) {
                Jobs jobs = Jobs.of(store, "billing");
                Eventually.eventually(
                        "the job is known", () -> !jobs.list().join().isEmpty());
                jobs.runNow("bill").join();
            }
        }
    };

    static final String READY = "ready";

    final String title;

    Biller(String title) {
        this.title = title;
    }

    abstract void start(DataSource pool, String instance, boolean beginsRun);

    /**
     * The arguments are the library, the URL of the database and the instance's name. The instance ends with its input.
     * A fourth argument makes it begin the run, which waits for a line of that input.
     */
    public static void main(String[] arguments) throws IOException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[1]);
        boolean beginsRun = arguments.length > 3;
        valueOf(arguments[0]).start(pool, arguments[2], beginsRun);
        System.out.println(READY);
        if (!beginsRun || System.in.read() >= 0) {
            Invoices.MAY_BILL.countDown();
        }
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }
}
