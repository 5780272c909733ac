package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.fence.transaction.StaleJobs;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.SQLException;
import java.util.function.Predicate;

/**
 * Ends what the former leaders of an election have open under one form of job, for a job of any form (invariant E13).
 * That is a service to the job which asks, whose safety does not depend on it. So a failure is only logged. Each method
 * takes any row of the fence table, on a connection with auto-commit.
 */
public final class FormerLeaders {

    /** The last term that has looked into the other schemas, for each database and election. */
    private static final Recent<String, Fence> LOOKED = new Recent<>(1_024);

    private FormerLeaders() {}

    /**
     * Ends what former leaders have open under the fences of other tenants, where they may have locked shared rows.
     * Another application may have an election of the same name there, so only the terms of this term's own store
     * count, and no fence is written.
     */
    public static void endInOtherSchemas(FenceTable own, Term term, boolean endsSessions) {
        long counter = Eviction.counterOf(term);

        if (counter == 0 || counter > TermOrigin.COUNTER_MAX) {
            return;
        }
        Predicate<FenceRow> isOfSameStore =
                row -> TermOrigin.counterOf(row.fence().writer()) == counter;
        try {
            String url = MySqlSession.url(own.connection()).split("[?;]", 2)[0];
            // On MySQL, the address ends with the schema.
            String place =
                    (own.dialect() == Dialect.MYSQL ? url.replaceFirst("/[^/]*$", "") : url) + " " + term.election();
            if (Fence.of(term).equals(LOOKED.get(place)) || OwnSessions.isReplica(own.connection())) {
                return;
            }
            LOOKED.put(place, Fence.of(term));
            SessionMarks marks = OwnSessions.marksOf(own.connection());
            FenceTable ofSessions = own.of(SessionTakeOver.resourceOf(term.election()));
            for (String home : marks.otherHomes(ofSessions)) {
                String name = new GuardSchema(new SqlName(home, true)).table(own.connection(), FenceTable.NAME);
                FenceTable table =
                        new FenceTable(own.connection(), own.dialect(), name, ofSessions.resource(), own.timeout());
                try {
                    StaleJobs.end(table, term, isOfSameStore);
                    if (endsSessions) {
                        new SessionTakeOver(marks, term, true, OtherLogins.NONE)
                                .endWithoutRaising(table, isOfSameStore);
                    }
                } catch (SQLException notAllowed) {
                    Eviction.logFailedCheck(table, notAllowed);
                }
            }
        } catch (SQLException | RuntimeException failure) {
            Eviction.logFailedCheck(own, failure);
        }
    }

    /** Ends the transactions of jobs that count exactly once. */
    public static void endTransactions(FenceTable table, Term term) {
        try {
            StaleJobs.end(table, term, row -> true);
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
