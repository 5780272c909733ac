package example.jobs;

import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.PgBouncer;
import io.mandate.fixtures.ServedStore;
import java.io.IOException;
import java.net.URI;
import java.util.EnumMap;
import java.util.Map;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The servers start when they are first needed, and end with this JVM. */
public enum Database {
    H2,
    POSTGRESQL,
    MYSQL,
    MARIADB,
    PGBOUNCER;

    private static final Map<Database, String> SERVERS = new EnumMap<>(Database.class);

    /** Returns the URL of a new database. */
    public String create() {
        String name = "shop_" + UUID.randomUUID().toString().substring(0, 8);
        if (this == H2) {
            return "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1";
        }
        String server = SERVERS.computeIfAbsent(this, Database::start);
        new JdbcTemplate(new DriverManagerDataSource(server)).execute("CREATE DATABASE " + name);
        return server.replaceFirst("/\\w+\\?", "/" + name + "?");
    }

    private String start() {
        try {
            return switch (this) {
                case MYSQL -> MySqlProcess.startMySql();
                case MARIADB -> MySqlProcess.startMariaDb();
                case PGBOUNCER -> pooler();
                default -> ServedStore.postgres().address();
            };
        } catch (IOException | InterruptedException failure) {
            throw new IllegalStateException(this + " has not started", failure);
        }
    }

    private static String pooler() throws IOException {
        String direct = SERVERS.computeIfAbsent(POSTGRESQL, Database::start);
        PgBouncer pooler =
                new PgBouncer(URI.create(direct.substring("jdbc:".length())).getPort());
        Runtime.getRuntime().addShutdownHook(new Thread(pooler::close));
        return pooler.url("postgres");
    }
}
