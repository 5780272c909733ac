package io.mandate.election.job;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.MissedRuns;
import io.mandate.election.RunWork;
import io.mandate.election.Schedule;
import io.mandate.election.guard.jdbc.JdbcGuard;
import java.sql.Connection;
import java.time.Instant;
import java.util.Objects;
import javax.sql.DataSource;

/** Starts a guarded job without a framework. */
public final class JdbcJob {
    /** The work of one slot. */
    @FunctionalInterface
    public interface Work {
        /**
         * Does the work in the transaction of the given connection. Writes on other connections are not guarded.
         *
         * @param connection the {@linkplain JdbcGuard lent connection}, which the job commits
         * @param slot when the run was due
         * @throws Exception if the run fails; its transaction is rolled back
         */
        void run(Connection connection, Instant slot) throws Exception;
    }

    private JdbcJob() {}

    /**
     * Starts a job whose writes commit once for each slot, and creates the guard's tables if they are missing. Runs
     * that were missed or cut off are {@linkplain MissedRuns#CATCH_UP made up for}, and failed runs are
     * {@linkplain FailedRuns#RETRY retried}.
     *
     * @param name the {@linkplain io.mandate.election.ScheduleBuilder#name name} of the job, which no other guarded job
     *     on this database may have
     * @throws io.mandate.election.guard.GuardException if the tables cannot be created
     */
    public static LeaderSchedule start(
            Election election, String name, Schedule schedule, DataSource dataSource, Work work) {
        return election.schedule(schedule)
                .name(name)
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(guarded(name, dataSource, work));
    }

    /**
     * Returns the work that {@link #start} schedules, for a schedule with other settings or for a test. Creates the
     * guard's tables if they are missing.
     */
    public static RunWork guarded(String name, DataSource dataSource, Work work) {
        Objects.requireNonNull(work, "work");
        JdbcGuard guard = GuardedRuns.guardOf(name, JdbcGuard.on(dataSource));
        guard.createTables();
        return run -> guard.once(run.term(), run.operationId(), connection -> {
            work.run(connection, run.slot());
            return "";
        });
    }
}
