package com.example.recipes;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Bills each tenant in its own database. */
@Component
class TenantBilling {
    /** The key by which the application's routing data source chooses a database. */
    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private static final Logger LOG = LoggerFactory.getLogger(TenantBilling.class);

    private final JdbcTemplate jdbc;
    private final List<String> tenants;

    TenantBilling(JdbcTemplate jdbc, @Value("${tenants}") String[] tenants) {
        this.jdbc = jdbc;
        this.tenants = List.of(tenants);
    }

    @GuardedJob(name = "bill-tenants", cron = "@monthly")
    void billTenants(Instant slot, Pieces pieces) {
        for (String tenant : tenants) {
            TENANT.set(tenant);
            try {
                pieces.once(tenant, () -> bill(slot));
            } catch (RuntimeException failure) {
                LOG.warn("tenant {} is not billed yet", tenant, failure);
            } finally {
                TENANT.remove();
            }
        }
    }

    private void bill(Instant slot) {
        jdbc.update("INSERT INTO invoice (slot) VALUES (?)", slot.toString());
    }
}
