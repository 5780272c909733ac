package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.LockHandle;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import io.mandate.store.jdbc.JdbcStore;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** The store and the guards beside the tools that own an application's schema. */
@Tag("integration")
@Timeout(120)
class MigrationsTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();
    private final DataSource administrator = new DriverManagerDataSource(url + ";DB_CLOSE_DELAY=-1");

    /** Takes a lock while beans are made. */
    static class Eager {
        Eager(Elections elections) throws InterruptedException {
            elections.named("warm-up").lock().acquire().close();
        }
    }

    static class OwnStore {
        @Bean
        LeaseStore store(DataSource dataSource) {
            return JdbcStore.on(dataSource);
        }
    }

    private ApplicationContextRunner application(String tool) {
        String name = StringUtils.capitalize(tool) + "AutoConfiguration";
        String ofBoot4 = "org.springframework.boot." + tool + ".autoconfigure." + name;
        String type = ClassUtils.isPresent(ofBoot4, null)
                ? ofBoot4
                : "org.springframework.boot.autoconfigure." + tool + "." + name;
        return Instances.runner()
                .withUserConfiguration(Eager.class)
                .withBean(DataSource.class, () -> administrator)
                .withConfiguration(AutoConfigurations.of(ClassUtils.resolveClassName(type, null)));
    }

    /** Flyway refuses a schema that has a table and no history. */
    @Test
    void flywayMakesTheTablesFromTheJarsBeforeTheStoreIsUsed() {
        application("flyway")
                .withPropertyValues("spring.flyway.locations=classpath:META-INF/mandate/flyway/{vendor}")
                .run(context -> assertThat(context).hasNotFailed());

        assertAUserWithoutCreateCanWork();
    }

    @Test
    void aStoreOfTheApplicationsOwnWaitsToo() {
        application("flyway")
                .withUserConfiguration(OwnStore.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void liquibaseIncludesTheSameFiles() {
        application("liquibase")
                .withPropertyValues("spring.liquibase.change-log=classpath:changelog.yaml")
                .run(context -> assertThat(context).hasNotFailed());

        assertAUserWithoutCreateCanWork();
    }

    private void assertAUserWithoutCreateCanWork() {
        new JdbcTemplate(administrator)
                .execute("CREATE USER app PASSWORD 'secret';"
                        + " GRANT SELECT, INSERT, UPDATE, DELETE ON mandate, mandate_fence, mandate_operation TO app");
        DataSource restricted = new DriverManagerDataSource(url, "app", "secret");
        PlatformTransactionManager transactions = new DataSourceTransactionManager(restricted);
        Instances.runner()
                .withBean(DataSource.class, () -> restricted)
                .withBean(PlatformTransactionManager.class, () -> transactions)
                .run(context -> {
                    TransactionalGuard guard =
                            context.getBean(TransactionalGuards.class).of("invoices");
                    AtomicInteger runs = new AtomicInteger();
                    try (LockHandle lock = context.getBean(Elections.class)
                            .named("billing")
                            .lock()
                            .acquire()) {
                        new TransactionTemplate(transactions).executeWithoutResult(transaction -> {
                            guard.runOnce(lock.term(), "march", runs::incrementAndGet);
                            guard.runOnce(lock.term(), "march", runs::incrementAndGet);
                        });
                    }
                    assertThat(runs).hasValue(1);
                });
    }
}
