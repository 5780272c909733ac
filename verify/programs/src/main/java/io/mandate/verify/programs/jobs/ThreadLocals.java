package io.mandate.verify.programs.jobs;

import io.mandate.election.Election;
import io.mandate.election.RunWork;
import io.mandate.election.job.JdbcJob;
import io.mandate.verify.programs.Programs;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The application sets a thread-local around its jobs, and a job reads in a parallel stream. */
final class ThreadLocals {
    private static final ThreadLocal<String> USER = ThreadLocal.withInitial(() -> "nobody");

    private ThreadLocals() {}

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        DataSource pool = JdbcJob.watch(shop.pool(3));
        Executor signedIn = task -> new Thread(() -> {
                    USER.set("the executor's user");
                    task.run();
                })
                .start();
        Election withExecutor = Programs.shop(shop.store).executor(signedIn).join();
        Shop.once(withExecutor, "executor", bookUser("executor", pool));
        shop.report("executor");
        withExecutor.close();

        Election election = shop.join();
        RunWork wrapped = bookUser("wrapper", pool);
        Shop.once(election, "wrapper", run -> {
            USER.set("the wrapper's user");
            try {
                wrapped.run(run);
            } finally {
                USER.remove();
            }
        });
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        Shop.once(election, "stream", JdbcJob.guarded("stream", pool, (connection, slot) -> {
            int sum = IntStream.rangeClosed(1, 20)
                    .parallel()
                    .map(id -> jdbc.queryForList("SELECT " + id, Integer.class).get(0))
                    .sum();
            Shop.book(connection, "stream", sum);
        }));
        shop.report("wrapper", "stream");
        Shop.end();
    }

    private static RunWork bookUser(String job, DataSource pool) {
        return JdbcJob.guarded(job, pool, (connection, slot) -> Shop.book(connection, job, USER.get()));
    }
}
