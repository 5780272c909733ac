package com.example.billing;

import io.mandate.election.Run;
import io.mandate.outbox.Outbox;
import io.mandate.spring.boot.GuardedJob;
import java.time.ZoneOffset;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Bills once for each night, whichever instance leads and whatever happens to it. */
@Component
class NightlyBilling {
    private final JdbcClient database;
    private final Outbox outbox;

    NightlyBilling(JdbcClient database, Outbox outbox) {
        this.database = database;
        this.outbox = outbox;
    }

    /** The parameter is optional. Here it lets the table show which instance has run each slot. */
    @GuardedJob(name = "nightly", cron = "${billing.cron}", zone = "UTC")
    void bill(Run run) {
        if (run.requested()) {
            // "Run now" adds a slot, but no night. To finish a night that has failed, retry its slot.
            return;
        }
        database.sql("INSERT INTO billing_run (slot, instance, token) VALUES (?, ?, ?)")
                .params(
                        run.slot().atOffset(ZoneOffset.UTC),
                        run.term().candidate(),
                        run.term().token())
                .update();
        outbox.send(new Payments.Charge(run.slot()));
    }
}
