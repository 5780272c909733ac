package example.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import example.jobs.Database;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Where the fence of a lock goes, and what it leaves. */
@Tag("integration")
@Timeout(120)
class LocksAndDataSourcesTest {
    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();

    private final String url = Database.POSTGRESQL.create();
    private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(url));

    static class Tenants {
        @Bean
        DataSource dataSource(@Value("${spring.datasource.url}") String url) {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return TENANT.get();
                }
            };
            router.setDefaultTargetDataSource(new DriverManagerDataSource(url));
            router.setTargetDataSources(Map.of(
                    "other", new DriverManagerDataSource(url + "&currentSchema=other"),
                    "reader", new DriverManagerDataSource(url + "&options=-c%20role=pg_read_all_data")));
            router.initialize();
            return new LazyConnectionDataSourceProxy(router);
        }
    }

    @AfterEach
    void clear() {
        TENANT.remove();
    }

    private ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Branch.Application.class)
                .properties("spring.datasource.url=" + url, "spring.application.name=bank", "logging.level.root=off")
                .properties(properties)
                .run();
    }

    private List<String> fences(String schema) {
        return admin.queryForList(
                "SELECT resource FROM " + schema + ".mandate_fence WHERE resource LIKE 'with%'", String.class);
    }

    @Test
    void theFenceFollowsTheTenantThatTheLockedMethodChooses() {
        admin.execute("CREATE SCHEMA other; CREATE TABLE other.account AS SELECT 1 AS id, 0 AS balance");
        try (InMemoryStore store = SimulatedStore.inMemory();
                Branch branch = new Branch(url, store, Tenants.class)) {
            branch.inTransaction(
                    -1,
                    () -> branch.locks.alone(1, () -> {
                        TENANT.set("other");
                        branch.add(1, 5);
                    }));

            assertThat(branch.balance(1)).isEqualTo(5);
            assertThat(fences("other")).containsExactly("with-lock/account/1");
        }
    }

    static class PoolOfOne {
        @Bean
        DataSource dataSource(@Value("${spring.datasource.url}") String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(1);
            pool.setMinimumIdle(0);
            return pool;
        }
    }

    @Test
    void aNewTenantGetsItsTablesWhileThePoolIsExhausted() {
        admin.execute("CREATE SCHEMA other; CREATE TABLE other.account AS SELECT 1 AS id, 0 AS balance");
        try (InMemoryStore store = SimulatedStore.inMemory();
                Branch branch = new Branch(url, store, PoolOfOne.class)) {
            branch.locks.inTransaction(1, () -> {
                branch.jdbc.execute("SET LOCAL search_path = other");
                branch.add(1, 5);
            });
            assertThat(fences("other")).containsExactly("with-lock/account/1");
        }
    }

    @Test
    void aLoginThatCannotWriteTheFenceStillReads() {
        try (InMemoryStore store = SimulatedStore.inMemory();
                Branch branch = new Branch(url, store, Tenants.class)) {
            branch.locks.inTransaction(1, () -> branch.jdbc.update("INSERT INTO account (id, balance) VALUES (1, 3)"));
            admin.execute("GRANT UPDATE ON account TO pg_read_all_data");
            TENANT.set("reader");

            branch.locks.inTransaction(1, () -> assertThat(branch.balance(1)).isEqualTo(3));
            assertThatThrownBy(() -> branch.locks.inTransaction(1, () -> branch.add(1, 1)))
                    .hasStackTraceContaining("unguarded-data-sources");
        }
    }

    @Test
    void missingTablesFailTheStartupUnlessElectionsAreOff() {
        assertThatThrownBy(() -> start("mandate.guard.create-tables=false"))
                .hasStackTraceContaining("cannot write its table mandate_fence");

        try (var off = start("mandate.guard.create-tables=false", "mandate.enabled=false")) {
            off.getBean(Branch.Locks.class)
                    .inTransaction(1, () -> off.getBean(JdbcTemplate.class).execute("CREATE TABLE written (id INT)"));
        }
        assertThat(admin.queryForList("SELECT tablename FROM pg_tables WHERE schemaname = 'public'", String.class))
                .contains("written")
                .doesNotContain("mandate_fence");
    }

    @Test
    void theFencesOfKeysExpireAndTheStoreForgetsThem() {
        try (var app = start()) {
            IntStream.range(0, 200)
                    .forEach(key -> app.getBean(Branch.Locks.class)
                            .inTransaction(
                                    key, () -> app.getBean(JdbcTemplate.class).execute("SELECT 1")));
        }

        assertThat(fences("public")).hasSize(200);
        assertThat(admin.queryForList("SELECT election FROM mandate_fence WHERE resource LIKE ' due %'", String.class))
                .containsExactlyInAnyOrderElementsOf(fences("public"));
        assertThat(admin.queryForList("SELECT encode(content, 'escape') FROM mandate", String.class))
                .noneMatch(record -> record.contains("account"));
    }
}
