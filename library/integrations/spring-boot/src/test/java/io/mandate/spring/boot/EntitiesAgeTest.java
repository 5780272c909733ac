package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.spring.boot.EntitiesBeforeFenceTest.Account;
import io.mandate.spring.boot.EntitiesBeforeFenceTest.Database;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * When a fence reads the entities of a request with open-in-view again. Each request changes its row without a lock, so
 * its entity shows whether the fence has. This class also runs with the oldest and the newest Spring Boot.
 */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(OutputCaptureExtension.class)
class EntitiesAgeTest {
    static class Locks {
        @WithLock(name = "always-fenced")
        @Transactional
        public void fenced(Runnable work) {
            work.run();
        }

        @WithLock(name = "always-fenced")
        @Transactional(readOnly = true)
        public void reading() {}

        @WithLock(name = "partly-fenced", key = "#p0", guarded = false)
        @Transactional
        public void mixed(int key, Runnable work) {
            work.run();
        }
    }

    /** Stands for an application that sets up each entity manager itself. */
    static class OwnInitializer implements BeanPostProcessor, PriorityOrdered {
        final AtomicInteger calls = new AtomicInteger();

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof AbstractEntityManagerFactoryBean factory) {
                factory.setEntityManagerInitializer(opened -> calls.incrementAndGet());
            }
            return bean;
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    private final Instances instances = new Instances();
    private final ApplicationContext context =
            instances.start("mandate.ttl=1m", Database.class, Locks.class, OwnInitializer.class);
    private final Locks locks = context.getBean(Locks.class);
    private final TransactionalGuards guards = context.getBean(TransactionalGuards.class);
    private final JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(
            context.getBean(DriverManagerDataSource.class).getUrl()));

    @AfterEach
    void stop() {
        instances.close();
    }

    private void fence() {
        guards.of(CurrentTerm.get().election()).fence(CurrentTerm.get());
    }

    private boolean refreshes(Runnable afterLoading) {
        other.update("MERGE INTO Account (id, rate) KEY (id) VALUES (1, NULL)");
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            Account account = view.find(Account.class, 1);
            other.update("UPDATE Account SET rate = 30");
            afterLoading.run();
            return account.rate != null;
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    /** Comes first, because each attribute is logged only once. */
    @Test
    @Order(1)
    void onlyAHolderAfterTheReadCausesARefresh(CapturedOutput log) {
        Runnable call = () -> locks.fenced(this::fence);
        locks.reading();
        assertThat(refreshes(call)).isFalse();
        assertThat(refreshes(call)).isFalse();
        assertThat(context.getBean(OwnInitializer.class).calls).hasValueGreaterThan(1);

        for (int request = 0; request < 2; request++) {
            assertThat(refreshes(() -> {
                        CompletableFuture.runAsync(call).join();
                        call.run();
                    }))
                    .isTrue();
        }
        assertThat(log.getAll()).containsOnlyOnce("fence-replaced-attribute").contains("Account.rate");
    }

    @Test
    void aLockThatIsAlsoUsedWithoutAFenceAlwaysCausesOne() {
        assertThat(refreshes(() -> locks.mixed(1, this::fence))).isFalse();

        locks.mixed(2, () -> {});

        assertThat(refreshes(() -> locks.mixed(1, this::fence))).isTrue();
    }
}
