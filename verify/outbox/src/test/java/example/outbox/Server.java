package example.outbox;

import java.util.EnumMap;
import java.util.Objects;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import java.io.IOException;
import org.springframework.jdbc.core.JdbcTemplate;
import java.util.Map;
import java.util.concurrent.Callable;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.OutboxAdmin;
import io.mandate.outbox.OutboxHandler;
import io.mandate.outbox.OutboxChecks;
import io.mandate.outbox.Payloads;
import io.mandate.outbox.Handler;
import io.mandate.outbox.Delivery;
import io.mandate.outbox.Message;
import io.mandate.outbox.UndeliverableException;
import java.sql.Connection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static io.mandate.testkit.Eventually.eventually;
import java.net.URI;
import io.mandate.fixtures.ServedStore;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.PgBouncer;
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
        PgBouncer pooler = new PgBouncer(URI.create(url.substring("jdbc:".length())).getPort());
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
