package io.mandate.election.internal.shared.integration;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.internal.jdbc.fence.transaction.GuardAccess;
import io.mandate.election.internal.jobs.driver.ElectionCheck;
import io.mandate.election.store.LeaseStore;
import java.sql.SQLException;
import java.util.Set;

/**
 * The election in which an exactly-once job has last committed. This class is for integrations, which refuse to start
 * the job in another election, as {@code JdbcJob} does. It is immutable.
 */
public record JobOwner(ElectionCheck check) {
    /**
     * Reads the owner from the job's database, and blocks meanwhile. If that fails, the owner is unknown.
     *
     * @param guard made by {@code GuardedRuns.guardOf}
     */
    public static JobOwner read(String job, JdbcGuard guard) {
        try {
            return new JobOwner(
                    new ElectionCheck(job, GuardAccess.resourceOf(guard).readFence()));
        } catch (SQLException unanswered) {
            return new JobOwner(new ElectionCheck(job, Fence.NONE));
        }
    }

    /**
     * Checks that the job may start in an election. It may if the owner is unknown, or is that election, or may have
     * been renamed to it. If the owner is another election, this method waits up to 10 s for the store.
     *
     * @param joined all elections in which the application takes part
     * @throws IllegalStateException if the guard would refuse every run; the message has the remedies
     */
    public void requireAdmits(LeaseStore store, String election, Set<String> joined) {
        check.require(store, election, joined::contains);
    }
}
