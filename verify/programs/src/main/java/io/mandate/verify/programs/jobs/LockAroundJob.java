package io.mandate.verify.programs.jobs;

import io.mandate.election.Election;
import io.mandate.election.RunWork;
import io.mandate.election.job.JdbcJob;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;

/**
 * With a pool of 4, a wrapper takes a Java lock around a whole job, and another job waits for it in its transaction.
 */
final class LockAroundJob {
    private static final Object LEDGER = new Object();

    private LockAroundJob() {}

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        DataSource pool = shop.pool(4);
        Election election = shop.join();
        CountDownLatch isLocked = new CountDownLatch(1);
        CountDownLatch refundWaits = new CountDownLatch(1);

        RunWork close = JdbcJob.guarded("close", pool, (connection, slot) -> Shop.book(connection, "close", "May"));
        Shop.once(election, "close", run -> {
            synchronized (LEDGER) {
                isLocked.countDown();
                refundWaits.await();
                close.run(run);
            }
        });
        isLocked.await();
        Shop.once(election, "refund", JdbcJob.guarded("refund", pool, (connection, slot) -> {
            refundWaits.countDown();
            synchronized (LEDGER) {
                Shop.book(connection, "refund", "an order");
            }
        }));

        shop.report("refund");
        Shop.end();
    }
}
