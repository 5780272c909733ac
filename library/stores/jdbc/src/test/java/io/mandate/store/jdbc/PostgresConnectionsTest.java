package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.mandate.election.store.LeaseStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which connections a store uses, and when it lets go of one. */
@Tag("servers")
class PostgresConnectionsTest {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(10));

    private final String administrator = Server.POSTGRESQL.url();

    /** Returns the URL of a new user, who sees only a schema of that name, and no table of another test. */
    private String createUser(String name, String options) throws Exception {
        Server.execute(
                administrator, "CREATE ROLE " + name + " LOGIN " + options, "CREATE SCHEMA AUTHORIZATION " + name);
        return administrator.replace("user=postgres", "user=" + name + "&currentSchema=" + name);
    }

    private static boolean grants(LeaseStore store) {
        return store.grant(60_000)
                .handle((lease, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    @Test
    void connectionsThatAreReadOnlyAreNotKeptByTheStoreNorByAPool() throws Exception {
        String url = createUser("demoted", "");
        Server.execute(administrator, "ALTER ROLE demoted SET default_transaction_read_only = on");
        try (HikariDataSource pool = Server.pool(url);
                LeaseStore borrowing = JdbcStore.borrowing(pool, OPTIONS);
                LeaseStore byUrl = JdbcStore.open(url, OPTIONS)) {
            pool.setMaximumPoolSize(1);
            assertThat(Answers.failureOf(borrowing.read("e/k"))).contains("read-only");
            assertThat(Answers.failureOf(byUrl.read("e/k"))).contains("read-only");

            Server.execute(administrator, "ALTER ROLE demoted RESET default_transaction_read_only");

            eventually("the store by URL writes", () -> grants(byUrl));
            eventually("the store on the pool writes", () -> grants(borrowing));
        }
    }

    @Test
    void anApplicationCanUseItsWholePoolAndTheStoreHasItsSchemaAndProperties() throws Exception {
        Server.execute(administrator, "CREATE SCHEMA beside");
        try (HikariDataSource pool = Server.pool(administrator.replace("user=postgres", ""))) {
            pool.setUsername("postgres");
            pool.setSchema("beside");
            pool.addDataSourceProperty("options", "-c work_mem=4321kB");
            pool.setConnectionInitSql("SELECT set_config('application_name', current_setting('work_mem'), false)");
            pool.setMaximumPoolSize(1);
            try (Connection only = pool.getConnection();
                    LeaseStore store = JdbcStore.on(pool, OPTIONS)) {
                assertThat(grants(store)).isTrue();

                assertThat(Queries.rows(only, "SELECT name FROM beside.mandate"))
                        .isNotEmpty();
                assertThat(Queries.rows(only, "SELECT pid FROM pg_stat_activity WHERE application_name = '4321kB'"))
                        .hasSizeGreaterThan(1);
            }
        }
    }

    @Test
    void theStoreDoesNotWaitForAPoolThatTheApplicationStartsAndEmptiesAtTheSameMoment() throws Exception {
        AtomicReference<Connection> only = new AtomicReference<>();
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public HikariPoolMXBean getHikariPoolMXBean() {
                HikariPoolMXBean running = super.getHikariPoolMXBean();
                try {
                    if (running == null) {
                        only.set(getConnection());
                    }
                } catch (SQLException refused) {
                    throw new IllegalStateException(refused);
                }
                return running;
            }
        }) {
            pool.setJdbcUrl(createUser("racing", ""));
            pool.setMaximumPoolSize(1);
            try (Connection beside = PoolLogins.of(pool).orElseThrow().open();
                    Connection taken = Objects.requireNonNull(only.get())) {
                assertThat(beside.isValid(10)).isTrue();
                assertThat(taken.isValid(10)).isTrue();
            }
        }
    }

    @Test
    void aUserWhoMayHaveNoMoreConnectionsThanThePoolBorrowsThem() throws Exception {
        try (HikariDataSource pool = Server.pool(createUser("limited", "CONNECTION LIMIT 1"));
                LeaseStore store = JdbcStore.on(pool, OPTIONS)) {
            pool.setMaximumPoolSize(1);
            pool.getConnection().close();

            assertThat(grants(store)).isTrue();
        }
    }

    @Test
    void aListenerWhoseLoginHangsAndOneWhoseServerIsSilentAreReplaced() throws Exception {
        CompletableFuture<Boolean> testEnds = new CompletableFuture<>();
        AtomicInteger logins = new AtomicInteger();
        DataSource source = Fake.source(() -> {
            if (logins.incrementAndGet() == 1) {
                testEnds.join();
            }
            return DriverManager.getConnection(administrator + "&ApplicationName=listener");
        });
        AtomicInteger begun = new AtomicInteger();
        RecordWatches watches = new RecordWatches();
        watches.add("keys/never-written", begun::incrementAndGet);
        Notifications notifications = new Notifications(Connections.of(source), watches, 300);
        try {
            eventually("it listens", notifications::hears);
            String backend =
                    Server.text(administrator, "SELECT pid FROM pg_stat_activity WHERE application_name = 'listener'");

            Unpacked.whileFrozen(
                    Long.parseLong(backend), () -> eventually("it listens again", begun::get, count -> count > 1));
        } finally {
            notifications.close();
            testEnds.complete(true);
        }
    }

    @Test
    void notificationsFromAPoolOfOneDoNotKeepTheStoreFromLeading() throws Exception {
        try (HikariDataSource pool = Server.pool(createUser("cramped", ""))) {
            pool.setMaximumPoolSize(1);
            JdbcOptions options = new JdbcOptions("mandate", Replication.UNDECLARED, Duration.ofSeconds(1), pool);
            try (LeaseStore store = JdbcStore.borrowing(pool, options)) {
                AtomicInteger calls = new AtomicInteger();
                store.watch("e/", calls::incrementAndGet);
                eventually("the listener has the connection", () -> !grants(store));

                eventually("the store writes", () -> grants(store));
            }
        }
    }

    @Test
    void aStoreListensBesideThePoolIfItCan() throws Exception {
        try (HikariDataSource pool = Server.pool(createUser("listening", ""));
                LeaseStore store = JdbcStore.listeningIfPossible(pool, OPTIONS)) {
            store.watch("e/", () -> {});

            eventually(
                    "it listens",
                    () -> !Server.text(
                                    administrator,
                                    "SELECT pid FROM pg_stat_activity"
                                            + " WHERE usename = 'listening' AND query LIKE 'LISTEN%'")
                            .isEmpty());
        }
    }

    @Test
    void unaskedItDoesNotListenThroughPgBouncer() {
        CompletableFuture<Connection> taken = new CompletableFuture<>();
        Notifications notifications = Notifications.ifDirect(
                Connections.of(Fake.source(() -> {
                    taken.complete(DriverManager.getConnection(Server.PGBOUNCER.url()));
                    return taken.join();
                })),
                new RecordWatches());

        eventually(
                "it has decided",
                () -> notifications.hears() || (taken.isDone() && taken.join().isClosed()));
        assertThat(notifications.hears()).isFalse();
    }
}
