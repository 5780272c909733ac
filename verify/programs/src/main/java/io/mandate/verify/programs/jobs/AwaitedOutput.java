package io.mandate.verify.programs.jobs;

import io.mandate.election.Election;
import io.mandate.election.job.JdbcJob;
import io.mandate.verify.programs.Programs;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;

/**
 * With a pool of 4, a report waits within its transaction for the rows of an import that begins after it. It has used a
 * second connection before.
 */
final class AwaitedOutput {
    private AwaitedOutput() {}

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        DataSource pool = JdbcJob.watch(shop.pool(4));
        Election election = shop.join();
        CountDownLatch reportWaits = new CountDownLatch(1);

        Shop.once(election, "report", JdbcJob.guarded("report", pool, (connection, slot) -> {
            pool.getConnection().close();
            reportWaits.countDown();
            Programs.await(() -> !shop.booked("import").isEmpty());
            Shop.book(connection, "report", "the sum");
        }));
        reportWaits.await();
        Shop.once(
                election,
                "import",
                JdbcJob.guarded("import", pool, (connection, slot) -> Shop.book(connection, "import", "an order")));

        shop.report("report");
        Shop.end();
    }
}
