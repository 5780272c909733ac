package example.outbox;

import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.PgBouncer;
import io.mandate.fixtures.ServedStore;
import java.io.IOException;
import java.net.URI;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Each database server starts when it is first needed, and ends with this JVM. */
enum Server {
    H2(() -> "jdbc:h2:mem:shop?"),
    POSTGRESQL(() -> ServedStore.postgres().address()),
    MYSQL(MySqlProcess::startMySql),
    MARIADB(MySqlProcess::startMariaDb),
    PGBOUNCER(() -> behindPgBouncer(POSTGRESQL.url()));

    private static final Map<Server, String> URLS = new EnumMap<>(Server.class);

    @SuppressWarnings("ImmutableEnumChecker") // They have no state.
    private final Callable<String> start;

    Server(Callable<String> start) {
        this.start = start;
    }

    static String behindPgBouncer(String url) throws IOException {
        PgBouncer pooler =
                new PgBouncer(URI.create(url.substring("jdbc:".length())).getPort());
        Runtime.getRuntime().addShutdownHook(new Thread(pooler::close));
        return pooler.url("postgres");
    }

    private String url() throws Exception {
        if (!URLS.containsKey(this)) {
            URLS.put(this, start.call());
        }
        return Objects.requireNonNull(URLS.get(this));
    }

    String newDatabase() throws Exception {
        String name = "shop" + Long.toHexString(System.nanoTime());
        if (this == H2) {
            return "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1;USER=sa";
        }
        new JdbcTemplate(new DriverManagerDataSource(url())).execute("CREATE DATABASE " + name);
        return url().replaceFirst("/\\w+\\?", "/" + name + "?");
    }
}
