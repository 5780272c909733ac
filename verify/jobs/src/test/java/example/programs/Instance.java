package example.programs;

import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** A running {@link Application}, on which programs make their moves. */
final class Instance implements AutoCloseable {
    final Databases databases;
    final ConfigurableApplicationContext context;
    final Wire wire;
    final JdbcTemplate jdbc;

    /** What the present program leaves behind. */
    volatile Leftovers leftovers = new Leftovers();

    Instance(Databases databases, Class<? extends Application.Job> job) {
        this(
                databases,
                new SpringApplicationBuilder(job),
                job == Application.PlainJob.class ? MandateAutoConfiguration.class.getName() : "");
    }

    /** @param jobs adds the jobs, their store and their properties */
    Instance(Databases databases, SpringApplicationBuilder jobs) {
        this(databases, jobs, "");
    }

    private Instance(Databases databases, SpringApplicationBuilder jobs, String excluded) {
        this.databases = databases;
        context = jobs.sources(Application.class)
                .properties(databases.urls)
                .properties(
                        "spring.application.name=shop",
                        "spring.batch.job.enabled=false",
                        "spring.task.execution.mode=force",
                        "spring.task.execution.pool.core-size=" + Application.THREADS,
                        "mandate.ttl=5m",
                        "logging.level.root=off",
                        "logging.level.io.mandate=warn")
                .run("--spring.autoconfigure.exclude=" + excluded);
        wire = context.getBean(Wire.class);
        jdbc = context.getBean(JdbcTemplate.class);
    }

    DataSource dataSource(String bean) {
        return context.getBean(bean, DataSource.class);
    }

    int nextId() {
        return databases.nextId();
    }

    int note(JdbcTemplate through, String text) {
        return note(through, nextId(), text);
    }

    private static int note(JdbcTemplate through, int id, String text) {
        return through.update("INSERT INTO note VALUES (?, ?)", id, text);
    }

    /** Returns a write whose id is chosen now, so that the order of threads does not show in the tables. */
    Callable<Object> laterNote(JdbcTemplate through, String text) {
        int id = nextId();
        return () -> note(through, id, text);
    }

    TransactionTemplate transaction(String manager) {
        return new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
    }

    Object apart(String manager, Supplier<Object> work) {
        TransactionTemplate apart = transaction(manager);
        apart.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return apart.execute(status -> work.get());
    }

    /** Goes on after each failure, as a job may. Returns the result or the exception of each move. */
    List<String> run(List<Move> program, Leftovers left) {
        leftovers = left;
        List<String> results = new ArrayList<>();
        for (Move move : program) {
            results.add(resultOf(move.name(), () -> move.on(this)));
        }
        return results;
    }

    static String resultOf(String name, Callable<?> work) {
        try {
            return name + ": " + work.call();
        } catch (Exception failure) {
            // MariaDB's messages have the session's id.
            return name + " threw " + failure.toString().replaceAll("\\(conn=\\d+\\)", "");
        }
    }

    /** Whether a result is a failure exactly if its move fails by itself, as three do. */
    static boolean isAsIntended(String result) {
        boolean hasFailed = result.contains(" threw ") || result.endsWith(": FAILED");
        return hasFailed == result.matches("(?s)(DUPLICATE_KEY|REQUIRES_NEW|READ_ONLY).*");
    }

    @Override
    public void close() {
        context.close();
    }
}
