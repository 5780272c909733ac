package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.transaction.StaleJobs;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;

/**
 * Ends what the former leaders of an election have open under one form of job, for a job of any form (invariant E13).
 * That is a service to the job which asks, whose safety does not depend on it. So a failure is only logged. Each method
 * takes any row of the fence table, on a connection with auto-commit.
 */
public final class FormerLeaders {
    /** The data sources of session guards that only wait for stale sessions. */
    private static final Set<DataSource> SPARED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private FormerLeaders() {}

    /** Notes that the application wants no stale session of this data source to be ended. */
    public static void spare(DataSource source) {
        SPARED.add(source);
    }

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
    public static void endSessions(FenceTable table, Term term, DataSource source) {
        try {
            if (!SPARED.contains(source) && !OwnSessions.isReplica(table.connection())) {
                new SessionTakeOver(OwnSessions.marksOf(table.connection()), term, true, OtherLogins.NONE)
                        .shutOut(table.of(SessionTakeOver.resourceOf(term.election())));
            }
        } catch (SQLException | RuntimeException failure) {
            Eviction.logFailedCheck(table, failure);
        }
    }
}
