package io.mandate.verify.programs.jobs;

import io.mandate.election.Election;
import io.mandate.election.RunWork;
import io.mandate.election.job.JdbcJob;
import io.mandate.verify.programs.Programs;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * A term runs its first job while a spread job and a job of another election are in their transactions. Those have live
 * leaders, so they must not be repeated.
 */
final class OtherLeaders {
    private OtherLeaders() {}

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        DataSource pool = shop.pool(10);
        Election election = shop.join();
        CountDownLatch haveBegun = new CountDownLatch(2);
        AtomicInteger mails = new AtomicInteger();
        Function<String, RunWork> longJob = job -> JdbcJob.guarded(job, pool, (connection, slot) -> {
            Shop.book(connection, job, "an invoice");
            mails.incrementAndGet();
            haveBegun.countDown();
            Programs.await(() -> !shop.booked("first").isEmpty());
        });

        Shop.once(Programs.shop(shop.store).name("shop-eu").join(), "foreign", longJob.apply("foreign"));
        Shop.oneSlot(election, "spread").spread(true).startRuns(longJob.apply("spread"));
        haveBegun.await();
        Shop.once(
                election,
                "first",
                JdbcJob.guarded("first", pool, (connection, slot) -> Shop.book(connection, "first", "an invoice")));

        shop.report("first");
        boolean end = Shop.comes(() ->
                !shop.booked("foreign").isEmpty() && !shop.booked("spread").isEmpty());
        System.out.println("the other two jobs " + (end ? "end" : "hang") + " and have sent " + mails + " mails");
        Shop.end();
    }
}
