package io.mandate.verify.programs.jobs;

import io.mandate.election.Election;
import io.mandate.election.job.JdbcJob;
import io.mandate.verify.programs.Programs;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Six jobs update one row. The leader freezes in one of them, and the successor runs the other five first. */
final class FrozenLeader {
    private static final String COUNT = "UPDATE total SET runs = runs + 1";
    private static final List<String> OTHERS = List.of("a", "b", "c", "d", "e");

    private FrozenLeader() {}

    static final class First {
        private First() {}

        public static void main(String[] args) throws Exception {
            Shop shop = new Shop(args[0]);
            Election election = Programs.shop(shop.store).ttl(Leaders.TTL).join();
            Shop.once(election, "frozen", JdbcJob.guarded("frozen", shop.pool(10), (connection, slot) -> {
                Shop.execute(connection, COUNT);
                Leaders.awaitFault();
            }));
            new CountDownLatch(1).await();
        }
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        shop.outside.execute("CREATE TABLE total AS SELECT 0 AS runs");
        Process first = Leaders.start(First.class, args[0]);
        try {
            new ProcessBuilder("sh", "-c", "kill -STOP " + first.pid()).start().waitFor();
            succeed(shop);
        } finally {
            first.destroyForcibly();
        }
        Shop.end();
    }

    private static void succeed(Shop shop) throws Exception {
        Election election = shop.join();
        DataSource pool = shop.pool(10);
        CountDownLatch fourHaveBegun = new CountDownLatch(4);
        JdbcJob.Work count = (connection, slot) -> {
            fourHaveBegun.countDown();
            Shop.execute(connection, COUNT);
        };
        for (String job : OTHERS) {
            Shop.once(election, job, JdbcJob.guarded(job, pool, count));
        }
        fourHaveBegun.await();
        Shop.once(election, "frozen", JdbcJob.guarded("frozen", pool, count));

        Supplier<List<Integer>> runs = () -> shop.outside.queryForList("SELECT runs FROM total", Integer.class);
        boolean ends = Shop.comes(() -> runs.get().get(0) > OTHERS.size());
        System.out.println("the jobs " + (ends ? "end" : "hang") + " with a total of "
                + runs.get().get(0));
    }
}
