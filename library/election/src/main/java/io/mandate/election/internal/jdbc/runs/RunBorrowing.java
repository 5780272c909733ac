package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.turns.RunTurn;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.RunGuard;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/** Opens and watches the connections of the threads that work for the run of an exactly-once job. */
final class RunBorrowing {
    private RunBorrowing() {}

    /** As {@link RunGuard#connect}. A thread other than the run's own may be under a session guard too. */
    static Connection connect(RunThread thread, DataSource source, Callable<Connection> open) throws Exception {
        boolean isOwn = thread.role() == RunThread.Role.OWN;
        RunFence fence = thread.fence();
        boolean isOfJob = isOwn && fence.database.isOwn(source);
        Runnable endOfUse = isOfJob ? awaitTurn(fence, open) : () -> {};
        try {
            Connection real = RunThread.unwatched(
                    isOwn ? open : () -> RunContext.current().connect(source, open));
            if (isOfJob) {
                fence.failures.borrowed();
            }
            return new ConnectionProxy(new RunConnection(thread, source, real, endOfUse)).proxy;
        } catch (Exception failure) {
            endOfUse.run();
            if (isOfJob && SqlFailures.isOfDatabase(failure)) {
                fence.failures.failedToBorrow();
            } else if (SqlFailures.isOfDatabase(failure)) {
                fence.failures.failedElsewhere(failure);
            }
            throw failure;
        }
    }

    /** Waits for the run's turn at the pool. An interruption becomes an {@code SQLException}, as it does in a pool. */
    private static Runnable awaitTurn(RunFence fence, Callable<Connection> open) throws SQLException {
        try {
            return fence.turn.use(
                    RunTurn.Use.CONNECTION,
                    () -> fence.database.predecessors.endWithoutTurn(fence.run.term(), work -> {
                        try (Connection connection = RunThread.unwatched(open)) {
                            work.run(connection);
                        }
                    }));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SQLException(
                    "job '" + fence.run.job() + "' was interrupted while it waited for a connection", interrupted);
        }
    }
}
