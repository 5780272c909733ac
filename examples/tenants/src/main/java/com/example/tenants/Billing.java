package com.example.tenants;

import io.mandate.election.Run;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Bills each tenant once a day, at its own hour. All instances share the work. */
@Component
class Billing {
    private static final Logger LOG = LoggerFactory.getLogger(Billing.class);

    private final JdbcTemplate database;
    private final OtherServices services;
    private final Duration hour;

    Billing(JdbcTemplate database, OtherServices services, @Value("${billing.hour}") Duration hour) {
        this.database = database;
        this.services = services;
        this.hour = hour;
    }

    /**
     * The slot alone decides who is due. If the job selected tenants without an invoice, a repeated run would miss the
     * charge and the mail of a tenant whose invoice has committed.
     */
    @GuardedJob(name = "bill", fixedRate = "${billing.hour}", partitions = 16)
    void bill(JobPartition partition, Pieces pieces, Run run) {
        if (run.requested()) {
            // "Run now" adds a slot, but no hour. To finish an hour that has failed, retry its slot.
            return;
        }
        Instant slot = run.slot();
        long hours = slot.toEpochMilli() / hour.toMillis();
        for (String tenant :
                database.queryForList("SELECT name FROM tenant WHERE hour = ?", String.class, hours % 24)) {
            if (partition.owns(tenant)) {
                try {
                    bill(tenant, hours / 24, pieces);
                } catch (RuntimeException failure) {
                    // Catching hides nothing: a failed piece fails the run at its end, and a lost mail is counted.
                    LOG.warn("Tenant {} has failed in slot {}, and the others go on", tenant, slot, failure);
                }
            }
        }
    }

    private void bill(String tenant, long day, Pieces pieces) {
        pieces.once("invoice/" + tenant, () -> database.update("INSERT INTO " + tenant + ".invoice VALUES (?)", day));
        pieces.atLeastOnce("charge/" + tenant, key -> services.charge(key, tenant, day));
        pieces.atMostOnce("mail/" + tenant, () -> services.mail(tenant, day));
    }
}
