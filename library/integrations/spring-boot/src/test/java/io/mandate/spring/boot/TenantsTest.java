package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.job.Pieces;
import io.mandate.election.job.Unguarded;
import io.mandate.election.job.UnguardedWriteException;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.MultiTenantConnectionProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** A guarded job writes for a tenant only in that tenant's database or schema. */
@Tag("integration")
@ExtendWith(OutputCaptureExtension.class)
class TenantsTest {
    private static final ThreadLocal<@Nullable String> TENANT = new InheritableThreadLocal<>();
    private static final AtomicReference<@Nullable String> OF_ALL_THREADS = new AtomicReference<>();
    private static final List<String> TENANTS = List.of("ASH", "BIRCH");

    private final Instances instances = new Instances();
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(url));

    @Entity(name = "Account")
    static class Account {
        @Id
        int id;

        int paid;
    }

    @Entity(name = "Note")
    static class Note {
        @Id
        int id;

        @TenantId
        @Nullable
        String tenant;
    }

    static class Billing {
        volatile Consumer<Pieces> body = pieces -> {};

        @GuardedJob(name = "whole", cron = "@daily")
        void whole(Instant slot) {
            body.accept((name, work) -> work.run());
        }

        @GuardedJob(name = "pieces", cron = "@daily")
        void inPieces(Instant slot, Pieces pieces) {
            body.accept(pieces);
        }
    }

    /**
     * The property {@code by} says how a tenant gets its schema, and {@code unset} what the router and the resolver
     * answer without a tenant.
     */
    static class Application {
        private static @Nullable String key(Environment properties, String usual) {
            String chosen = properties.containsProperty("shared") ? OF_ALL_THREADS.get() : TENANT.get();
            String unset = properties.getProperty("unset", usual);
            if (chosen == null && unset.equals("throws")) {
                throw new IllegalStateException("no tenant");
            }
            return chosen != null || unset.equals("null") ? chosen : unset;
        }

        private static DataSource of(Environment properties, String schema) {
            return new DriverManagerDataSource(properties.getRequiredProperty("url") + ";SCHEMA=" + schema);
        }

        @Bean
        DataSource dataSource(Environment properties) {
            String by = properties.getRequiredProperty("by");
            if (by.equals("resolver-beside-opaque-pool")) {
                return new DriverManagerDataSource(properties.getRequiredProperty("url")) {
                    @Override
                    public boolean isWrapperFor(Class<?> type) {
                        throw new UnsupportedOperationException();
                    }
                };
            } else if (by.startsWith("resolver") || by.equals("column")) {
                HikariDataSource pool = new HikariDataSource();
                pool.setJdbcUrl(properties.getRequiredProperty("url"));
                return pool;
            }
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return key(properties, "null");
                }
            };
            if (by.equals("own-targets")) {
                return withOwnTargets(properties);
            }
            Map<Object, Object> targets = new HashMap<>(Map.of("replica", of(properties, "PUBLIC")));
            TENANTS.forEach(tenant -> targets.put(tenant, of(properties, tenant)));
            routing.setTargetDataSources(
                    by.equals("nested")
                            ? Map.of("ASH", primaryOf(targets, "ASH"), "BIRCH", primaryOf(targets, "BIRCH"))
                            : targets);
            if (!by.equals("no-default")) {
                routing.setDefaultTargetDataSource(of(properties, "PUBLIC"));
            }
            routing.afterPropertiesSet();
            return by.equals("lazy") ? new LazyConnectionDataSourceProxy(routing) : routing;
        }

        private static DataSource withOwnTargets(Environment properties) {
            Map<String, DataSource> targets = new ConcurrentHashMap<>();
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return null;
                }

                @Override
                protected DataSource determineTargetDataSource() {
                    return targets.computeIfAbsent(
                            Objects.requireNonNullElse(TENANT.get(), "PUBLIC"), schema -> of(properties, schema));
                }
            };
            routing.setTargetDataSources(Map.of());
            return routing;
        }

        private static DataSource primaryOf(Map<Object, Object> targets, String tenant) {
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return "primary";
                }
            };
            routing.setTargetDataSources(Map.of("primary", Objects.requireNonNull(targets.get(tenant))));
            routing.afterPropertiesSet();
            return routing;
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource, Environment properties) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
            Map<String, Object> settings = factory.getJpaPropertyMap();
            settings.put("hibernate.dialect", "org.hibernate.dialect.H2Dialect");
            String by = properties.getRequiredProperty("by");
            if (by.startsWith("resolver")) {
                DataSource pool = by.equals("resolver") ? dataSource : of(properties, "PUBLIC");
                settings.put("hibernate.tenant_identifier_resolver", resolver(properties));
                settings.put("hibernate.multi_tenant_connection_provider", provider(pool));
            } else if (by.equals("column")) {
                factory.setManagedTypes(PersistenceManagedTypes.of(Note.class.getName()));
                settings.put("hibernate.tenant_identifier_resolver", resolver(properties));
            }
            return factory;
        }

        /** The types in these two interfaces differ between versions of Hibernate. */
        private static Object proxy(Class<?> type, InvocationHandler handler) {
            return Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (proxy, method, arguments) -> method.isDefault()
                            ? InvocationHandler.invokeDefault(proxy, method, arguments)
                            : method.getDeclaringClass() == Object.class
                                    ? method.invoke(type, arguments)
                                    : method.getReturnType() == boolean.class
                                            ? false
                                            : handler.invoke(proxy, method, arguments));
        }

        private static Object resolver(Environment properties) {
            return proxy(
                    CurrentTenantIdentifierResolver.class, (proxy, method, arguments) -> key(properties, "PUBLIC"));
        }

        private static Object provider(DataSource pool) {
            return proxy(MultiTenantConnectionProvider.class, (proxy, method, arguments) -> {
                if (method.getName().startsWith("release")) {
                    ((Connection) arguments[arguments.length - 1]).close();
                    return null;
                }
                Connection connection = pool.getConnection();
                connection.setSchema(arguments == null ? "PUBLIC" : arguments[0].toString());
                return connection;
            });
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory, DataSource dataSource) {
            JpaTransactionManager manager = new JpaTransactionManager(factory);
            manager.setDataSource(dataSource);
            return manager;
        }
    }

    private record Shop(ApplicationContext context, JdbcTemplate jdbc, EntityManager entities) {
        void run(String job, int attempt, Consumer<Pieces> body) throws Exception {
            context.getBean(Billing.class).body = body;
            context.getBean(CapturedJobs.class).run(job, 1, attempt);
        }

        void pay() {
            entities.find(Account.class, 1).paid += 100;
        }

        void open() {
            Account account = new Account();
            account.id = 2;
            account.paid = 100;
            entities.persist(account);
        }
    }

    private Shop start(String by) {
        for (String schema : List.of("PUBLIC", "ASH", "BIRCH")) {
            admin.execute("CREATE SCHEMA IF NOT EXISTS " + schema + "; CREATE TABLE " + schema
                    + ".account (id INT PRIMARY KEY, paid INT) AS SELECT 1, 0");
        }
        ApplicationContext context = instances.start(
                "mandate.jobs.enabled=false url=" + url + " by=" + by,
                CapturedJobs.class,
                Application.class,
                Billing.class);
        return new Shop(
                context,
                new JdbcTemplate(context.getBean(DataSource.class)),
                SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class)));
    }

    @AfterEach
    void stop() {
        instances.close();
        OF_ALL_THREADS.set(null);
    }

    private static void as(String tenant, Runnable work) {
        TENANT.set(tenant);
        try {
            work.run();
        } finally {
            TENANT.remove();
        }
    }

    /** Returns the sums in the default schema, and in those of the tenants. */
    private List<Integer> paid() {
        return admin.queryForList(
                "SELECT SUM(paid) FROM account UNION ALL SELECT SUM(paid) FROM ash.account"
                        + " UNION ALL SELECT SUM(paid) FROM birch.account",
                Integer.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "routing",
                "lazy",
                "no-default",
                "resolver",
                "resolver-with-own-pool",
                "resolver-beside-opaque-pool"
            })
    void aPieceCommitsOnceWithTheTenantThatIsCurrentAtItsBeginning(String by) throws Exception {
        Shop shop = start(by);

        for (int attempt = 1; attempt <= 2; attempt++) {
            shop.run(
                    "pieces", attempt, pieces -> TENANTS.forEach(each -> as(each, () -> pieces.once(each, shop::pay))));
        }

        assertThat(paid()).containsExactly(0, 100, 100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"routing", "lazy", "resolver"})
    void aWriteForAnotherTenantIsRefusedByNameAlsoIfItIsFlushedLater(String by) {
        Shop shop = start(by);
        Runnable update = () -> shop.jdbc.update("UPDATE account SET paid = 100");

        for (Runnable write : List.of(update, shop::open, shop::pay)) {
            for (String job : List.of("whole", "pieces")) {
                assertThatThrownBy(() -> shop.run(job, 1, pieces -> pieces.once("all", () -> as("BIRCH", write))))
                        .isInstanceOf(UnguardedWriteException.class)
                        .hasMessageContainingAll("tenant 'BIRCH'", "before the call of pieces.once");
            }
        }

        assertThat(paid()).containsExactly(0, 0, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "routing, null",
        "routing, PUBLIC",
        "routing, throws",
        "lazy, PUBLIC",
        "no-default, null",
        "nested, PUBLIC",
        "own-targets, null",
        "resolver, null",
        "resolver, PUBLIC",
        "resolver, throws"
    })
    void aPieceGoesOnWithItsTenantAfterAServiceHasClearedItButNotWithAnother(String by, String unset) throws Exception {
        Shop shop = start(by + " unset=" + unset);
        Runnable update = () -> shop.jdbc.update("UPDATE account SET paid = paid + 1");
        Consumer<String> work = tenant -> {
            as(tenant, update);
            update.run();
            shop.jdbc.batchUpdate("UPDATE account SET paid = paid + ?", List.of(new Object[] {4}, new Object[] {4}));
            shop.pay();
            shop.open();
        };

        shop.run(
                "pieces",
                1,
                pieces -> TENANTS.forEach(each -> as(each, () -> pieces.once(each, () -> work.accept(each)))));

        for (Runnable write : List.of(update, shop::pay)) {
            Runnable forOther = () -> {
                TENANT.remove();
                update.run();
                as("BIRCH", write);
            };
            assertThatThrownBy(() -> shop.run("pieces", 1, pieces -> as("ASH", () -> pieces.once("other", forOther))))
                    .hasMessageContaining(
                            by.equals("own-targets")
                                    ? "meant for tenant"
                                    : "meant for tenant 'BIRCH', but the transaction belongs to tenant 'ASH'");
        }
        assertThat(paid()).containsExactly(0, 210, 210);
    }

    @Test
    void anEntityGetsTheTenantOfItsPieceAfterAServiceHasClearedItWithOneWarning(CapturedOutput log) throws Exception {
        Shop shop = start("column");
        admin.execute("CREATE TABLE note (id INT PRIMARY KEY, tenant VARCHAR(9))");
        Consumer<String> work = tenant -> {
            TENANT.set("");
            Note note = new Note();
            note.id = TENANTS.indexOf(tenant);
            shop.entities.persist(note);
            TENANT.remove();
            shop.entities.flush();
        };

        shop.run(
                "pieces",
                1,
                pieces -> TENANTS.forEach(each -> as(each, () -> pieces.once(each, () -> work.accept(each)))));

        assertThat(admin.queryForList("SELECT tenant FROM note ORDER BY id", String.class))
                .isEqualTo(TENANTS);
        assertThat(log.getAll()).containsOnlyOnce("job-has-cleared-its-tenant method=" + Billing.class.getName());
    }

    @ParameterizedTest
    @ValueSource(strings = {"routing", "resolver"})
    void workOutsideATransactionThatClearsItsTenantIsNotRepeated(String by) throws Exception {
        Shop shop = start(by);
        List<String> calls = new ArrayList<>();
        Consumer<String> service = call -> {
            calls.add(call);
            TENANT.remove();
        };

        for (int attempt = 1; attempt <= 2; attempt++) {
            shop.run("pieces", attempt, pieces -> {
                as("ASH", () -> pieces.atLeastOnce("charge", key -> service.accept("charge")));
                as("ASH", () -> pieces.atMostOnce("mail", () -> service.accept("mail")));
            });
        }

        assertThat(calls).containsExactly("charge", "mail");
        assertThat(admin.queryForObject("SELECT COUNT(*) FROM ASH.mandate_operation", Integer.class))
                .isEqualTo(3);
    }

    @Test
    void aTenantThatAllThreadsShareIsNotTakenForTheDefault() throws Exception {
        Shop shop = start("routing shared=true");

        for (String first : TENANTS) {
            OF_ALL_THREADS.set(first);
            Runnable forOther = () -> {
                OF_ALL_THREADS.set(first.equals("ASH") ? "BIRCH" : "ASH");
                shop.open();
            };
            assertThatThrownBy(() -> shop.run("pieces", 1, pieces -> pieces.once(first, forOther)))
                    .isInstanceOf(UnguardedWriteException.class);
        }
    }

    @Test
    void aQueryForAnotherTenantIsRefusedAndADeclaredTransactionMayWriteThere() throws Exception {
        Shop shop = start("routing");
        TransactionTemplate apart = new TransactionTemplate(shop.context.getBean(PlatformTransactionManager.class));
        apart.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        shop.run(
                "pieces",
                1,
                pieces -> pieces.once(
                        "all",
                        () -> as("ASH", () -> Unguarded.run(() -> apart.executeWithoutResult(status -> shop.open())))));

        assertThat(paid()).containsExactly(0, 100, 0);
        assertThatThrownBy(() -> shop.run(
                        "pieces",
                        2,
                        pieces -> pieces.once(
                                "read", () -> as("ASH", () -> shop.jdbc.queryForList("SELECT * FROM account")))))
                .isInstanceOf(UnguardedWriteException.class);
    }

    @Test
    void aRouteToAReplicaIsNoTenant() throws Exception {
        Shop shop = start("lazy");

        shop.run("whole", 1, none -> {
            shop.open();
            as(
                    "replica",
                    () -> shop.entities
                            .createQuery("FROM Account", Account.class)
                            .getResultList());
            shop.pay();
        });

        assertThat(paid()).containsExactly(200, 0, 0);
    }
}
