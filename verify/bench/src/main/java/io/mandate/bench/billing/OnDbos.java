package io.mandate.bench.billing;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.txstep.JdbcStepFactory;
import dev.dbos.transact.workflow.Workflow;
import javax.sql.DataSource;

/** The run as a workflow of DBOS with transactional steps. It has no Conductor, which is a separate service. */
public final class OnDbos {
    /** DBOS intercepts calls through an interface. */
    public interface Billing {
        void bill() throws Exception;
    }

    /** The workflow, which DBOS calls by reflection. */
    public record Steps(JdbcStepFactory steps) implements Billing {
        @Override
        @Workflow
        public void bill() throws Exception {
            for (int next = 1; next <= Invoices.CUSTOMERS; next++) {
                int customer = next;
                steps.txStep(
                        transaction -> {
                            Invoices.bill(transaction, customer);
                            return customer;
                        },
                        "customer-" + customer);
            }
        }
    }

    private OnDbos() {}

    static void start(DataSource pool, String instance, boolean beginsRun) {
        DBOS dbos = new DBOS(DBOSConfig.defaults("billing").withDataSource(pool).withExecutorId(instance));
        Billing billing = dbos.registerProxy(Billing.class, new Steps(new JdbcStepFactory(dbos, pool)));
        dbos.launch();
        if (beginsRun) {
            dbos.<Exception>startWorkflow(billing::bill);
        }
    }
}
