package example.programs;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.testkit.SimulatedStore;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** An application with JDBC, JPA, MyBatis, Spring Batch, further data sources, tenants and executors. */
@EnableAutoConfiguration
@EnableAsync
@Import(Application.Services.class)
class Application {
    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    /** The size of the pool that the tenants with a schema share. */
    static final int SCHEMA_CONNECTIONS = 3;

    /** The threads of an executor: more than the tasks that programs can keep waiting. */
    static final int THREADS = 32;

    interface Notes {
        @Insert("INSERT INTO note VALUES (#{id}, 'mybatis')")
        int add(int id);

        @Select("SELECT count(*) FROM note")
        int count();
    }

    static class Services {
        @Async
        public CompletableFuture<Object> later(Supplier<Object> work) {
            return CompletableFuture.completedFuture(work.get());
        }

        @Async
        public void meanwhile(Runnable work) {
            work.run();
        }
    }

    /** A job that runs what the test has queued, one piece in each run. */
    static class Job {
        final Queue<Runnable> queued = new ConcurrentLinkedQueue<>();

        void runQueued() {
            Runnable next = queued.poll();
            if (next != null) {
                next.run();
            }
        }
    }

    @EnableScheduling
    static class PlainJob extends Job {
        @Scheduled(fixedDelay = 20)
        void run() {
            runQueued();
        }
    }

    static class GuardedJob extends Job {
        @LeaderScheduled(fixedDelay = "100ms")
        void run() {
            runQueued();
        }

        /** A store in the database would borrow from the job's pool. */
        @Bean
        static LeaseStore store() {
            return SimulatedStore.inMemory().connect();
        }
    }

    @Bean
    Wire wire() {
        return new Wire();
    }

    private static HikariDataSource pool(Wire wire, String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(wire.to(url));
        pool.setMinimumIdle(0);
        return pool;
    }

    @Bean
    @Primary
    HikariDataSource dataSource(Wire wire, @Value("${main}") String url) {
        return pool(wire, url);
    }

    /** As JHipster configures its pools. */
    @Bean
    HikariDataSource archive(Wire wire, @Value("${archive}") String url) {
        HikariDataSource pool = pool(wire, url);
        pool.setAutoCommit(false);
        return pool;
    }

    @Bean
    HikariDataSource schemas(Wire wire, @Value("${archive}") String url) {
        HikariDataSource pool = pool(wire, url);
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(SCHEMA_CONNECTIONS);
        return pool;
    }

    @Bean
    HikariDataSource reader(Wire wire, @Value("${reader}") String url) {
        return pool(wire, url);
    }

    @Bean
    Tenants tenants(Wire wire, @Value("${ash}") String ash, @Value("${birch}") String birch) {
        Tenants tenants = new Tenants();
        tenants.setTargetDataSources(Map.of("ash", pool(wire, ash), "birch", pool(wire, birch)));
        return tenants;
    }

    static class Tenants extends AbstractRoutingDataSource implements AutoCloseable {
        @Override
        protected Object determineCurrentLookupKey() {
            return TENANT.get();
        }

        @Override
        public void close() {
            getResolvedDataSources().values().forEach(pool -> ((HikariDataSource) pool).close());
        }
    }

    @Bean
    @Primary
    JpaTransactionManager transactionManager(EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }

    @Bean
    JdbcTransactionManager jdbcTransactions(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean
    SqlSessionFactory mybatis(DataSource dataSource) throws Exception {
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(dataSource);
        SqlSessionFactory built = factory.getObject();
        built.getConfiguration().addMapper(Notes.class);
        return built;
    }

    /** Has one thread. */
    @Bean
    ThreadPoolTaskExecutor queue() {
        return new ThreadPoolTaskExecutor();
    }

    @Bean
    ThreadPoolTaskScheduler taskScheduler() {
        return scheduler(THREADS);
    }

    @Bean
    ThreadPoolTaskScheduler busyScheduler() {
        return scheduler(1);
    }

    /** By default, a scheduler would refuse tasks from the very beginning of a shutdown, with or without Mandate. */
    private static ThreadPoolTaskScheduler scheduler(int threads) {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setPoolSize(threads);
        scheduler.setAcceptTasksAfterContextClose(true);
        return scheduler;
    }
}
