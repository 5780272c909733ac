package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Run;
import io.mandate.election.job.Pieces;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.jdbc.JdbcStore;
import java.io.IOException;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.CustomScopeConfigurer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** The annotation with its schedule and its set-ups. {@code verify/jobs} has the pauses and the crashes. */
@Tag("integration")
class GuardedJobTest {
    @AutoClose
    private final Instances instances = new Instances();

    @EnableTransactionManagement
    static class Database {
        @Bean
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
            return pool;
        }

        @Bean
        JdbcTransactionManager transactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        JdbcTemplate jdbc(DataSource dataSource) {
            JdbcTemplate jdbc = new JdbcTemplate(dataSource);
            jdbc.execute("CREATE TABLE invoice (name VARCHAR)");
            return jdbc;
        }
    }

    private static void awaitInvoices(ApplicationContext instance, String... names) {
        JdbcTemplate jdbc = instance.getBean(JdbcTemplate.class);
        eventually(
                "the invoices",
                () -> jdbc.queryForList("SELECT name FROM invoice", String.class),
                List.of(names)::equals);
    }

    record Unlucky(JdbcTemplate jdbc, AtomicInteger calls) {
        @GuardedJob(fixedDelay = "1d", initialDelay = "0s")
        void bill(Run run) throws IOException {
            jdbc.update("INSERT INTO invoice VALUES (?)", "attempt " + calls.incrementAndGet());
            if (calls.get() == 1) {
                throw new IOException("no paper");
            } else if (calls.get() == 2) {
                Instances.supersede(run.term());
            }
        }
    }

    @Test
    void aRunThatFailsOrIsCutOffIsRolledBackAndRepeated() {
        awaitInvoices(instances.start("", Database.class, AtomicInteger.class, Unlucky.class), "attempt 3");
    }

    static class Isolated {
        private final JdbcTemplate jdbc;

        Isolated(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @GuardedJob(fixedDelay = "1d", initialDelay = "0s")
        @Transactional(isolation = Isolation.SERIALIZABLE)
        void bill() {
            jdbc.update("INSERT INTO invoice VALUES (?)", "level " + jdbc.execute(Connection::getTransactionIsolation));
        }
    }

    static class Front {
        @Bean
        @Primary
        DataSource dataSource(HikariDataSource pool, Environment properties) {
            JdbcDataSource ofFinalClass = new JdbcDataSource();
            ofFinalClass.setURL(pool.getJdbcUrl());
            return switch (properties.getRequiredProperty("front")) {
                case "lazy" -> new LazyConnectionDataSourceProxy(pool);
                case "aware" -> new TransactionAwareDataSourceProxy(new DriverManagerDataSource(pool.getJdbcUrl()));
                case "embedded" ->
                    new EmbeddedDatabaseBuilder()
                            .setType(EmbeddedDatabaseType.H2)
                            .generateUniqueName(true)
                            .build();
                default -> ofFinalClass;
            };
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lazy", "aware", "embedded", "final"})
    void aJobHasItsDeclaredIsolationOnEachKindOfDataSource(String front) {
        awaitInvoices(
                instances.start("front=" + front, Database.class, Front.class, Isolated.class),
                "level " + Connection.TRANSACTION_SERIALIZABLE);
    }

    @Test
    void aFinalClassOfKotlinCommitsInPieces() {
        awaitInvoices(instances.start("", Database.class, KotlinBilling.class), "anna", "ben");
    }

    @Test
    void anApplicationWithoutSuchAJobKeepsItsDataSource() {
        assertThat(instances.start("", Database.class).getBean(DataSource.class))
                .isExactlyInstanceOf(HikariDataSource.class);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aStoreStillLogsInBesideThePool(CapturedOutput log) {
        Instances.runner().withUserConfiguration(Database.class, Isolated.class).run(context -> {
            try (LeaseStore own = JdbcStore.on(context.getBean(DataSource.class))) {
                assertThat(own.read("key").toCompletableFuture().join()).isEmpty();
            }
            awaitInvoices(context, "level " + Connection.TRANSACTION_SERIALIZABLE);
        });

        assertThat(log.getAll()).contains("HikariPool").doesNotContain("store-shares-pool");
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class ShedLock {
        @Bean
        LockProvider provider(JdbcTemplate jdbc) {
            jdbc.execute("CREATE TABLE shedlock (name VARCHAR PRIMARY KEY, lock_until TIMESTAMP, locked_at TIMESTAMP,"
                    + " locked_by VARCHAR)");
            LockProvider table = new JdbcTemplateLockProvider(jdbc);
            // The time of the lock passes after each attempt that has found it held.
            return wanted -> {
                Optional<SimpleLock> lock = table.lock(wanted);
                if (lock.isEmpty()) {
                    jdbc.update("UPDATE shedlock SET lock_until = TIMESTAMP '2000-01-01 00:00:00'");
                }
                return lock;
            };
        }
    }

    static class Locked {
        private final JdbcTemplate jdbc;

        Locked(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @GuardedJob(name = "bill", cron = "@daily")
        @SchedulerLock(name = "bill", lockAtLeastFor = "5m")
        public void bill(Run run) {
            LockAssert.assertLocked();
            jdbc.update("INSERT INTO invoice VALUES (?)", "slot " + run.slot().getEpochSecond());
            if (run.slot().getEpochSecond() == 1 && run.attempt() == 1) {
                throw new IllegalStateException("no paper");
            }
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aSchedulerLockSurroundsTheTransactionAndSkipsNoSlotInSilence(CapturedOutput output) throws Exception {
        ApplicationContext instance = instances.start(
                "mandate.jobs.enabled=false", CapturedJobs.class, Database.class, ShedLock.class, Locked.class);
        CapturedJobs jobs = instance.getBean(CapturedJobs.class);

        assertThatThrownBy(() -> jobs.run("bill", 1, 1)).hasMessage("no paper");
        jobs.run("bill", 1, 2);
        jobs.run("bill", 2, 1);
        // This slot was not due when the job took the lock, so an older instance may be the holder.
        jobs.run("bill", Integer.MAX_VALUE, 1);

        awaitInvoices(instance, "slot 1", "slot 2");
        assertThat(output.getAll()).containsOnlyOnce("scheduler-lock-skips-slot job=bill slot=2038-01-19T03:14:07Z");
    }

    /** Each run has a thread of its own, and so another pool, as after a refresh. */
    static class ScopedDatabase {
        private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

        @Bean
        static CustomScopeConfigurer scopes() {
            CustomScopeConfigurer scopes = new CustomScopeConfigurer();
            scopes.addScope("thread", new SimpleThreadScope());
            return scopes;
        }

        @Bean
        @Primary
        @Scope(scopeName = "thread", proxyMode = ScopedProxyMode.TARGET_CLASS)
        DriverManagerDataSource scoped() {
            return new DriverManagerDataSource(url);
        }
    }

    @Test
    void aJobRunsOnAPoolThatItsScopeReplaces() {
        awaitInvoices(
                instances.start("", Database.class, ScopedDatabase.class, AtomicInteger.class, Unlucky.class),
                "attempt 3");
    }

    static class Plain {
        @GuardedJob(cron = "@daily")
        void bill() {}
    }

    static class Deferred {
        @GuardedJob(cron = "@daily")
        CompletableFuture<String> bill() {
            return new CompletableFuture<>();
        }
    }

    static class Apart {
        @GuardedJob(cron = "@daily")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void bill() {}
    }

    @Transactional
    static class PiecesInTransaction {
        @GuardedJob(cron = "@daily")
        void bill(Pieces pieces) {}
    }

    static class HiddenDataSource {
        @Bean
        JdbcTransactionManager hidden() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }

    private void assertRefused(String remedy, Class<?>... beans) {
        assertThatThrownBy(() -> instances.start("", beans))
                .isInstanceOf(MandateConfigurationException.class)
                .hasMessageContaining(remedy);
    }

    @Test
    void aSetUpThatCannotKeepThePromiseStopsTheStart() {
        assertRefused("needs one transaction manager", Plain.class);
        assertRefused("[transactions, hidden]", Database.class, HiddenDataSource.class, Plain.class);
        assertRefused("make the data source a bean", HiddenDataSource.class, Plain.class);
        assertRefused("returns nothing", Database.class, Deferred.class);
        assertRefused("use REQUIRED", Database.class, Apart.class);
        assertRefused("remove @Transactional", Database.class, PiecesInTransaction.class);
    }
}
