package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestTimeout;
import io.mandate.fixtures.Unpacked;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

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
            JdbcOptions options =
                    new JdbcOptions("mandate", Replication.UNDECLARED, Duration.ofSeconds(1), pool, false);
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
        String url = createUser("listening", "");
        ListeningSessions.createTable(url);
        try (HikariDataSource pool = Server.pool(url);
                LeaseStore store = JdbcStore.listeningIfPossible(pool, OPTIONS)) {
            store.watch("e/", () -> {});

            ListeningSessions.awaitOneOf(store, url);
        }
    }

    /** Without the polls of emulated leases, only a notification tells of a change. */
    private static JdbcRecords listening(Login login, JdbcRecords.Hears hears) {
        return new JdbcRecords(new DriverConnections(login), new DriverConnections(login), hears, OPTIONS, null);
    }

    @Test
    void oneConnectionServesRequestsAndHearsOthersAlsoAfterItWasLost() throws Exception {
        String url = createUser("single", "CONNECTION LIMIT 1");
        Login single = () -> DriverManager.getConnection(url);
        Login any = () -> DriverManager.getConnection(administrator + "&currentSchema=single");
        AtomicInteger changed = new AtomicInteger();
        try (JdbcRecords records = listening(single, JdbcRecords.Hears.BETWEEN_DIRECT_REQUESTS);
                JdbcRecords other = listening(any, JdbcRecords.Hears.BETWEEN_REQUESTS)) {
            Answers.write(records, "keys/1", "own");
            records.watch("keys/1", changed::incrementAndGet);
            eventually("it listens", () -> changed.getAndSet(0) > 0);

            Answers.write(other, "keys/1", "other");
            eventually("it hears", () -> changed.getAndSet(0) > 0);

            Server.execute(
                    administrator, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'single'");
            eventually("it listens again", () -> changed.getAndSet(0) > 0);
            Answers.write(other, "keys/1", "again");
            eventually("it hears again", () -> changed.get() > 0);
        }
    }

    @Test
    void unaskedItDoesNotListenThroughPgBouncer() {
        DriverConnections connections =
                new DriverConnections(() -> DriverManager.getConnection(Server.PGBOUNCER.url()));
        Requests requests = new Requests(connections, "the store", 60_000);
        NotificationsBetweenRequests notifications = new NotificationsBetweenRequests(
                requests, connections, RequestTimeout.fixed(Duration.ofMinutes(1)), new RecordWatches(), true);
        try (connections) {
            eventually("it has decided", () -> notifications.hears() || notifications.isClosed());

            assertThat(notifications.hears()).isFalse();
        } finally {
            requests.close();
        }
    }

    @Test
    void aStoreAtTheUrlOfPgBouncerLeavesNoSessionListening() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(NotificationsBetweenRequests.class);
        List<String> said = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                said.add(event.getFormattedMessage());
            }
        };
        appender.start();
        log.addAppender(appender);
        log.setLevel(Level.INFO);
        JdbcOptions options = JdbcOptions.DEFAULT.table("bounced").timeout(Duration.ofSeconds(30));
        try (LeaseStore store = JdbcStore.open(Server.PGBOUNCER.url(), options)) {
            store.watch("e/", () -> {});

            eventually("it does without", () -> said.stream().anyMatch(line -> line.contains("a pooler may pass")));
        } finally {
            log.setLevel(null);
            log.detachAppender(appender);
        }
    }

    /** The store has used all that the server allows, and stays busy. */
    @Test
    void theStoreLeavesAllButOneConnectionToAPoolThatTheServerRefuses() throws Exception {
        try (HikariDataSource pool = Server.pool(createUser("sharing", "CONNECTION LIMIT 4"));
                Connections connections = ConnectionsBesidePool.ifPossible(pool)) {
            pool.setMaximumPoolSize(4);
            try (Connection first = pool.getConnection()) {
                List<Connection> own = List.of(connections.take(), connections.take(), connections.take());
                FutureTask<List<Connection>> application =
                        new FutureTask<>(() -> List.of(first, pool.getConnection(), pool.getConnection()));
                Daemons.start(application, "application");
                eventually("it waits", () -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection() > 0);

                for (Connection connection : own) {
                    connections.giveBack(connection);
                }

                assertThat(application.get()).hasSize(3);
                Connection kept = connections.take();
                assertThat(own).contains(kept);
                connections.giveBack(kept);
            }
        }
    }
}
