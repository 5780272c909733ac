package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.SessionGuardContract.assertEnded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import example.jobs.Database;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.mandate.election.guard.GuardException;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A session guard on the pools that applications have, without the validation that would hide an ended session. */
@Tag("integration")
@Timeout(120)
class PoolsTest {
    private static final int TENANTS = 3;
    private static final Duration WAIT_MAX = Duration.ofSeconds(20);
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final Rig rig = new Rig(Database.POSTGRESQL.create());
    private final List<AutoCloseable> pools = new ArrayList<>(List.of(rig));

    PoolsTest() throws SQLException {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable pool : pools) {
            pool.close();
        }
    }

    /** Returns a pool with auto-commit off. */
    private DataSource pool(String kind, int size) throws SQLException {
        return switch (kind) {
            case "agroal" -> {
                AgroalDataSource pool = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                        .connectionPoolConfiguration(settings -> settings.maxSize(size)
                                .acquisitionTimeout(WAIT_MAX)
                                .connectionFactoryConfiguration(
                                        login -> login.jdbcUrl(rig.url).autoCommit(false))));
                pools.add(pool);
                yield pool;
            }
            case "tomcat" -> {
                var pool = new org.apache.tomcat.jdbc.pool.DataSource();
                pool.setDriverClassName("org.postgresql.Driver");
                pool.setUrl(rig.url);
                pool.setInitialSize(size);
                pool.setMaxActive(size);
                pool.setDefaultAutoCommit(false);
                pools.add(pool::close);
                yield pool;
            }
            case "dbcp" -> {
                BasicDataSource pool = new BasicDataSource();
                pool.setUrl(rig.url);
                pool.setMaxTotal(size);
                pool.setMaxWait(WAIT_MAX);
                pool.setTestOnBorrow(false);
                pool.setDefaultAutoCommit(false);
                pools.add(pool);
                yield pool;
            }
            default -> {
                HikariDataSource pool = new HikariDataSource();
                pool.setJdbcUrl(rig.url);
                pool.setMaximumPoolSize(size);
                pool.setConnectionTimeout(WAIT_MAX.toMillis());
                pool.setAutoCommit(false);
                pools.add(pool);
                yield pool;
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"hikari", "agroal", "tomcat", "dbcp"})
    void aSessionThatASuccessorHasEndedIsNotLentAgain(String kind) throws Exception {
        DataSource pool = JdbcJob.watch(pool(kind, 1));
        Connection frozen = frozenInTransaction(1, pool, insert(1, "old"));
        as(2, () -> run(rig.pool(), "SELECT 1"));
        assertEnded(frozen);

        assertThat(run(pool, "SELECT count(*) FROM invoice")).containsExactly("0");
    }

    @ParameterizedTest
    @CsvSource({"hikari, false", "tomcat, false", "dbcp, false", "hikari, true", "tomcat, true", "dbcp, true"})
    void tasksThatHoldTheWholePoolEachPassTheFenceOfTheirTenant(String kind, boolean isChosenByWrapper)
            throws Exception {
        DataSource pool = JdbcJob.watch(new DelegatingDataSource(pool(kind, TENANTS)) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                if (isChosenByWrapper) {
                    connection.setSchema(TENANT.get());
                }
                return connection;
            }
        });
        CyclicBarrier allHaveBorrowed = new CyclicBarrier(TENANTS);
        ExecutorService threads = Executors.newCachedThreadPool();
        pools.add(threads::shutdownNow);

        as(1, () -> {
            List<Callable<Object>> tasks = new ArrayList<>();
            for (int index = 0; index < TENANTS; index++) {
                String tenant = "t" + index;
                rig.admin("CREATE SCHEMA " + tenant + " CREATE TABLE invoice (id INT, author TEXT)");
                tasks.add(SessionGuard.handOver(() -> bill(pool, tenant, !isChosenByWrapper, allHaveBorrowed)));
            }
            for (Future<Object> task : threads.invokeAll(tasks)) {
                task.get();
            }
        });

        for (int index = 0; index < TENANTS; index++) {
            assertThat(rig.admin("SELECT author FROM t%d.invoice, t%<d.mandate_fence".formatted(index)))
                    .containsOnly("t" + index);
        }
    }

    private static Object bill(DataSource pool, String tenant, boolean choosesSchema, CyclicBarrier allHaveBorrowed)
            throws Exception {
        TENANT.set(tenant);
        try (Connection connection = pool.getConnection()) {
            if (choosesSchema) {
                connection.setSchema(tenant);
            }
            allHaveBorrowed.await();
            run(connection, insert(1, tenant));
            connection.commit();
            return tenant;
        }
    }

    @Test
    void aFilterThatRefusesTheGuardsStatementsIsFoundAtTheStart() throws Exception {
        SessionGuard.on(rig.pool());
        DruidDataSource filtered = new DruidDataSource();
        filtered.setUrl(rig.url);
        filtered.setFilters("wall");
        pools.add(filtered);

        assertThatThrownBy(() -> SessionGuard.on(JdbcJob.watch(filtered)))
                .isInstanceOf(GuardException.class)
                .hasMessageContainingAll("sql injection violation", "filters SQL", "Unguarded.run");
    }
}
