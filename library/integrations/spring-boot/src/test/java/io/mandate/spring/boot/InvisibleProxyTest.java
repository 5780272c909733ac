package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.election.store.LeaseStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.management.ObjectName;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.commons.dbcp2.BasicDataSourceMXBean;
import org.apache.tomcat.jdbc.pool.DataSourceProxy;
import org.apache.tomcat.jdbc.pool.PoolConfiguration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/**
 * Starts an application with and without a guarded job, and compares what it can see of its data sources. The test also
 * runs on Spring Boot 4, so it reaches the classes that have moved there by their names.
 */
@Tag("integration")
class InvisibleProxyTest {
    private static final String URL = "jdbc:h2:mem:invisible;DB_CLOSE_DELAY=-1";
    private static final String AUTO_CONFIGURATIONS = ".*\\.(DataSource(TransactionManager|PoolMetrics"
            + "|HealthContributor)?|Metrics|SimpleMetricsExport|CompositeMeterRegistry|Jmx|Endpoint|HealthEndpoint"
            + "|HealthContributor(Registry)?|ConfigurationPropertiesReportEndpoint)AutoConfiguration";

    /** The classes of the pools, each with the interface by which Spring Boot unwraps it. */
    private static final Map<Class<?>, Class<?>> POOLS = Map.of(
            HikariDataSource.class, HikariConfigMXBean.class,
            DataSourceProxy.class, PoolConfiguration.class,
            BasicDataSource.class, BasicDataSourceMXBean.class);

    static final List<SetUp> SET_UPS = List.of(
            new SetUp("HikariCP", ""),
            new SetUp("HikariCP with its own MBeans", "spring.datasource.hikari.register-mbeans=true"),
            new SetUp("HikariCP, lazy since Spring Boot 4.1", "spring.datasource.connection-fetch=lazy"),
            new SetUp("Tomcat", "spring.datasource.type=org.apache.tomcat.jdbc.pool.DataSource"),
            new SetUp("DBCP", "spring.datasource.type=org.apache.commons.dbcp2.BasicDataSource"),
            new SetUp("HikariCP on another bean", "", PoolOnDriver.class),
            new SetUp("a pool that is derived from another", "", OwnPool.class, DerivedPool.class),
            new SetUp("a lazy proxy", "", OwnPool.class, LazyFront.class),
            new SetUp("a lazy proxy before Tomcat", "", TomcatPool.class, LazyFront.class),
            new SetUp("a proxy that knows transactions", "", OwnPool.class, AwareFront.class),
            new SetUp("a router", "", OwnPool.class, RoutingFront.class),
            new SetUp("a router before Tomcat", "", TomcatPool.class, RoutingFront.class));

    @AutoClose
    private final Instances instances = new Instances();

    record SetUp(String name, String property, List<Class<?>> beans) {
        SetUp(String name, String property, Class<?>... beans) {
            this(name, property, List.of(beans));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** Starts the pools, as the tables of a guarded job do. Some meters and MBeans depend on that moment. */
    static class Migration {
        Migration(List<DataSource> dataSources) throws SQLException {
            for (DataSource each : dataSources) {
                each.getConnection().close();
            }
        }
    }

    static class PlainJob {
        @LeaderScheduled(fixedDelay = "1d", initialDelay = "1d", guarded = false)
        void bill() {}
    }

    static class Guarded {
        @GuardedJob(name = "bill", fixedDelay = "1d", initialDelay = "1d")
        void bill() {}
    }

    static class CountingPool extends HikariDataSource {
        final AtomicInteger closings = new AtomicInteger();

        @Override
        public void close() {
            closings.incrementAndGet();
            super.close();
        }
    }

    static class OwnPool {
        @Bean
        @ConfigurationProperties("spring.datasource.hikari")
        CountingPool pool() {
            CountingPool pool = new CountingPool();
            pool.setJdbcUrl(URL);
            pool.setUsername("sa");
            return pool;
        }
    }

    static class TomcatPool {
        @Bean
        @ConfigurationProperties("spring.datasource.tomcat")
        DataSource pool() {
            return DataSourceBuilder.create()
                    .type(org.apache.tomcat.jdbc.pool.DataSource.class)
                    .url(URL)
                    .username("sa")
                    .build();
        }
    }

    static class PoolOnDriver {
        @Bean
        DataSource driver() {
            return new DriverManagerDataSource(URL, "sa", "");
        }

        @Bean
        @Primary
        CountingPool pool(@Qualifier("driver") DataSource driver) {
            CountingPool pool = new CountingPool();
            pool.setDataSource(driver);
            pool.setPoolName("shop");
            pool.setMaximumPoolSize(7);
            return pool;
        }
    }

    /** Without the type, Spring Boot 3 would instantiate the class of the proxy. */
    static class DerivedPool {
        @Bean
        @Primary
        DataSource dataSource(DataSource pool) {
            HikariDataSource derived = DataSourceBuilder.derivedFrom(pool)
                    .type(HikariDataSource.class)
                    .build();
            derived.setPoolName("derived");
            derived.setMaximumPoolSize(7);
            return derived;
        }
    }

    static class LazyFront {
        @Bean
        @Primary
        DataSource dataSource(DataSource pool) {
            return new LazyConnectionDataSourceProxy(pool);
        }
    }

    static class AwareFront {
        @Bean
        @Primary
        DataSource dataSource(DataSource pool) {
            return new TransactionAwareDataSourceProxy(pool);
        }
    }

    static class RoutingFront {
        @Bean
        @Primary
        DataSource dataSource(DataSource pool) {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return "north";
                }
            };
            router.setTargetDataSources(Map.of("north", pool));
            return router;
        }
    }

    @ParameterizedTest
    @FieldSource("SET_UPS")
    void aGuardedJobChangesNothingThatAnApplicationSeesOfItsDataSources(SetUp setUp) {
        Set<String> without = observe(setUp, PlainJob.class);
        Set<String> with = observe(setUp, Guarded.class);

        assertThat(without)
                .anyMatch(line -> line.matches("meter jdbc.connections.active .* = 1.0"))
                .anyMatch(line -> line.matches("meter jdbc.connections.max .* = 7.0"))
                .anyMatch(line -> line.matches("health/db.* UP .*H2.*"));
        if (setUp.equals(SET_UPS.get(0))) {
            assertThat(without)
                    .contains(
                            "configprops dataSource maximumPoolSize=7",
                            "MBean com.zaxxer.hikari:name=dataSource,type=HikariDataSource");
        }
        assertThat(with).containsExactlyInAnyOrderElementsOf(without);
    }

    /** Runs the application, and returns one line for each observation. */
    private Set<String> observe(SetUp setUp, Class<?> job) {
        Set<String> seen = new TreeSet<>();
        List<DataSource> targets = new ArrayList<>();
        Set<ObjectName> earlier = mBeans();
        Instances.runner()
                .withConfiguration(autoConfigurations())
                .withUserConfiguration(setUp.beans().toArray(Class<?>[]::new))
                .withBean(LeaseStore.class, instances.store::connect)
                .withBean(Migration.class)
                .withBean("job", job)
                .withPropertyValues(
                        setUp.property(),
                        "spring.datasource.url=" + URL,
                        "spring.datasource.hikari.pool-name=shop",
                        "spring.datasource.hikari.maximum-pool-size=7",
                        "spring.datasource.tomcat.name=shop",
                        "spring.datasource.tomcat.max-active=7",
                        "spring.datasource.tomcat.jmx-enabled=true",
                        "spring.datasource.dbcp2.max-total=7",
                        "spring.jmx.enabled=true",
                        "management.endpoints.web.exposure.include=health,configprops",
                        "management.endpoint.configprops.show-values=always")
                .run(context -> {
                    DataSource primary = context.getBean(DataSource.class);
                    try (Connection borrowed = primary.getConnection()) {
                        assertThat(borrowed.isValid(0)).isTrue();
                        meters(context.getBean(MeterRegistry.class), seen);
                    }
                    assertThat(primary.isWrapperFor(WatchedDataSource.class)).isEqualTo(job == Guarded.class);
                    Stream.of(context.getBeanDefinitionNames()).forEach(name -> seen.add("bean " + name));
                    for (String name : context.getBeanNamesForType(DataSource.class)) {
                        targets.add(WatchedDataSource.targetOf(context.getBean(name, DataSource.class)));
                        dataSource(context, name, seen);
                    }
                    health("health", call(context.getBean("healthEndpoint"), "health"), seen);
                    boundProperties(context, seen);
                    mBeans().stream()
                            .filter(name -> !earlier.contains(name))
                            .forEach(name -> seen.add("MBean " + name));
                });
        targets.forEach(InvisibleProxyTest::assertClosed);
        assertThat(mBeans()).isSubsetOf(earlier);
        return seen;
    }

    private static AutoConfigurations autoConfigurations() {
        return AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.matches(AUTO_CONFIGURATIONS))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new));
    }

    private static void dataSource(ApplicationContext context, String name, Set<String> seen) throws SQLException {
        DataSource bean = context.getBean(name, DataSource.class);
        Class<?> own = WatchedDataSource.targetOf(bean).getClass();
        Set<Class<?>> types = new HashSet<>(ClassUtils.getAllInterfacesForClassAsSet(own));
        Stream.<Class<?>>iterate(own, type -> type != Object.class, Class::getSuperclass)
                .forEach(types::add);
        types.addAll(POOLS.keySet());
        types.addAll(POOLS.values());
        for (Class<?> type : types) {
            String as = name + " as " + type.getName();
            seen.add(as + " is found: "
                    + List.of(context.getBeanNamesForType(type)).contains(name));
            seen.add(as + " is injected: "
                    + outcome(() ->
                            context.getBeanProvider(type).stream().toList().contains(bean)));
            seen.add(as + " is wrapped: " + bean.isWrapperFor(type));
            seen.add(as + " unwraps to " + outcome(() -> bean.unwrap(type)));
            seen.add(as + " unwraps to itself: " + outcome(() -> bean.unwrap(type) == bean));
        }
        POOLS.forEach((pool, face) -> seen.add(name + " as " + pool.getName() + " is unwrapped by Boot to "
                + outcome(() -> unwrappedByBoot(bean, face, pool))));
        seen.add(name + " prints as " + outcome(() -> bean));
        Map<DataSource, String> byKey = new HashMap<>();
        context.getBeansOfType(DataSource.class).forEach((other, key) -> {
            byKey.put(key, other);
            seen.add(name + " equals " + other + ": " + bean.equals(key));
        });
        seen.add(name + " is the key of " + byKey.get(bean));
    }

    private static <I> String unwrappedByBoot(DataSource bean, Class<I> face, Class<?> pool) {
        return String.valueOf(DataSourceUnwrapper.unwrap(bean, face, pool.asSubclass(face)));
    }

    /** The text of a result without identity hashes, or the class of the failure. */
    private static String outcome(Callable<?> question) {
        try {
            return String.valueOf(question.call()).replaceAll("@\\p{XDigit}+", "@");
        } catch (Exception refused) {
            return refused.getClass().getName();
        }
    }

    /** Pools fill in the background, so of the other gauges only the presence of a value is compared. */
    private static void meters(MeterRegistry registry, Set<String> seen) {
        for (Meter meter : registry.getMeters()) {
            String name = meter.getId().getName();
            String value = "";
            if (meter instanceof Gauge gauge) {
                value = " = " + (name.matches(".*\\.(active|max|min)") ? gauge.value() : !Double.isNaN(gauge.value()));
            }
            if (!name.startsWith("mandate.")) {
                seen.add("meter " + name + " " + meter.getId().getTags() + value);
            }
        }
    }

    private static void health(String path, Object health, Set<String> seen) {
        BeanWrapper properties = new BeanWrapperImpl(health);
        if (properties.isReadableProperty("components")) {
            ((Map<?, ?>) call(health, "getComponents")).forEach((name, part) -> health(path + "/" + name, part, seen));
        } else if (!path.startsWith("health/mandate")) {
            seen.add(path + " " + call(health, "getStatus") + " " + call(health, "getDetails"));
        }
    }

    private static void boundProperties(ApplicationContext context, Set<String> seen) {
        Object report = call(context.getBean("configurationPropertiesReportEndpoint"), "configurationProperties");
        for (Object ofContext : ((Map<?, ?>) call(report, "getContexts")).values()) {
            Map<?, ?> beans = (Map<?, ?>) call(ofContext, "getBeans");
            for (String name : context.getBeanNamesForType(DataSource.class)) {
                Stream.ofNullable(beans.get(name))
                        .flatMap(bean -> ((Map<?, ?>) call(bean, "getProperties")).entrySet().stream())
                        .forEach(property -> seen.add("configprops " + name + " " + property));
            }
        }
    }

    private static void assertClosed(DataSource target) {
        if (target instanceof CountingPool pool) {
            assertThat(pool.closings).hasValue(1);
        } else if (target instanceof HikariDataSource pool) {
            assertThat(pool.isClosed()).isTrue();
        } else if (target instanceof BasicDataSource pool) {
            assertThat(pool.isClosed()).isTrue();
        } else if (target instanceof DataSourceProxy pool) {
            assertThat(ReflectionTestUtils.getField(pool, "pool")).isNull();
        }
    }

    private static Set<ObjectName> mBeans() {
        return ManagementFactory.getPlatformMBeanServer().queryNames(null, null);
    }

    private static Object call(Object target, String method) {
        return Objects.requireNonNull(ReflectionTestUtils.invokeMethod(target, method));
    }
}
