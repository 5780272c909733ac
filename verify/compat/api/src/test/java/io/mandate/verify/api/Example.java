package io.mandate.verify.api;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.http.ObjectServer;
import io.mandate.testkit.MandateStore;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/** What an example of a guide takes for granted: a store, a database, a directory and a server of objects. */
@SuppressWarnings("NullAway.Init") // An example has no constructor, so runIn sets the fields.
public abstract class Example {
    protected final HttpClient client = HttpClient.newHttpClient();
    protected MandateStore stores;
    protected LeaseStore store;
    protected DataSource dataSource;
    protected Path directory;

    /** The client URL of a node. */
    protected String endpoint;

    /** The URL of a server of objects, without a path. */
    protected String objects;

    private final List<AutoCloseable> open = new ArrayList<>();

    /** Runs the printed text, and checks its effect. */
    public abstract void run() throws Exception;

    final void runIn(MandateStore stores, Path directory, String endpoint) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";NON_KEYWORDS=MONTH;DB_CLOSE_DELAY=-1");
        this.dataSource = database;
        this.stores = stores;
        this.store = stores.connect();
        this.directory = directory;
        this.endpoint = endpoint;
        try (ObjectServer server = new ObjectServer(ObjectServer.Tags.COUNTER)) {
            this.objects = server.url();
            run();
        } finally {
            for (AutoCloseable part : open) {
                part.close();
            }
            execute("SHUTDOWN");
        }
    }

    /** A term that outlasts the example. */
    protected final Term lead(String name) {
        Election election =
                Election.on(store).name(name).ttl(Duration.ofHours(1)).join();
        Leadership leadership = election.lead().join();
        open.addAll(List.of(leadership, election));
        return leadership.term();
    }

    protected final void execute(String sql) throws SQLException {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    protected final List<String> column(String query) throws SQLException {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    /** The timeout of the test interrupts it. */
    protected static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }
}
