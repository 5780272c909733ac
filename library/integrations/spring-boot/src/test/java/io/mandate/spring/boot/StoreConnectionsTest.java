package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestTimeout;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** Where the store of an application gets its connections. */
@Tag("integration")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class StoreConnectionsTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final JdbcTemplate administrator = new JdbcTemplate(new DriverManagerDataSource(url, "app", "secret"));

    @BeforeEach
    void createSchema() {
        administrator.execute("CREATE SCHEMA shop");
    }

    private static ApplicationContextRunner application(DataSource dataSource) {
        return Instances.runner()
                .withPropertyValues("mandate.store.timeout=10s")
                .withBean(DataSource.class, () -> dataSource);
    }

    private static void renewALease(ApplicationContext context) {
        LeaseStore store = context.getBean(LeaseStore.class);
        assertThat(store.grant(60_000)
                        .thenCompose(lease -> store.renew(lease.leaseId()))
                        .toCompletableFuture()
                        .join())
                .isPresent();
    }

    /** The pool has one connection, whose schema is {@code shop}. */
    private void assertTheApplicationCanUseItsWholePool(DataSource pool, DataSource bean) {
        application(bean).run(context -> {
            try (Connection only = pool.getConnection()) {
                renewALease(context);
                assertThat(only.isClosed()).isFalse();
            }
        });
        assertThat(administrator.queryForList("SELECT name FROM shop.mandate")).isNotEmpty();
    }

    private HikariDataSource hikari() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername("app");
        pool.setPassword("secret");
        pool.setSchema("SHOP");
        pool.setMaximumPoolSize(1);
        return pool;
    }

    @Test
    void anApplicationCanUseAllOfHikariAlsoBehindSpringsProxy(CapturedOutput log) {
        try (HikariDataSource pool = hikari()) {
            assertTheApplicationCanUseItsWholePool(pool, new LazyConnectionDataSourceProxy(pool));
        }
        assertThat(log).doesNotContain("store-shares-pool");
    }

    @Test
    void anApplicationCanUseAllOfTomcatsPool() {
        org.apache.tomcat.jdbc.pool.DataSource pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setDriverClassName("org.h2.Driver");
        pool.setUrl(url);
        pool.setUsername("app");
        pool.setPassword("secret");
        pool.setInitSQL("SET SCHEMA shop");
        pool.setInitialSize(1);
        pool.setMaxActive(1);
        assertTheApplicationCanUseItsWholePool(pool, pool);
        pool.close();
    }

    @Test
    void anApplicationCanUseAllOfDbcp() throws Exception {
        try (BasicDataSource pool = new BasicDataSource()) {
            pool.setUrl(url);
            pool.setUsername("app");
            pool.setPassword("secret");
            pool.addConnectionProperty("SCHEMA", "shop");
            pool.setMaxTotal(1);
            assertTheApplicationCanUseItsWholePool(pool, pool);
        }
    }

    @Test
    void aWrapperThatMayLeadElsewhereIsNotBypassedAndTheStartSaysSo(CapturedOutput log) {
        try (HikariDataSource pool = hikari()) {
            application(new DelegatingDataSource(pool)).run(context -> {
                assertThat(log).containsOnlyOnce("store-shares-pool").contains("DelegatingDataSource");
                renewALease(context);
                assertThat(sessions()).isEqualTo(1);
            });
        }
    }

    @Test
    @Tag("servers")
    void anApplicationMayForbidConnectionsBesideItsPool() {
        try (HikariDataSource pool = hikari()) {
            application(pool)
                    .withPropertyValues("mandate.store.jdbc.own-connections=false")
                    .run(context -> {
                        renewALease(context);
                        assertThat(sessions()).isEqualTo(1);
                    });
        }
    }

    private int sessions() {
        return administrator
                .queryForList("SELECT * FROM information_schema.sessions WHERE session_id <> session_id()")
                .size();
    }

    @Test
    void aStoreAtAUrlLogsInAsTheApplicationOnlyOnItsServer() {
        ApplicationContextRunner atUrl = Instances.runner()
                .withPropertyValues(
                        "mandate.store.timeout=10s",
                        "mandate.store.url=" + url,
                        "spring.datasource.username=app",
                        "spring.datasource.password=secret");

        atUrl.withPropertyValues("spring.datasource.url=" + url).run(StoreConnectionsTest::renewALease);
        atUrl.withPropertyValues("spring.datasource.url=jdbc:h2:mem:other")
                .run(context -> assertThatThrownBy(() -> renewALease(context)).hasMessageContaining("Wrong user"));
    }

    @Test
    void aStoreAtTheUrlOfThePoolKeepsThePoolsTable() {
        try (HikariDataSource before = hikari();
                HikariDataSource after = hikari()) {
            application(before)
                    .run(context -> context.getBean(LeaseStore.class)
                            .compareAndSet("e/k", 0, "v", 0)
                            .toCompletableFuture()
                            .join());

            application(after)
                    .withPropertyValues(
                            "mandate.store.url=" + url,
                            "spring.datasource.url=" + url,
                            "spring.datasource.username=app",
                            "spring.datasource.password=secret")
                    .run(context -> assertThat(context.getBean(LeaseStore.class)
                                    .read("e/k")
                                    .toCompletableFuture()
                                    .join())
                            .isPresent());
        }
    }

    @Test
    void theTimeoutFollowsTheTtlUnlessItIsSet() {
        try (HikariDataSource unset = hikari();
                HikariDataSource set = hikari()) {
            Instances.runner()
                    .withBean(DataSource.class, () -> unset)
                    .run(context -> assertThat(timeoutWithALease(context)).hasSeconds(20));
            application(set)
                    .run(context -> assertThat(timeoutWithALease(context)).hasSeconds(10));
        }
    }

    private static Duration timeoutWithALease(ApplicationContext context) {
        renewALease(context);
        return ((RequestTimeout.Owner) context.getBean(LeaseStore.class))
                .requestTimeout()
                .present();
    }

    @Test
    void aStoreWithoutEarlyTakeOverSaysSoAndElects(CapturedOutput log) {
        try (HikariDataSource pool = hikari()) {
            application(pool)
                    .withBean(Instances.Journal.class)
                    .withPropertyValues("mandate.elections.shop.early-take-over=150ms")
                    .run(context -> {
                        Instances.Journal.await(context, "gained shop");
                        eventually("it has warned", () -> log.getAll().contains("early-take-over-unsupported"));
                    });
        }
    }
}
