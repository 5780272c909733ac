package io.mandate.verify.programs.jobs;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.verify.programs.Applications;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Spring's routing data source chooses a tenant's schema by a thread-local, which services change within a piece. */
@EnableAutoConfiguration
class RoutedTenants {
    private static final ThreadLocal<@Nullable String> ROUTE = new ThreadLocal<>();

    private final JdbcTemplate jdbc;

    RoutedTenants(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        String schema = shop.outside.queryForObject("SELECT current_user || '_acme'", String.class);
        shop.outside.execute("CREATE SCHEMA " + schema);
        Shop acme = new Shop(args[0] + "&currentSchema=" + schema);
        GuardedRuns.guardOf("tables", JdbcGuard.on(acme.pool(1))).createTables();
        HikariDataSource reports = acme.pool(2);
        reports.setConnectionInitSql("SET work_mem = '64MB'");

        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected @Nullable Object determineCurrentLookupKey() {
                return ROUTE.get();
            }
        };
        DataSource central = shop.pool(10);
        routing.setDefaultTargetDataSource(central);
        routing.setTargetDataSources(Map.of("central", central, "acme", acme.pool(10), "acme-reports", reports));
        Applications.shop(args[0], RoutedTenants.class)
                .properties("mandate.store.url=" + args[0])
                .initializers((GenericApplicationContext context) ->
                        context.registerBean("dataSource", DataSource.class, () -> routing))
                .run();

        for (String job : List.of("restored", "cleared", "reset", "other-pool")) {
            System.out.println(job + " " + shop.fate(job, 0) + " and has booked " + acme.booked(job)
                    + " for the tenant, and " + shop.booked(job) + " elsewhere");
        }
        Shop.end();
    }

    /** Books for the tenant, after a service has run within the piece. */
    private void bill(String job, Pieces pieces, Runnable service) {
        ROUTE.set("acme");
        try {
            pieces.once("acme", () -> {
                service.run();
                jdbc.update(Shop.BOOK, job, "an invoice");
            });
        } finally {
            ROUTE.remove();
        }
    }

    @GuardedJob(name = "restored", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void restored(Pieces pieces) {
        bill("restored", pieces, () -> {
            ROUTE.set("central");
            jdbc.execute("SELECT now()");
            ROUTE.set("acme");
        });
    }

    @GuardedJob(name = "cleared", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void cleared(Pieces pieces) {
        bill("cleared", pieces, ROUTE::remove);
    }

    /** The service clears the route by setting the key of the default target. */
    @GuardedJob(name = "reset", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void reset(Pieces pieces) {
        bill("reset", pieces, () -> ROUTE.set("central"));
    }

    /** The service prefers another pool of the same tenant. */
    @GuardedJob(name = "other-pool", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void otherPool(Pieces pieces) {
        bill("other-pool", pieces, () -> ROUTE.set("acme-reports"));
    }
}
