package io.mandate.verify.programs.jobs;

import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.election.job.JdbcJob;
import io.mandate.verify.programs.Programs;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CountDownLatch;

/** Six leaders in a row are killed within the same slot, as in a crash loop, and then one stays up. */
final class KilledLeaders {
    private static final int KILLS = 6;
    private static final Schedule SCHEDULE = Schedule.fixedRate(Duration.ofSeconds(1));

    private KilledLeaders() {}

    static final class Doomed {
        private Doomed() {}

        public static void main(String[] args) throws Exception {
            Shop shop = new Shop(args[0]);
            Election election = Programs.shop(shop.store).ttl(Leaders.TTL).join();
            JdbcJob.start(election, "bill", SCHEDULE, shop.pool(4), (connection, slot) -> {
                shop.outside.update(Shop.BOOK, "begun", slot.toString());
                Leaders.awaitFault();
            });
            new CountDownLatch(1).await();
        }
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        for (int i = 0; i < KILLS; i++) {
            Leaders.start(Doomed.class, args[0]).destroyForcibly().waitFor();
        }
        JdbcJob.start(
                shop.join(), "bill", SCHEDULE, shop.pool(4), (connection, slot) -> Shop.book(connection, "bill", slot));

        Programs.await(() -> !shop.booked("bill").isEmpty());
        System.out.println("rows of the first slot: "
                + Collections.frequency(
                        shop.booked("bill"), shop.booked("begun").get(0)));
        Shop.end();
    }
}
