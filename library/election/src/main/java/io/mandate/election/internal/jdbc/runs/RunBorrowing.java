package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.sessions.GuardScope;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.turns.RunTurn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/** Opens the connections of watched data sources, under whichever guard the borrowing thread works. */
public final class RunBorrowing {
    private RunBorrowing() {}

    /**
     * Opens a connection, and watches it if this thread works for a run or under a session guard.
     *
     * @param source the target of the watched data source that was asked
     * @param open gets the connection from that target
     */
    public static Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        RunThread thread = RunThread.current();
        if (thread == null) {
            return underSessionGuard(source, open);
        }
        boolean isOwn = thread.role() == RunThread.Role.OWN;
        RunFence fence = thread.fence();
        boolean isOfJob = isOwn && fence.database.isOwn(source);
        Runnable endOfUse = isOfJob ? awaitTurn(fence, open) : () -> {};
        try {
            Connection real = RunThread.unwatched(isOwn ? open : () -> underSessionGuard(source, open));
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

    private static Connection underSessionGuard(DataSource source, Callable<Connection> open) throws Exception {
        GuardScope scope = GuardScope.current();
        return !scope.isActive() || Declaration.ofThisThread().isMade() ? open.call() : scope.connect(source, open);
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
