package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static example.sessions.SessionGuardContract.assertEnded;
import static example.sessions.SessionGuardContract.assertRefused;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import example.jobs.Database;
import io.mandate.election.guard.GuardException;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.fixtures.PgBouncer;
import io.mandate.fixtures.PgBouncers;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One URL that leads to several pools of sessions: those of several PgBouncers, or those of several users. */
@Tag("servers")
@Timeout(300)
class SeveralPoolersTest {
    private static final int STARTS = 40;
    private static final int HAND_OVERS = 30;

    @AutoClose
    private final Rig rig = new Rig(Database.POSTGRESQL.create());

    private final URI direct = URI.create(rig.url.substring("jdbc:".length()));
    private final String database = direct.getPath().substring(1);

    SeveralPoolersTest() throws SQLException {}

    @Test
    void twoInTransactionModeAreRefused() throws Exception {
        try (PgBouncers poolers = poolers(2, "transaction")) {
            assertStartIsRefused(pool(poolers.url(database), 2));
        }
    }

    @Test
    void twoInSessionModeAreGuardedThroughAFreeze() throws Exception {
        try (PgBouncers poolers = poolers(2, "session")) {
            WatchedDataSource old = pool(poolers.url(database), 2);
            WatchedDataSource next = pool(poolers.url(database), 2);
            Connection frozen = frozenInTransaction(SessionGuard.on(old), term(1), old, insert(1, "old"));

            as(SessionGuard.on(next), term(2), () -> run(next, insert(2, "next")));

            assertEnded(frozen);
            assertRefused(() -> as(1, () -> run(old, insert(3, "old"))));
            assertThat(rig.authors()).containsExactly("next");
        }
    }

    @Test
    void oneUsersSessionModeDoesNotVouchForAnothersTransactionMode() throws Exception {
        String other = "u" + UUID.randomUUID().toString().substring(0, 8);
        rig.admin("CREATE USER " + other + " SUPERUSER");
        try (PgBouncer pooler = new PgBouncer(direct.getPort(), Map.of("postgres", "session", other, "transaction"))) {
            String withoutUser = pooler.url(database).replace("user=postgres&", "");
            SessionGuard.on(poolOf("postgres", withoutUser));

            assertStartIsRefused(poolOf(other, withoutUser));
        }
    }

    @Tag("long")
    @Timeout(1_800)
    @ParameterizedTest(name = "{1} in {0} mode")
    @CsvSource({
        "session, 1", "session, 2", "session, 3",
        "transaction, 1", "transaction, 2", "transaction, 3",
        "statement, 1", "statement, 2", "statement, 3"
    })
    void onlySessionModeStartsAndItsHandOversHarmNobody(String mode, int count) throws Exception {
        try (PgBouncers poolers = poolers(count, mode)) {
            String url = poolers.url(database);
            List<String> passed = passedStarts(url + "&ApplicationName=quiet");
            int quiet = passed.size();
            // Twice as many clients as poolers, so that sessions change hands in each of them.
            try (Traffic traffic = new Traffic(Collections.nCopies(2 * count, pool(url, 2 * count)))) {
                traffic.awaitRequests();
                passed.addAll(passedStarts(url + "&ApplicationName=busy"));
            }
            Harm harm = passed.isEmpty() ? Harm.NONE : handOvers(passed.get(0));

            System.out.printf(
                    "%d in %s mode: of %d starts, %d passed without traffic and %d with it; %s%n",
                    count,
                    mode,
                    STARTS,
                    quiet,
                    passed.size() - quiet,
                    passed.isEmpty() ? "no hand-overs" : HAND_OVERS + " hand-overs: " + harm);
            assertThat(passed.size()).as("starts that passed").isEqualTo(mode.equals("session") ? 2 * STARTS : 0);
            assertThat(harm).isEqualTo(Harm.NONE);
        }
    }

    /** Returns the URLs whose start has passed. Each start has its own, because the guard remembers a URL. */
    private List<String> passedStarts(String urlPrefix) throws SQLException {
        List<String> passed = new ArrayList<>();
        for (int start = 0; start < STARTS; start++) {
            WatchedDataSource pool = pool(urlPrefix + start, 2);
            try (HikariDataSource closed = pool.unwrap(HikariDataSource.class)) {
                SessionGuard.on(pool);
                passed.add(closed.getJdbcUrl());
            } catch (GuardException refused) {
                assertThat(refused).hasMessageContaining("proxy");
            }
        }
        return passed;
    }

    private record Harm(int staleCommits, int failedLeaders, long failedBystanders) {
        static final Harm NONE = new Harm(0, 0, 0);
    }

    /** Two instances take turns to be replaced, while both serve requests from the pool of their job. */
    private Harm handOvers(String url) throws Exception {
        List<DataSource> pools = List.of(pool(url, 4), pool(url, 4));
        int failedLeaders = 0;
        try (Traffic traffic = new Traffic(List.of(pools.get(0), pools.get(0), pools.get(1), pools.get(1)))) {
            for (int round = 0; round < HAND_OVERS; round++) {
                traffic.awaitRequests();
                try {
                    handOver(2 * round + 1, pools.get(round % 2), pools.get(1 - round % 2), round % 4 < 2);
                } catch (SQLException | ExecutionException ofLeaderOrSuccessor) {
                    failedLeaders++;
                }
            }
            traffic.awaitRequests();
            return new Harm(Collections.frequency(rig.authors(), "old"), failedLeaders, traffic.failed.get());
        }
    }

    /** The leader freezes after a read, within a transaction or between two, and writes when it wakes. */
    private static void handOver(int token, DataSource old, DataSource next, boolean autoCommit) throws Exception {
        as(token, () -> {
            try (Connection frozen = old.getConnection()) {
                frozen.setAutoCommit(autoCommit);
                run(frozen, "SELECT count(*) FROM invoice");
                ServerContract.onOtherThread(() ->
                        SessionGuard.on().call(term(token + 1), () -> run(next, insert(token + 1, "next"))));
                try {
                    run(frozen, insert(token, "old"));
                    frozen.setAutoCommit(true);
                } catch (SQLException ended) {
                    // The table tells whether the write was committed.
                }
            }
        });
    }

    /** Unguarded requests, which one thread for each entry of a list of pools sends without a pause. */
    private static final class Traffic implements AutoCloseable {
        private final AtomicLong sent = new AtomicLong();
        private final AtomicLong failed = new AtomicLong();
        private final List<Thread> clients = new ArrayList<>();
        private volatile boolean isClosed;

        Traffic(List<? extends DataSource> pools) {
            pools.forEach(pool -> clients.add(new Thread(() -> send(pool), "bystander")));
            clients.forEach(Thread::start);
        }

        private void send(DataSource pool) {
            while (!isClosed) {
                try {
                    run(pool, "SELECT count(*) FROM invoice");
                } catch (SQLException failure) {
                    failed.incrementAndGet();
                }
                sent.incrementAndGet();
            }
        }

        void awaitRequests() {
            long before = sent.get();
            eventually("the bystanders send requests", () -> sent.get() > before + 10L * clients.size());
        }

        @Override
        public void close() {
            isClosed = true;
            eventually("the bystanders have ended", () -> clients.stream().noneMatch(Thread::isAlive));
        }
    }

    private static void assertStartIsRefused(WatchedDataSource pool) {
        assertThatThrownBy(() -> SessionGuard.on(pool))
                .isInstanceOf(GuardException.class)
                .hasMessageContainingAll("transaction mode", "pool_mode = session");
    }

    private PgBouncers poolers(int count, String mode) throws IOException {
        return new PgBouncers(count, direct.getPort(), mode);
    }

    private WatchedDataSource pool(String url, int size) {
        return rig.pool(settings -> {
            settings.setJdbcUrl(url);
            settings.setMaximumPoolSize(size);
        });
    }

    private WatchedDataSource poolOf(String user, String url) {
        return rig.pool(settings -> {
            settings.setJdbcUrl(url);
            settings.setUsername(user);
            settings.setMaximumPoolSize(2);
        });
    }
}
