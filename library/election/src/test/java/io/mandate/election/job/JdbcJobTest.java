package io.mandate.election.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.internal.Proxies;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The rules of a run that need no server. {@code verify/jobs} has those that ask the database. */
@Timeout(60)
class JdbcJobTest {
    private final DataSource database;

    JdbcJobTest() {
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;INIT=CREATE TABLE IF NOT EXISTS t (id INT)");
        database = JdbcJob.watch(h2);
    }

    private static void run(RunWork job) throws Exception {
        FrameworkJobs.inOwnPool(job).run(new Run(FixedTerm.of(1), "bill", Instant.EPOCH, 1, false));
    }

    private static void insert(Connection connection, int id) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO t VALUES (" + id + ")");
        }
    }

    private int insertApart(int id) {
        try (Connection own = database.getConnection()) {
            insert(own, id);
            return id;
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private List<Integer> ids() throws SQLException {
        List<Integer> ids = new ArrayList<>();
        try (Connection own = database.getConnection();
                Statement statement = own.createStatement();
                ResultSet row = statement.executeQuery("SELECT id FROM t ORDER BY id")) {
            while (row.next()) {
                ids.add(row.getInt(1));
            }
        }
        return ids;
    }

    @Test
    void workThatGoesOnAfterTheDatabaseHasRolledItBackCommitsNothing() throws SQLException {
        RunWork job = JdbcJob.guarded("bill", database, (connection, slot) -> {
            insert(connection, 1);
            // MySQL and H2 do this after a deadlock, whose exception the work may catch.
            connection.unwrap(JdbcConnection.class).rollback();
            insert(connection, 2);
        });

        assertThatThrownBy(() -> run(job)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(ids()).isEmpty();
    }

    @Test
    void aRunThatHasCaughtTheFailureOfAPieceFailsAtItsEnd() throws SQLException {
        RunWork job = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            assertThatThrownBy(() -> pieces.once("broken", connection -> {
                        insert(connection, 1);
                        throw new IllegalStateException("no paper");
                    }))
                    .hasMessage("no paper");
            pieces.once("sound", connection -> insert(connection, 2));
        });

        assertThatThrownBy(() -> run(job)).hasMessageContainingAll("1 of its pieces", "'broken'", "no paper");
        assertThat(ids()).containsExactly(2);
    }

    @Test
    void onlyTheFirstJobOfADataSourceChecksTheTablesAndARunCreatesThemIfTheyAreGone() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        DataSource counting = Proxies.of(DataSource.class, (method, arguments) -> {
            connections.incrementAndGet();
            return Proxies.forward(((WatchedDataSource) database).unwatched(), method, arguments);
        });
        JdbcJob.guarded("mail", counting, (connection, slot) -> {});
        assertThat(connections.getAndSet(0)).isGreaterThan(1);
        try (Connection own = database.getConnection();
                Statement statement = own.createStatement()) {
            statement.execute("DROP TABLE mandate_fence, mandate_operation");
        }

        RunWork second = JdbcJob.guarded("bill", counting, (connection, slot) -> insert(connection, 1));
        assertThat(connections).as("only the election of its fence is read").hasValue(1);
        run(second);
        assertThat(ids()).containsExactly(1);
    }

    /** Only the stream's other thread writes. */
    private void writeInStream() {
        Thread own = Thread.currentThread();
        CompletableFuture<Void> tried = new CompletableFuture<>();
        IntStream.of(1, 1).parallel().forEach(id -> {
            if (Thread.currentThread() == own) {
                tried.join();
            } else if (!tried.isDone()) {
                try {
                    insertApart(id);
                } finally {
                    tried.complete(null);
                }
            }
        });
    }

    @Test
    void aParallelStreamIsRefusedWithinTheSlotUnlessItIsDeclared() throws Exception {
        assertThatThrownBy(() -> run(JdbcJob.guarded("bill", database, (connection, slot) -> writeInStream())))
                .isInstanceOf(UnguardedWriteException.class)
                .hasMessageContaining("another thread");
        assertThat(ids()).isEmpty();

        run(JdbcJob.guarded("bill", database, (connection, slot) -> Unguarded.run(this::writeInStream)));
        run(JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> writeInStream()));
        assertThat(ids()).containsExactly(1, 1);
    }

    private static <T> T onOtherThread(Callable<T> task) throws Exception {
        FutureTask<T> future = new FutureTask<>(task);
        new Thread(future).start();
        return future.get();
    }

    @Test
    void aThreadWorksForARunOnlyIfItWasHandedTheRun() throws SQLException {
        List<Callable<Integer>> late = new ArrayList<>();
        RunWork job = JdbcJob.guarded("bill", database, (connection, slot) -> {
            onOtherThread(() -> insertApart(1));
            late.add(FrameworkJobs.handOver(() -> insertApart(3)));
            onOtherThread(FrameworkJobs.handOver(() -> insertApart(2)));
        });

        assertThatThrownBy(() -> run(job)).isInstanceOf(UnguardedWriteException.class);
        assertThatThrownBy(late.get(0)::call).isInstanceOf(UnguardedWriteException.class);
        assertThat(ids()).containsExactly(1);
    }

    @Test
    void anInterruptionOfTheCallerReachesTheWorkInItsPool() {
        Thread caller = Thread.currentThread();

        assertThatThrownBy(() -> run(same -> {
                    caller.interrupt();
                    new CountDownLatch(1).await();
                }))
                .isInstanceOf(InterruptedException.class);
    }
}
