package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.job.Pieces;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.jdbc.JdbcStore;
import java.io.IOException;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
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
        @GuardedJob(name = "bill", fixedDelay = "1d", initialDelay = "0s")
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

        @GuardedJob(name = "bill", fixedDelay = "1d", initialDelay = "0s")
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
            return new JdbcTemplateLockProvider(jdbc);
        }
    }

    static class Locked {
        @GuardedJob(name = "bill", cron = "@daily")
        @SchedulerLock(name = "bill")
        public void bill(Instant slot) {}
    }

    static class Nameless {
        @GuardedJob(cron = "@daily")
        void bill(Instant slot) {}
    }

    static class Blind {
        @GuardedJob(name = "bill", cron = "@daily")
        void bill(Pieces pieces) {}
    }

    static class Latest {
        @GuardedJob(name = "bill", cron = "@daily", missedRuns = MissedRuns.LATEST)
        void bill() {}
    }

    @Test
    void aJobThatWouldLoseOrDoubleWorkStopsTheStart() {
        assertRefused("would skip slots", Database.class, ShedLock.class, Locked.class);
        assertRefused("add name = \"guardedJobTest.Nameless.bill\"", Database.class, Nameless.class);
        assertRefused("Instant parameter", Database.class, Blind.class);
        assertThat(instances.start("", Database.class, Latest.class).isActive()).isTrue();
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
        @GuardedJob(name = "bill", cron = "@daily")
        void bill(Instant slot) {}
    }

    static class Deferred {
        @GuardedJob(name = "bill", cron = "@daily")
        CompletableFuture<String> bill(Instant slot) {
            return new CompletableFuture<>();
        }
    }

    static class Apart {
        @GuardedJob(name = "bill", cron = "@daily")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void bill(Instant slot) {}
    }

    @Transactional
    static class PiecesInTransaction {
        @GuardedJob(name = "bill", cron = "@daily")
        void bill(Instant slot, Pieces pieces) {}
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
