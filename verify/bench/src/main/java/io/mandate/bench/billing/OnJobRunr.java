package io.mandate.bench.billing;

import java.sql.Connection;
import javax.sql.DataSource;
import org.jobrunr.configuration.JobRunr;
import org.jobrunr.jobs.context.JobContext;
import org.jobrunr.scheduling.JobScheduler;
import org.jobrunr.server.JobActivator;
import org.jobrunr.storage.sql.common.SqlStorageProviderFactory;

/** The run as a job of JobRunr, which finds it by reflection. */
public final class OnJobRunr {
    private final DataSource pool;

    private OnJobRunr(DataSource pool) {
        this.pool = pool;
    }

    static void start(DataSource pool, boolean beginsRun) {
        OnJobRunr job = new OnJobRunr(pool);
        JobScheduler scheduler = JobRunr.configure()
                .useStorageProvider(SqlStorageProviderFactory.using(pool))
                .useJobActivator(new JobActivator() {
                    @Override
                    public <T> T activateJob(Class<T> type) {
                        return type.cast(job);
                    }
                })
                .useBackgroundJobServer()
                .initialize()
                .getJobScheduler();
        if (beginsRun) {
            scheduler.<OnJobRunr>enqueue(activated -> activated.bill(JobContext.Null));
        }
    }

    public void bill(JobContext context) {
        for (int next = 1; next <= Invoices.CUSTOMERS; next++) {
            int customer = next;
            context.runStepOnce("customer-" + customer, () -> {
                try (Connection transaction = pool.getConnection()) {
                    transaction.setAutoCommit(false);
                    Invoices.bill(transaction, customer);
                    transaction.commit();
                }
            });
        }
    }
}
