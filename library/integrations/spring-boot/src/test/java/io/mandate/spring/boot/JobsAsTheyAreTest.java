package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Term;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What the guard for jobs as they are covers. {@code verify/jobs} has the databases and the generated programs. */
@Tag("integration")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class JobsAsTheyAreTest {
    private static final String GUARDED = "mandate.jobs.guarded=true";

    @AutoClose
    private final Instances instances = new Instances();

    private static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"
                + ";INIT=CREATE TABLE IF NOT EXISTS invoice (name VARCHAR)";
    }

    @EnableAsync
    static class Database {
        @Bean
        @Primary
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(newDatabase());
            pool.setMinimumIdle(0);
            return pool;
        }

        @Bean
        JdbcTransactionManager transactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        JdbcTemplate jdbc(DataSource dataSource) {
            return new JdbcTemplate(dataSource);
        }
    }

    /** Runs once, what the test gives it. */
    static class Job {
        final CompletableFuture<Consumer<Term>> body = new CompletableFuture<>();
        final CompletableFuture<Boolean> done = new CompletableFuture<>();

        void runBody(Term term) {
            try {
                body.join().accept(term);
            } finally {
                done.complete(true);
            }
        }
    }

    static class Plain extends Job {
        @LeaderScheduled(fixedDelay = "1d", initialDelay = "0s", guarded = false)
        void run(Term term) {
            runBody(term);
        }
    }

    static class Annotated extends Job {
        @LeaderScheduled(fixedDelay = "1d", initialDelay = "0s")
        void run(Term term) {
            runBody(term);
        }
    }

    /** Writes "before", lets a later term read, and tries to write "after" through an executor. */
    private static void writeAroundSuccessor(ApplicationContext app, Term term, Executor executor) {
        JdbcTemplate jdbc = app.getBean(JdbcTemplate.class);
        CompletableFuture.runAsync(() -> jdbc.update("INSERT INTO invoice VALUES ('before')"), executor)
                .join();
        replace(term, jdbc);
        CompletableFuture.runAsync(() -> jdbc.update("INSERT INTO invoice VALUES ('after')"), executor)
                .exceptionally(refused -> null)
                .join();
    }

    static void replace(Term term, JdbcTemplate jdbc) {
        Term later = StoppedTerm.of(term.election(), "successor", term.token() + 1);
        Callable<?> read = () -> SessionGuard.on().call(later, () -> jdbc.queryForList("SELECT * FROM invoice"));
        FutureTask<?> successor = new FutureTask<>(read);
        new Thread(successor).start();
        assertThat(successor).succeedsWithin(Duration.ofMinutes(1));
    }

    private static List<String> invoices(ApplicationContext app) {
        return app.getBean(JdbcTemplate.class).queryForList("SELECT name FROM invoice", String.class);
    }

    @ParameterizedTest
    @CsvSource({"false, true, before after", "true, true, before", "true, false, before"})
    void onlyTheAttributeTurnsTheGuardOff(boolean isGuarded, boolean property, String written) {
        ApplicationContext app = instances.start(
                "mandate.jobs.guarded=" + property, Database.class, isGuarded ? Annotated.class : Plain.class);
        Job job = app.getBean(Job.class);

        job.body.complete(term -> writeAroundSuccessor(app, term, Runnable::run));
        job.done.join();

        assertThat(invoices(app)).containsExactly(written.split(" ", -1));
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class LockOutside {}

    @EnableTransactionManagement(order = 0)
    static class TransactionOutside {}

    static class Locked {
        @SchedulerLock(name = "bill")
        public void run(Consumer<Term> body) {
            body.accept(MandateLockProvider.currentTerm());
        }

        @SchedulerLock(name = "bill")
        @Transactional
        public void inTransaction(Runnable body) {
            body.run();
        }

        @Async("taskExecutor")
        public void later(Runnable task) {
            task.run();
        }
    }

    static class Executors {
        private static final Executor NEW_THREAD = task -> new Thread(task).start();

        @Bean
        ThreadPoolTaskExecutor taskExecutor() {
            return new ThreadPoolTaskExecutor();
        }

        @Bean
        SimpleAsyncTaskExecutor simple() {
            return new SimpleAsyncTaskExecutor();
        }

        @Bean
        ThreadPoolTaskScheduler scheduler() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        ConcurrentTaskExecutor concurrent() {
            return new ConcurrentTaskExecutor(NEW_THREAD);
        }

        @Bean
        TaskExecutorAdapter adapter() {
            return new TaskExecutorAdapter(NEW_THREAD);
        }

        @Bean
        Executor sameThread() {
            return Runnable::run;
        }

        @Bean
        Executor async(Locked locked) {
            return locked::later;
        }
    }

    private ApplicationContext withShedLock(String properties, Class<?>... more) {
        Class<?>[] beans = Stream.concat(
                        Stream.of(more), Stream.of(Database.class, LockOutside.class, Locked.class, Executors.class))
                .toArray(Class<?>[]::new);
        return instances.start(properties, beans);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sameThread", "taskExecutor", "simple", "scheduler", "concurrent", "adapter", "async"})
    void aSchedulerLockAndItsTasksAreGuarded(String bean) {
        ApplicationContext app = withShedLock(GUARDED);
        Executor executor = app.getBean(bean, Executor.class);

        app.getBean(Locked.class).run(term -> writeAroundSuccessor(app, term, executor));
        CompletableFuture.runAsync(
                        () -> app.getBean(JdbcTemplate.class).update("INSERT INTO invoice VALUES ('request')"),
                        executor)
                .join();

        assertThat(invoices(app)).containsExactly("before", "request");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mandate.jobs.guarded=false", GUARDED + " mandate.jobs.unguarded-data-sources=pool"})
    void aSchedulerLockIsUnguardedUnlessThePropertiesCoverIt(String properties) {
        ApplicationContext app = withShedLock(properties);

        app.getBean(Locked.class).run(term -> writeAroundSuccessor(app, term, Runnable::run));

        assertThat(invoices(app)).containsExactly("before", "after");
    }

    @Test
    void aTaskOfUnguardedWorkIsUnguarded() {
        ApplicationContext app = withShedLock(GUARDED);
        Executor pool = app.getBean("taskExecutor", Executor.class);

        app.getBean(Locked.class)
                .run(term -> writeAroundSuccessor(app, term, task -> Unguarded.run(() -> pool.execute(task))));

        assertThat(invoices(app)).containsExactly("before", "after");
    }

    @Test
    void aTransactionThatIsOrderedBeforeTheLockIsGuardedToo() {
        ApplicationContext app = withShedLock(GUARDED, TransactionOutside.class);
        JdbcTemplate jdbc = app.getBean(JdbcTemplate.class);

        assertThatThrownBy(() -> app.getBean(Locked.class).inTransaction(() -> {
                    jdbc.update("INSERT INTO invoice VALUES ('stale')");
                    replace(MandateLockProvider.currentTerm(), jdbc);
                }))
                .hasRootCauseInstanceOf(SQLException.class);

        assertThat(invoices(app)).isEmpty();
    }

    static class OtherProvider {
        @Bean
        LockProvider provider() {
            return configuration -> Optional.of(() -> {});
        }
    }

    @Test
    void aLockOfAnotherProviderRunsAndIsLogged(CapturedOutput log) {
        ApplicationContext app = withShedLock(GUARDED, OtherProvider.class);

        app.getBean(Locked.class)
                .inTransaction(() -> app.getBean(JdbcTemplate.class).update("INSERT INTO invoice VALUES ('one')"));

        assertThat(invoices(app)).containsExactly("one");
        assertThat(log).contains("scheduler-lock-not-guarded method=" + Locked.class.getName() + ".inTransaction");
    }

    static class ShedLocksProvider {
        @Bean
        LockProvider provider(DataSource dataSource) {
            return new JdbcTemplateLockProvider(dataSource);
        }
    }

    @Test
    void aProviderOfShedLockIsLoggedAtTheStart(CapturedOutput log) {
        withShedLock(GUARDED, ShedLocksProvider.class);

        assertThat(log).contains("scheduler-lock-not-guarded provider=" + JdbcTemplateLockProvider.class.getName());
    }

    @Test
    void aRunThatFailsAfterItsLockHasEndedIsLogged(CapturedOutput log) {
        Locked locked = withShedLock(GUARDED).getBean(Locked.class);
        RuntimeException lost = new IllegalStateException("the connection is lost");

        assertThatThrownBy(() -> locked.run(term -> {
                    Instances.supersede(term);
                    throw lost;
                }))
                .isSameAs(lost);

        assertThat(log).contains("scheduler-lock-run-failed-late election=shedlock/bill");
    }

    /** The usual way to send read-only transactions to a replica. */
    static class Replicas {
        @Bean
        DataSource lazy(HikariDataSource pool) {
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return TransactionSynchronizationManager.isCurrentTransactionReadOnly();
                }
            };
            routing.setTargetDataSources(Map.of(false, pool, true, new DriverManagerDataSource(newDatabase())));
            routing.afterPropertiesSet();
            return new LazyConnectionDataSourceProxy(routing);
        }

        @Bean
        DataSource aware(HikariDataSource pool) {
            return new DelegatingDataSource(new TransactionAwareDataSourceProxy(pool));
        }
    }

    @Test
    void aLazyProxyStillChoosesItsServerAtTheFirstStatement() {
        ApplicationContext app = withShedLock(GUARDED, Replicas.class);
        DataSource lazy = app.getBean("lazy", DataSource.class);
        JdbcTemplate jdbc = new JdbcTemplate(lazy);
        TransactionTemplate reading = new TransactionTemplate(new JdbcTransactionManager(lazy));
        reading.setReadOnly(true);

        app.getBean(Locked.class).run(term -> {
            jdbc.update("INSERT INTO invoice VALUES ('primary')");
            reading.executeWithoutResult(status ->
                    assertThat(jdbc.queryForList("SELECT * FROM invoice")).isEmpty());
            replace(term, app.getBean(JdbcTemplate.class));
            assertThatThrownBy(() -> jdbc.update("INSERT INTO invoice VALUES ('stale')"))
                    .isInstanceOf(DataAccessException.class);
        });

        assertThat(invoices(app)).containsExactly("primary");
    }

    @Test
    void aBorrowingWithinATransactionLeavesItOpen() {
        ApplicationContext app = withShedLock(GUARDED, Replicas.class);
        JdbcTemplate aware = new JdbcTemplate(app.getBean("aware", DataSource.class));
        TransactionTemplate transaction = new TransactionTemplate(app.getBean(JdbcTransactionManager.class));

        app.getBean(Locked.class).run(term -> {
            transaction.executeWithoutResult(status -> {
                aware.update("INSERT INTO invoice VALUES ('one')");
                aware.update("INSERT INTO invoice VALUES ('two')");
            });
            transaction.executeWithoutResult(status -> {
                aware.update("INSERT INTO invoice VALUES ('undone')");
                status.setRollbackOnly();
            });
        });

        assertThat(invoices(app)).containsExactly("one", "two");
    }

    /** As Spring Cloud's refresh scope, whose proxy no post-processor sees. */
    static class Refreshed {
        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        DriverManagerDataSource refreshed(HikariDataSource pool) {
            return new DriverManagerDataSource(pool.getJdbcUrl());
        }

        @Bean
        static BeanFactoryPostProcessor scope() {
            return beans -> {
                beans.registerScope("refresh", new SimpleThreadScope());
                ((AbstractBeanDefinition) beans.getBeanDefinition("refreshed")).setSynthetic(true);
            };
        }
    }

    @Test
    void aDataSourceInAScopeIsGuarded() {
        ApplicationContext app = withShedLock(GUARDED, Refreshed.class);
        JdbcTemplate jdbc = new JdbcTemplate(app.getBean("refreshed", DataSource.class));

        app.getBean(Locked.class).run(term -> {
            replace(term, jdbc);
            assertThatThrownBy(() -> jdbc.update("INSERT INTO invoice VALUES ('stale')"))
                    .isInstanceOf(DataAccessException.class);
        });

        assertThat(invoices(app)).isEmpty();
    }

    static class Warehouse {
        /** H2 under another name. */
        @Bean
        DataSource warehouse() {
            return new DelegatingDataSource(new DriverManagerDataSource(newDatabase())) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection real = super.getConnection();
                    DatabaseMetaData other = answering(real.getMetaData(), "getDatabaseProductName", "Oracle");
                    return answering(real, "getMetaData", other);
                }
            };
        }

        @SuppressWarnings("unchecked")
        private static <T> T answering(T target, String method, Object answer) {
            ProxyFactory proxy = new ProxyFactory(target);
            proxy.addAdvice(
                    (MethodInterceptor) call -> call.getMethod().getName().equals(method) ? answer : call.proceed());
            return (T) proxy.getProxy();
        }
    }

    static class Daily {
        @LeaderScheduled(cron = "@daily")
        void run() {}
    }

    static class OptedOut {
        @LeaderScheduled(cron = "@daily", guarded = false)
        void run() {}
    }

    static class SharedObject {
        private final DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID());

        @Bean
        DataSource dataSource() {
            return database;
        }

        @Bean
        JdbcTransactionManager transactions() {
            return new JdbcTransactionManager(database);
        }
    }

    static class Once {
        @GuardedJob(name = "bill", cron = "@daily")
        void run(Instant slot) {}
    }

    @Test
    void aDataSourceThatCannotBeGuardedStopsTheStartAndEachRemedyWorks() {
        assertThatThrownBy(() -> instances.start(GUARDED, Database.class, Warehouse.class, Daily.class))
                .hasMessageContainingAll("'warehouse'", "Oracle", "@GuardedJob", "unguarded-data-sources");
        assertThatThrownBy(() -> withShedLock(GUARDED, Warehouse.class)).hasMessageContaining("'warehouse'");

        instances.start(GUARDED, Database.class, Warehouse.class, Once.class);
        instances.start(GUARDED, Database.class, Warehouse.class, OptedOut.class);
        instances.start(
                GUARDED + " mandate.jobs.unguarded-data-sources=warehouse",
                Database.class,
                Warehouse.class,
                Daily.class);
    }

    @Test
    void aGuardThatCannotWorkStopsTheStartUnlessThereIsNoDatabase() {
        assertThat(instances.start("", Daily.class).isActive()).isTrue();
        assertThatThrownBy(() -> instances.start("mandate.guard.create-tables=false", Database.class, Daily.class))
                .hasMessageContainingAll("mandate_fence", "Create the guard's tables");
        assertThatThrownBy(() -> instances.start("", SharedObject.class, Daily.class))
                .hasMessageContaining("Inject the DataSource bean");
        assertThatThrownBy(() -> instances.start(
                        GUARDED + " mandate.jobs.unguarded-data-sources=pol", Database.class, Daily.class))
                .hasMessageContainingAll("[pol]", "[pool]");
    }
}
