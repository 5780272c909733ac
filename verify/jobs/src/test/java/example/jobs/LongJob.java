package example.jobs;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import java.util.concurrent.locks.LockSupport;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** A process with one job of many pieces, at Mandate's defaults. */
@EnableAutoConfiguration
public class LongJob {
    static final int PIECES = 1_000;

    /** Stands for the work of a piece, so that faults fall into transactions. */
    private static final long WORK_NANOS = 20_000_000;

    @Autowired
    Invoices invoices;

    @GuardedJob(name = "bill", fixedDelay = "1d", initialDelay = "0s")
    void bill(Pieces pieces) {
        for (int customer = 0; customer < PIECES; customer++) {
            Invoice invoice = Invoice.to(customer);
            pieces.once("customer-" + customer, () -> {
                invoices.saveAndFlush(invoice);
                System.out.println("bills " + invoice.customer + ".");
                LockSupport.parkNanos(WORK_NANOS);
            });
        }
        System.out.println("all are billed");
    }

    public static void main(String[] arguments) {
        SpringApplication.run(LongJob.class, arguments);
    }
}
