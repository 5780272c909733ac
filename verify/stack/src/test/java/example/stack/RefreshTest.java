package example.stack;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import jakarta.annotation.PostConstruct;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.ConfigurationPropertiesAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** A refresh by Spring Cloud reaches the beans behind Mandate's proxies as it does without them. */
@Tag("integration")
@Timeout(120)
class RefreshTest {
    /** The job's name and the bean's setting, for each run. */
    private static final List<String> RUNS = new CopyOnWriteArrayList<>();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class,
                    ConfigurationPropertiesAutoConfiguration.class,
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    RefreshAutoConfiguration.class,
                    ConfigurationPropertiesRebinderAutoConfiguration.class,
                    MandateAutoConfiguration.class))
            .withUserConfiguration(Scheduling.class)
            .withPropertyValues(
                    "spring.application.name=shop",
                    "billing.days=30",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

    @EnableScheduling
    static class Scheduling {
        @Bean
        @ConfigurationProperties("scheduler")
        ThreadPoolTaskScheduler taskScheduler() {
            return new ThreadPoolTaskScheduler();
        }
    }

    @ConfigurationProperties("billing")
    static class Billing {
        private volatile int days;

        public void setDays(int days) {
            this.days = days;
        }

        @Scheduled(fixedDelay = 100)
        @LeaderOnly(guarded = true)
        public void bill() {
            RUNS.add(MDC.get("mandate.job") + " " + days);
        }
    }

    static class WithTransactions extends Billing {
        @Transactional
        public void other() {}
    }

    static class WithPrivateCallback extends Billing {
        private final List<String> log = new ArrayList<>();

        @PostConstruct
        @SuppressWarnings("UnusedMethod")
        private void prepare() {
            log.add("prepared");
        }
    }

    @RefreshScope
    @Component("billing")
    static class InRefreshScope extends Billing {}

    private static void refresh(ConfigurableApplicationContext context, String... properties) {
        TestPropertyValues.of(properties).applyTo(context);
        context.publishEvent(new EnvironmentChangeEvent(Set.of()));
    }

    @ParameterizedTest
    @ValueSource(classes = {Billing.class, WithTransactions.class})
    void aJobKeepsItsNameAndGetsTheNewSetting(Class<?> bean) {
        RUNS.clear();
        application.withBean("billing", bean).run(context -> {
            for (int days : List.of(30, 60, 90)) {
                eventually("the job runs with " + days, () -> RUNS, runs -> runs.contains("billing.bill " + days));
                refresh(context, "billing.days=" + (days + 30));
                context.getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
                        .refreshAll();
            }
            assertThat(RUNS).allMatch(run -> run.startsWith("billing.bill "));
        });
    }

    @Test
    void aCallbackThatTheProxyCannotForwardFailsTheStartup() {
        application
                .withBean("billing", WithPrivateCallback.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("private and final from its @PostConstruct"));
    }

    interface Bills {
        void bill();
    }

    static class BehindInterface extends Billing implements Bills {}

    @Test
    void aBeanWithAnInterfaceIsRefreshedWhereProxiesPreferInterfaces() {
        RUNS.clear();
        application
                .withPropertyValues("spring.aop.proxy-target-class=false")
                .withBean("billing", BehindInterface.class)
                .run(context -> {
                    refresh(context, "billing.days=60");

                    eventually("the job has the new setting", () -> RUNS.contains("billing.bill 60"));
                });
    }

    @Test
    void aJobThatIsAProxyOfItsInterfaceBeforeThePoolExistsStarts() {
        RUNS.clear();
        application
                .withPropertyValues("spring.aop.proxy-target-class=false")
                .withBean("billing", Plain.class)
                .run(context -> eventually("the job runs", () -> RUNS.contains("plain")));
    }

    static class Plain implements Bills {
        @Override
        @Scheduled(fixedDelay = 100)
        @LeaderOnly(guarded = true)
        public void bill() {
            RUNS.add("plain");
        }
    }

    @Test
    void aJobInTheRefreshScopeFailsTheStartup() {
        application
                .withUserConfiguration(InRefreshScope.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("scope 'refresh'", "singleton"));
    }

    static class WithValue extends Billing {
        @Value("${host:old}")
        private String host = "";

        public String host() {
            return host;
        }
    }

    @Test
    void aBeanGetsItsValuesAgain() {
        application.withBean("billing", WithValue.class).run(context -> {
            refresh(context, "host=new");

            assertThat(context.getBean(WithValue.class).host()).isEqualTo("new");
        });
    }

    static class WithArgument extends Billing {
        private final String currency;

        WithArgument(String currency) {
            this.currency = currency;
        }

        public String currency() {
            return currency;
        }
    }

    @Test
    void aBeanKeepsWhatItsFactoryHasGivenIt() {
        RUNS.clear();
        application
                .withBean("billing", WithArgument.class, () -> new WithArgument("EUR"))
                .run(context -> {
                    refresh(context, "billing.days=60");

                    eventually("the job has the new setting", () -> RUNS.contains("billing.bill 60"));
                    assertThat(context.getBean(WithArgument.class).currency()).isEqualTo("EUR");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "com.zaxxer.hikari.HikariDataSource, eager",
        "com.zaxxer.hikari.HikariDataSource, lazy",
        "org.apache.tomcat.jdbc.pool.DataSource, eager",
        "org.apache.tomcat.jdbc.pool.DataSource, lazy"
    })
    void aPoolAndASchedulerStayAndGetTheirNewSettings(String pool, String fetch) {
        application
                .withBean("billing", Billing.class)
                .withPropertyValues(
                        "spring.datasource.type=" + pool,
                        "spring.datasource.connection-fetch=" + fetch,
                        "spring.datasource.hikari.pool-name=shop")
                .run(context -> {
                    DataSource dataSource = context.getBean(DataSource.class);
                    refresh(context, "spring.datasource.tomcat.max-idle=17", "scheduler.thread-name-prefix=new-");

                    assertThat(new JdbcTemplate(dataSource).queryForObject("SELECT 1", Integer.class))
                            .isOne();
                    if (dataSource instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
                        assertThat(tomcat.getMaxIdle()).isEqualTo(17);
                    }
                    assertThat(context.getBean(ThreadPoolTaskScheduler.class)
                                    .submit(() -> Thread.currentThread().getName())
                                    .get())
                            .startsWith("new-");
                });
    }
}
