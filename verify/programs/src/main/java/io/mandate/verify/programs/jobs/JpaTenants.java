package io.mandate.verify.programs.jobs;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.verify.programs.Applications;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** Tenants share tables with a column for the tenant, and Hibernate's resolver reads a thread-local. */
@EnableAutoConfiguration
class JpaTenants {
    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();

    private final JdbcTemplate jdbc;
    private final EntityManager entities;

    @Entity(name = "Booking")
    static class Booking {
        @Id
        String job = "";

        @TenantId
        @Column(name = "item")
        @Nullable
        String tenant;
    }

    /** Hibernate needs a tenant at the start too, so the resolver has a default. */
    static final class Resolver implements CurrentTenantIdentifierResolver<String>, HibernatePropertiesCustomizer {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return Objects.requireNonNullElse(TENANT.get(), "none");
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }

        @Override
        public void customize(Map<String, Object> properties) {
            properties.put("hibernate.tenant_identifier_resolver", this);
        }
    }

    JpaTenants(JdbcTemplate jdbc, EntityManagerFactory factory) {
        this.jdbc = jdbc;
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        Applications.shop(args[0], JpaTenants.class, Resolver.class).run();
        shop.report("restored", "cleared", "column");
        Shop.end();
    }

    private void bill(String job, Pieces pieces, Runnable service) {
        TENANT.set("acme");
        try {
            pieces.once("acme", () -> {
                service.run();
                Booking booking = new Booking();
                booking.job = job;
                entities.persist(booking);
            });
        } finally {
            TENANT.remove();
        }
    }

    @GuardedJob(name = "restored", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void restored(Pieces pieces) {
        bill("restored", pieces, () -> {
            TENANT.set("globex");
            jdbc.execute("SELECT now()");
            TENANT.set("acme");
        });
    }

    @GuardedJob(name = "cleared", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void cleared(Pieces pieces) {
        bill("cleared", pieces, TENANT::remove);
    }

    /** One transaction serves all tenants, by SQL that fills the tenant's column itself. */
    @GuardedJob(name = "column", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void column() {
        for (String tenant : List.of("acme", "globex")) {
            TENANT.set(tenant);
            try {
                jdbc.update(Shop.BOOK, "column", TENANT.get());
            } finally {
                TENANT.remove();
            }
        }
    }
}
