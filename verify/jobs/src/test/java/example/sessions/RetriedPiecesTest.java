package example.sessions;

import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.job.JdbcJob;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A retry skips exactly the pieces that have committed, and does not write to do so. */
@Tag("servers")
@Timeout(120)
class RetriedPiecesTest {
    private final List<String> prepared = new ArrayList<>();

    private DataSource recording(Supplier<DataSource> tenant) {
        return new DelegatingDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection real = tenant.get().getConnection();
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                            if (method.getName().equals("prepareStatement")) {
                                prepared.add((String) arguments[0]);
                            }
                            try {
                                return method.invoke(real, arguments);
                            } catch (InvocationTargetException thrown) {
                                throw thrown.getCause();
                            }
                        });
            }
        };
    }

    private static Run attempt(long token, int number) {
        return new Run(Rig.term(token), "bill", Instant.EPOCH, number, false);
    }

    private static RunWork billing(DataSource pool, int customers, String author) {
        return JdbcJob.guardedInPieces("bill", pool, (pieces, slot) -> {
            for (int id = 1; id <= customers; id++) {
                String write = insert(id, author);
                pieces.once("customer-" + id, connection -> run(connection, write));
            }
        });
    }

    private long writesOfTheFence() {
        long count = prepared.stream()
                .filter(sql -> sql.contains("UPDATE mandate_fence"))
                .count();
        prepared.clear();
        return count;
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL", "MYSQL", "MARIADB"})
    void aSuccessorTakesTheFenceOnceAndThenOnlyReadsForFinishedPieces(Database database) throws Exception {
        try (Rig rig = new Rig(database.create())) {
            DataSource plain = rig.pool().unwatched();
            DataSource pool = recording(() -> plain);
            billing(pool, 20, "first").run(attempt(1, 1));
            prepared.clear();

            billing(pool, 1, "twice").run(attempt(2, 2));
            long forOnePiece = writesOfTheFence();
            billing(pool, 20, "twice").run(attempt(3, 3));
            assertThat(writesOfTheFence()).isPositive().isEqualTo(forOnePiece);

            assertThatThrownBy(() -> billing(pool, 1, "stale").run(attempt(2, 2)))
                    .isInstanceOf(StaleTokenException.class);
            billing(pool, 21, "last").run(attempt(3, 4));
            assertThat(rig.authors()).hasSize(21).containsOnly("first", "last").endsWith("first", "last");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL", "MYSQL", "MARIADB"})
    void aPieceIsSkippedOnlyInTheTenantInWhichItHasCommitted(Database database) throws Exception {
        try (Rig north = new Rig(database.create());
                Rig south = new Rig(database.create())) {
            AtomicReference<DataSource> tenant =
                    new AtomicReference<>(north.pool().unwatched());
            DataSource routing = recording(tenant::get);
            billing(routing, 2, "first").run(attempt(1, 1));

            tenant.set(south.pool().unwatched());
            billing(routing, 2, "retry").run(attempt(1, 2));

            assertThat(north.authors()).containsExactly("first", "first");
            assertThat(south.authors()).containsExactly("retry", "retry");
        }
    }

    /** At this level, a plain read of InnoDB waits for the row that the predecessor has locked. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void aSerializableRetryEndsAPredecessorThatIsFrozenInAPiece(Database database) throws Exception {
        try (Rig rig = new Rig(database.create())) {
            DataSource strict = rig.pool(pool -> {
                pool.setMaximumPoolSize(3);
                pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            });
            RunWork retry = billing(strict, 1, "successor");
            FutureTask<Object> successor = new FutureTask<>(() -> {
                retry.run(attempt(2, 2));
                return retry;
            });
            RunWork frozen = JdbcJob.guardedInPieces(
                    "bill",
                    rig.pool(),
                    (pieces, slot) -> pieces.once("customer-1", connection -> {
                        run(connection, insert(1, "frozen"));
                        new Thread(successor).start();
                        successor.get();
                    }));

            assertThatThrownBy(() -> frozen.run(attempt(1, 1))).isInstanceOf(StaleTokenException.class);
            assertThat(rig.authors()).containsExactly("successor");
        }
    }
}
