package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import io.mandate.spring.boot.test.AutoConfigureJobChecks;
import io.mandate.spring.boot.test.JobChecks;
import io.mandate.testkit.job.JobCheck;
import jakarta.persistence.EntityManagerFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with JDBC, JPA and a second data source, whose jobs do what a test says. */
final class Shop implements AutoCloseable {
    @EnableAutoConfiguration
    @EnableAsync
    @AutoConfigureJobChecks
    @Import({Jobs.class, Services.class})
    static class Application {
        @Bean
        @Primary
        HikariDataSource pool(@Value("${url}") String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(2);
            return pool;
        }

        @Bean
        DataSource second(@Value("${url}") String url) {
            return new DriverManagerDataSource(url);
        }

        @Bean
        DataSource routing(HikariDataSource pool, @Value("${tenant-url}") String ofTenant) {
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return TENANT.get();
                }
            };
            routing.setDefaultTargetDataSource(pool);
            routing.setTargetDataSources(Map.of("other", new DriverManagerDataSource(ofTenant)));
            return routing;
        }

        @Bean
        JdbcTransactionManager tenants(@Qualifier("routing") DataSource routing) {
            return new JdbcTransactionManager(routing);
        }

        @Bean({"transactionManager", "jpa"})
        @Primary
        JpaTransactionManager jpa(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        JdbcTransactionManager jdbc(HikariDataSource pool) {
            return new JdbcTransactionManager(pool);
        }
    }

    static class Jobs {
        private static final Pieces AT_ONCE = (name, work) -> work.run();

        volatile Consumer<Pieces> body = pieces -> {};

        @Autowired
        Services services;

        /** Only the last partition has work, so the check must run them all. */
        @GuardedJob(name = "partitioned", cron = "@yearly", partitions = 2)
        void partitioned(Instant slot, JobPartition partition, Pieces pieces) {
            if (partition.index() == 1) {
                body.accept(pieces);
            }
        }

        @GuardedJob(name = "jpa", cron = "@daily")
        void jpa(Instant slot) {
            body.accept(AT_ONCE);
        }

        @GuardedJob(name = "one-attempt", cron = "@daily", attemptsMax = 1)
        void oneAttempt(Instant slot) {
            body.accept(AT_ONCE);
        }

        @GuardedJob(name = "jpa-pieces", cron = "@daily")
        void jpaPieces(Instant slot, Pieces pieces) {
            body.accept(pieces);
        }

        @GuardedJob(name = "jdbc", cron = "@daily", transactionManager = "jdbc")
        void jdbc(Instant slot) {
            body.accept(AT_ONCE);
        }

        @GuardedJob(name = "jdbc-pieces", cron = "@daily", transactionManager = "jdbc")
        void jdbcPieces(Instant slot, Pieces pieces) {
            body.accept(pieces);
        }

        @GuardedJob(name = "tenants", cron = "@daily", transactionManager = "tenants")
        void tenants(Instant slot) {
            body.accept(AT_ONCE);
        }

        @GuardedJob(name = "tenants-pieces", cron = "@daily", transactionManager = "tenants")
        void tenantsPieces(Instant slot, Pieces pieces) {
            body.accept(pieces);
        }

        @LeaderScheduled(name = "unguarded", cron = "@daily", guarded = false)
        void unguarded() {
            body.accept(AT_ONCE);
        }

        @LeaderScheduled(name = "catching-up", cron = "@daily", missedRuns = MissedRuns.CATCH_UP, guarded = false)
        void catchingUp() {
            body.accept(AT_ONCE);
        }

        @LeaderScheduled(name = "as-it-is", cron = "@daily")
        void asItIs() {
            body.accept(AT_ONCE);
        }

        @LeaderScheduled(name = "run-once", cron = "@daily", guarded = false)
        void runOnce(Run run) {
            services.once(run, () -> body.accept(AT_ONCE));
        }
    }

    static class Services {
        @Autowired
        TransactionalGuards guards;

        @Transactional
        public void once(Run run, Runnable work) {
            guards.of(run.term().election()).runOnce(run.term(), run.operationId(), work);
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void apart(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW, readOnly = true)
        public void reading(Runnable work) {
            work.run();
        }

        @Async
        public CompletableFuture<Void> saveLater(Shop shop, boolean jpa, int customer) {
            if (jpa) {
                shop.save(customer);
            } else {
                shop.insert(shop.jdbc, customer);
            }
            return CompletableFuture.completedFuture(null);
        }

        @WithLock(name = "ledger", guarded = false)
        public void lockedOnly(Runnable work) {
            work.run();
        }

        /** A method is warned of only once, so a test of silence needs its own. */
        @WithLock(name = "ledger", guarded = false)
        public void lockedFirst(Runnable work) {
            work.run();
        }

        @WithLock(name = "customer", key = "#p0")
        public void locked(int customer, Runnable work) {
            guards.of("customer-" + customer).fence(CurrentTerm.get());
            work.run();
        }
    }

    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();

    final Database database;
    final ConfigurableApplicationContext context;

    /** Goes to the shop's database, or within {@link #asTenant} to another one. */
    final JdbcTemplate routed;

    final JdbcTemplate jdbc;
    final Invoices invoices;
    final Services services;

    /** Its thread is older than any run. */
    final ExecutorService pool = Executors.newSingleThreadExecutor();

    private final AtomicLong ids = new AtomicLong();

    Shop(Database database) {
        this.database = database;
        pool.execute(() -> {});
        context = new SpringApplicationBuilder(Application.class)
                .properties(
                        "url=" + database.create(),
                        "tenant-url=" + database.create(),
                        "spring.application.name=shop",
                        "spring.jpa.hibernate.ddl-auto=update",
                        "mandate.jobs.enabled=false",
                        "mandate.ttl=1m",
                        "logging.level.root=off",
                        "logging.level.io.mandate.election.job=warn",
                        "logging.level.io.mandate.election.internal.jdbc.sessions=warn",
                        "logging.level.io.mandate.spring=warn")
                .run();
        jdbc = context.getBean(JdbcTemplate.class);
        invoices = context.getBean(Invoices.class);
        services = context.getBean(Services.class);
        routed = new JdbcTemplate(context.getBean("routing", DataSource.class));
        asTenant(() -> routed.execute("CREATE TABLE invoice (id BIGINT PRIMARY KEY, customer INT)"));
    }

    void asTenant(Runnable work) {
        TENANT.set("other");
        try {
            work.run();
        } finally {
            TENANT.remove();
        }
    }

    List<Integer> billedByTenant() {
        List<Integer> billed = new ArrayList<>();
        asTenant(() -> billed.addAll(routed.queryForList("SELECT customer FROM invoice", Integer.class)));
        return billed;
    }

    void insert(JdbcTemplate through, int customer) {
        through.update("INSERT INTO invoice (id, customer) VALUES (?, ?)", ids.decrementAndGet(), customer);
    }

    String textThatBills(int customer) {
        return "INSERT INTO invoice (id, customer) VALUES (" + ids.decrementAndGet() + ", " + customer + ")";
    }

    void save(int customer) {
        invoices.save(Invoice.to(customer));
    }

    void inTransaction(String manager, Propagation propagation, Runnable work) {
        TransactionTemplate template =
                new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        template.executeWithoutResult(transaction -> work.run());
    }

    List<Integer> billed() {
        return jdbc.queryForList("SELECT customer FROM invoice ORDER BY customer", Integer.class);
    }

    /** Checks that a job with this body bills each of the customers once. */
    JobCheck.Report verify(String job, Consumer<Pieces> body, Integer... customers) {
        return verify(job, body, () -> assertThat(billed()).containsExactly(customers));
    }

    JobCheck.Report verify(String job, Consumer<Pieces> body, Runnable assertion) {
        context.getBean(Jobs.class).body = body;
        Executable setUp = () -> {
            jdbc.update("DELETE FROM invoice");
            asTenant(() -> routed.update("DELETE FROM invoice"));
        };
        return context.getBean(JobChecks.class).verify(job, setUp, assertion::run);
    }

    /** Runs the body once without a fault. Returns what the run has thrown, or null. */
    @Nullable
    Throwable run(String job, Consumer<Pieces> body) {
        RuntimeException enough = new IllegalStateException();
        Throwable cause = catchThrowable(() -> verify(job, body, () -> {
                    throw enough;
                }))
                .getCause();
        return cause == enough ? null : cause;
    }

    @Override
    public void close() {
        pool.shutdown();
        context.close();
    }
}
