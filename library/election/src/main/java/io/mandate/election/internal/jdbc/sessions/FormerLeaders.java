package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.transaction.StaleJobs;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.SQLException;

/**
 * Ends what the former leaders of an election have open under one form of job, for a job of any form (invariant E13).
 * That is a service to the job which asks, whose safety does not depend on it. So a failure is only logged. Each method
 * takes any row of the fence table, on a connection with auto-commit.
 */
public final class FormerLeaders {

    private FormerLeaders() {}

    /** Ends the transactions of jobs that count exactly once. */
    public static void endTransactions(FenceTable table, Term term) {
        try {
            StaleJobs.end(table, term);
        } catch (SQLException | RuntimeException failure) {
            Eviction.logFailedCheck(table, failure);
        }
    }

    /**
     * Ends the sessions under a session guard, and admits no further one. That is a write, which a privileged login
     * could also make on a replica, and so stop its replication.
     */
    public static void endSessions(FenceTable table, Term term, WatchedDataSource source) {
        try {
            if (!SparedSessions.of(source).areSpared() && !OwnSessions.isReplica(table.connection())) {
                new SessionTakeOver(OwnSessions.marksOf(table.connection()), term, true, OtherLogins.NONE)
                        .shutOut(table.of(SessionTakeOver.resourceOf(term.election())));
            }
        } catch (SQLException | RuntimeException failure) {
            Eviction.logFailedCheck(table, failure);
        }
    }
}
