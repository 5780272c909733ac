package com.example.billing;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import java.time.ZoneOffset;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Bills once for each night, whichever instance leads and whatever happens to it. */
@Component
class NightlyBilling {
    private final JdbcClient database;
    private final TransactionalGuard guard;

    NightlyBilling(JdbcClient database, TransactionalGuards guards) {
        this.database = database;
        this.guard = guards.of("billing");
    }

    /** The schedule repeats a run that was missed, cut off or has failed; the guard makes the repetition harmless. */
    @LeaderScheduled(
            name = "nightly",
            cron = "${billing.cron}",
            zone = "UTC",
            missedRuns = MissedRuns.CATCH_UP,
            failedRuns = FailedRuns.RETRY)
    @Transactional
    void bill(Run run) {
        guard.runOnce(
                run.term(),
                run.operationId(),
                () -> database.sql("INSERT INTO billing_run (slot, instance, token) VALUES (?, ?, ?)")
                        .params(
                                run.slot().atOffset(ZoneOffset.UTC),
                                run.term().candidate(),
                                run.term().token())
                        .update());
    }
}
