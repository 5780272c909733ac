package example.programs;

import example.jobs.Database;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** The databases of an {@link Application}, which all its instances share. */
final class Databases implements AutoCloseable {
    /** The tenants that have a schema each, and share a pool. MySQL's schemas are databases. */
    static final List<String> SCHEMAS = List.of("oak", "pine");

    /** Counts runs. No move uses it. */
    private static final String TALLY = "CREATE TABLE tally (id INT PRIMARY KEY, total INT)";

    final boolean isPostgres;

    /** The URLs by the names of the application's properties. */
    final Map<String, Object> urls = new LinkedHashMap<>();

    /** A connection to each database and schema that the application does not know. */
    final Map<String, SingleConnectionDataSource> direct = new LinkedHashMap<>();

    private final AtomicInteger lastId = new AtomicInteger();

    Databases(Database server) {
        isPostgres = server == Database.POSTGRESQL;
        for (String name : List.of("main", "archive", "ash", "birch")) {
            add(name, server.create() + (isPostgres ? "" : "&allowMultiQueries=true"));
        }
        for (String name : SCHEMAS) {
            if (isPostgres) {
                admin("archive").execute("CREATE SCHEMA " + name);
            }
            add(name, isPostgres ? urls.get("archive") + "&currentSchema=" + name : server.create());
        }
        admin("archive").execute(TALLY);
        fillMain();
        addReader();
    }

    private void add(String name, String url) {
        urls.put(name, url);
        direct.put(name, new SingleConnectionDataSource(url, true));
        admin(name).execute("CREATE TABLE note (id INT PRIMARY KEY, text VARCHAR(30))");
    }

    private void fillMain() {
        JdbcTemplate main = admin("main");
        main.execute("CREATE TABLE customer (id INT PRIMARY KEY, secret VARCHAR(30))");
        main.execute("CREATE TABLE ticket (id SERIAL PRIMARY KEY, note INT)");
        main.execute(TALLY);
        String body = "BEGIN INSERT INTO note VALUES (n, 'call'); COMMIT; INSERT INTO note VALUES (-n, 'call'); END";
        main.execute("CREATE PROCEDURE twice(n INT) " + (isPostgres ? "LANGUAGE plpgsql AS $$" + body + "$$" : body));
        String batch = "org/springframework/batch/core/schema-" + (isPostgres ? "postgresql" : "mysql") + ".sql";
        new ResourceDatabasePopulator(new ClassPathResource(batch)).execute(direct.get("main"));
    }

    /** Adds a login that can read one table of the main database, and has no rights on the guard's tables. */
    private void addReader() {
        String login = "reader_" + UUID.randomUUID().toString().substring(0, 8);
        admin("main").execute("CREATE USER " + login);
        admin("main").execute("GRANT SELECT ON customer TO " + login);
        urls.put("reader", urls.get("main").toString().replaceFirst("user=\\w+", "user=" + login));
    }

    JdbcTemplate admin(String database) {
        return new JdbcTemplate(direct.get(database));
    }

    /** Returns the name that the server has for one of the {@link #SCHEMAS}. */
    String schemaOf(String tenant) {
        return isPostgres ? tenant : urls.get(tenant).toString().replaceFirst(".*/(\\w+)\\?.*", "$1");
    }

    int nextId() {
        return lastId.incrementAndGet();
    }

    /** Brings the tables to their state before a program. */
    void reset() {
        lastId.set(10);
        direct.keySet().forEach(database -> admin(database).update("DELETE FROM note"));
        admin("main").execute("DROP TABLE IF EXISTS made");
        admin("main").update("DELETE FROM ticket");
        admin("main").update("DELETE FROM customer");
        admin("main").update("INSERT INTO customer VALUES (1, 'a'), (2, 'b'), (3, 'c')");
        admin("main").update("DELETE FROM tally");
        admin("archive").update("DELETE FROM tally");
        admin("archive").update("INSERT INTO tally VALUES (0, 0)");
    }

    /** Returns the committed content of the application's tables. */
    Map<String, String> tables() {
        Map<String, String> tables = new LinkedHashMap<>();
        direct.keySet().forEach(database -> tables.put(database, rows(database, "* FROM note ORDER BY id")));
        tables.put("customer", rows("main", "* FROM customer ORDER BY id"));
        tables.put("ticket", rows("main", "note FROM ticket ORDER BY note"));
        tables.put("tally", rows("main", "* FROM tally ORDER BY id") + rows("archive", "* FROM tally"));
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
        direct.values().forEach(SingleConnectionDataSource::destroy);
    }
}
