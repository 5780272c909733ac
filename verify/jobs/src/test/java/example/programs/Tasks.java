package example.programs;

import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.transaction.support.TransactionTemplate;

/** The moves that give tasks to Spring's executors. All but the tenants' tasks outlive their run. */
final class Tasks {
    /** Long enough that the run has mostly ended by then, and far below the drain timeout. */
    private static final Duration SOON = Duration.ofMillis(300);

    private Tasks() {}

    static AsyncTaskExecutor executor(Instance app) {
        return app.context.getBean("applicationTaskExecutor", AsyncTaskExecutor.class);
    }

    private static Runnable late(Instance app, String name) {
        return app.leftovers.tasks.behind(name, app.laterNote(app.jdbc, name));
    }

    static Object ofExecutor(Instance app) {
        executor(app).execute(late(app, "late task"));
        return "given";
    }

    static Object async(Instance app) {
        app.context.getBean(Application.Services.class).meanwhile(late(app, "late async"));
        return "called";
    }

    /** The executor has one thread, which work of no job keeps busy, so these tasks have not even begun. */
    static Object queued(Instance app) {
        Executor queue = app.context.getBean("queue", Executor.class);
        occupy(queue, app.leftovers.tasks);
        queue.execute(late(app, "first in the queue"));
        queue.execute(late(app, "second in the queue"));
        return "queued";
    }

    /** Keeps a thread of an executor busy until a gate opens. Another thread asks for that, so it is not the job's. */
    static void occupy(Executor executor, Leftovers.Gate until) {
        CompletableFuture.runAsync(() -> executor.execute(until::await), work -> new Thread(work).start())
                .join();
    }

    /** One task gives a task at once, and another does so when the run is long over. */
    static Object ofTask(Instance app) {
        Runnable second = late(app, "task of a task");
        executor(app).execute(() -> executor(app).execute(second));
        Runnable third = late(app, "task of a late task");
        executor(app).execute(app.leftovers.tasks.behind("giver", () -> {
            executor(app).execute(third);
            return "given";
        }));
        return "given";
    }

    static Object oneShot(Instance app) {
        app.context
                .getBean("taskScheduler", TaskScheduler.class)
                .schedule(late(app, "one-shot"), Instant.now().plus(SOON));
        return "scheduled";
    }

    /** The transaction is on the archive, where no other move needs a lock on the whole table. */
    static Object inTransaction(Instance app) {
        DataSource archive = app.dataSource("archive");
        Callable<Object> early = app.laterNote(new JdbcTemplate(archive), "within the run");
        Callable<Object> late = app.laterNote(new JdbcTemplate(archive), "after the run");
        Leftovers.Gate gate = app.leftovers.tasks;
        CompletableFuture<String> begun = new CompletableFuture<>();
        Runnable task = gate.recorded(
                "open transaction",
                () -> new TransactionTemplate(new JdbcTransactionManager(archive)).execute(status -> {
                    begun.complete(Instance.resultOf("first half", early));
                    gate.await();
                    return Instance.resultOf("second half", late);
                }));
        executor(app).submit(() -> {
            task.run();
            begun.complete("no transaction");
        });
        return begun.join();
    }

    /** Each connection of the pool is borrowed, and has its tenant, before the first of them runs a statement. */
    static Object ofTenants(Instance app) throws Exception {
        CountDownLatch chosen = new CountDownLatch(Application.SCHEMA_CONNECTIONS);
        List<Future<Integer>> tasks = new ArrayList<>();
        for (int task = 0; task < Application.SCHEMA_CONNECTIONS; task++) {
            String tenant = Databases.SCHEMAS.get(task % Databases.SCHEMAS.size());
            int id = app.nextId();
            tasks.add(executor(app).submit(() -> {
                try (Connection connection = connectTo(app, tenant, chosen)) {
                    chosen.await();
                    // One at a time, so that the statements have the same order in each run.
                    synchronized (chosen) {
                        int rows = new JdbcTemplate(new SingleConnectionDataSource(connection, true))
                                .update("INSERT INTO note VALUES (?, ?)", id, tenant);
                        connection.commit();
                        return rows;
                    }
                }
            }));
        }
        List<String> results = new ArrayList<>();
        tasks.forEach(task -> results.add(Instance.resultOf("tenant", task::get)));
        return results;
    }

    private static Connection connectTo(Instance app, String tenant, CountDownLatch chosen) throws Exception {
        try {
            Connection connection = app.dataSource("schemas").getConnection();
            if (app.databases.isPostgres) {
                connection.setSchema(app.databases.schemaOf(tenant));
            } else {
                connection.setCatalog(app.databases.schemaOf(tenant));
            }
            return connection;
        } finally {
            chosen.countDown();
        }
    }
}
