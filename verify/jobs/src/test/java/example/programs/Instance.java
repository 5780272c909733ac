package example.programs;

import example.jobs.Database;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** A running {@link Application} with four databases of its own. */
final class Instance implements AutoCloseable {
    /** All that a job's user can observe. */
    record Outcome(List<String> results, List<String> statements, Map<String, String> tables) {}

    final boolean isPostgres;
    final ConfigurableApplicationContext context;
    final Wire wire;
    final JdbcTemplate jdbc;

    /** A connection to each database that the application does not know. */
    final Map<String, SingleConnectionDataSource> direct = new LinkedHashMap<>();

    private int lastId;

    Instance(Database database, Class<? extends Application.Job> job) {
        isPostgres = database == Database.POSTGRESQL;
        SpringApplicationBuilder builder = new SpringApplicationBuilder(Application.class, job);
        for (String name : List.of("main", "archive", "ash", "birch")) {
            String url = database.create() + (isPostgres ? "" : "&allowMultiQueries=true");
            builder.properties(name + "=" + url);
            direct.put(name, new SingleConnectionDataSource(url, true));
            admin(name).execute("CREATE TABLE note (id INT PRIMARY KEY, text VARCHAR(30))");
        }
        admin("main").execute("CREATE TABLE customer (id INT PRIMARY KEY, secret VARCHAR(30))");
        String body = "BEGIN INSERT INTO note VALUES (n, 'call'); COMMIT; INSERT INTO note VALUES (-n, 'call'); END";
        admin("main")
                .execute("CREATE PROCEDURE twice(n INT) "
                        + (isPostgres ? "LANGUAGE plpgsql AS $$" + body + "$$" : body));
        String excluded = job == Application.PlainJob.class ? MandateAutoConfiguration.class.getName() : "";
        context = builder.properties(
                        "spring.application.name=shop",
                        "spring.batch.jdbc.initialize-schema=always",
                        "spring.batch.job.enabled=false",
                        "mandate.ttl=5m",
                        "logging.level.root=off",
                        "logging.level.io.mandate=warn")
                .run("--spring.autoconfigure.exclude=" + excluded);
        wire = context.getBean(Wire.class);
        jdbc = context.getBean(JdbcTemplate.class);
    }

    JdbcTemplate admin(String database) {
        return new JdbcTemplate(direct.get(database));
    }

    DataSource dataSource(String bean) {
        return context.getBean(bean, DataSource.class);
    }

    synchronized int nextId() {
        return ++lastId;
    }

    int note(JdbcTemplate through, String text) {
        return through.update("INSERT INTO note VALUES (?, ?)", nextId(), text);
    }

    TransactionTemplate transaction(String manager) {
        return new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
    }

    Object apart(String manager, Supplier<Object> work) {
        TransactionTemplate apart = transaction(manager);
        apart.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return apart.execute(status -> work.get());
    }

    /** Brings the tables to their state before a program. */
    void reset() {
        lastId = 10;
        direct.keySet().forEach(database -> admin(database).update("DELETE FROM note"));
        admin("main").execute("DROP TABLE IF EXISTS made");
        admin("main").update("DELETE FROM customer");
        admin("main").update("INSERT INTO customer VALUES (1, 'a'), (2, 'b'), (3, 'c')");
        wire.statements.clear();
    }

    /** Runs a program in the scheduled method. */
    Outcome runAsJob(List<Move> program) {
        reset();
        CompletableFuture<List<String>> results = new CompletableFuture<>();
        context.getBean(Application.Job.class).queued.add(() -> results.complete(run(program)));
        return new Outcome(results.join(), List.copyOf(wire.statements), tables());
    }

    /** Goes on after each failure, as a job may. Returns the result or the exception of each move. */
    List<String> run(List<Move> program) {
        List<String> results = new ArrayList<>();
        for (Move move : program) {
            try {
                results.add(move + ": " + move.on(this));
            } catch (Exception failure) {
                // MariaDB's messages have the session's id.
                results.add(move + " threw " + failure.toString().replaceAll("\\(conn=\\d+\\)", ""));
            }
        }
        return results;
    }

    /** Returns the committed content of the application's tables. */
    Map<String, String> tables() {
        Map<String, String> tables = new LinkedHashMap<>();
        direct.keySet().forEach(database -> tables.put(database, rows(database, "* FROM note ORDER BY id")));
        tables.put("customer", rows("main", "* FROM customer ORDER BY id"));
        tables.put("batch", rows("main", "count(*) AS steps, sum(version) AS writes FROM BATCH_STEP_EXECUTION"));
        tables.put(
                "made",
                rows(
                        "main",
                        "count(*) AS columns FROM information_schema.columns WHERE table_name = 'made'"
                                + " AND table_schema = "
                                + (isPostgres ? "'public'" : "DATABASE()")));
        return tables;
    }

    private String rows(String database, String query) {
        return admin(database).queryForList("SELECT " + query).toString();
    }

    @Override
    public void close() {
        context.close();
        direct.values().forEach(SingleConnectionDataSource::destroy);
    }
}
