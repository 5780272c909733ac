package example.jobs;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.metrics.IMetricsTracker;
import io.mandate.election.LockHandle;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;

/** Correct programs that read before their lock, and that its fence must leave as they are. */
@Tag("servers")
class UndisturbedRequestsTest {
    /** Whether an entity that differs from its row on purpose still does so after a fence. */
    private static boolean keepsItsEntity(Shop shop, int isolation) {
        TransactionTemplate transaction =
                new TransactionTemplate(shop.context.getBean(PlatformTransactionManager.class));
        transaction.setIsolationLevel(isolation);
        AtomicBoolean kept = new AtomicBoolean();
        transaction.executeWithoutResult(status -> {
            Invoice invoice = shop.invoices.findAll().get(0);
            int loaded = invoice.customer;
            shop.jdbc.update("UPDATE invoice SET customer = customer + 1");
            shop.services.locked(1, () -> kept.set(invoice.customer == loaded));
            if (!kept.get()) {
                status.setRollbackOnly();
            }
        });
        return kept.get();
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL", "MYSQL", "MARIADB"})
    void aHolderThatHadFinishedBeforeTheReadLeavesEntitiesAlone(Database database) throws SQLException {
        int readCommitted = TransactionDefinition.ISOLATION_READ_COMMITTED;
        try (Shop shop = new Shop(database)) {
            shop.save(0);
            assertThat(keepsItsEntity(shop, readCommitted)).as("no holder").isTrue();
            assertThat(keepsItsEntity(shop, readCommitted)).as("this process").isTrue();

            new OtherHolder(shop, 1, false).commit();
            OtherHolder.observe(shop);
            assertThat(keepsItsEntity(shop, readCommitted))
                    .as("another process, which only PostgreSQL can rule out")
                    .isEqualTo(database == Database.POSTGRESQL);
            assertThat(keepsItsEntity(shop, readCommitted)).as("a repetition").isTrue();

            if (database != Database.H2) {
                new OtherHolder(shop, 1, false).commit();
                assertThat(keepsItsEntity(shop, TransactionDefinition.ISOLATION_REPEATABLE_READ))
                        .as("another process, before a snapshot")
                        .isTrue();
            }
        }
    }

    @Test
    void theStarterLearnsOfOtherProcessesByItself() throws SQLException {
        try (Shop shop = new Shop(Database.POSTGRESQL)) {
            shop.save(0);
            new OtherHolder(shop, 1, false).commit();
            AtomicInteger questions = new AtomicInteger();
            shop.context
                    .getBean(HikariDataSource.class)
                    .setMetricsTrackerFactory((pool, state) -> new IMetricsTracker() {
                        @Override
                        public void recordConnectionUsageMillis(long millis) {
                            questions.addAndGet(Thread.currentThread().getName().equals("mandate-commits") ? 1 : 0);
                        }
                    });

            eventually("a question has begun after the commit", () -> questions.get() >= 2);

            assertThat(keepsItsEntity(shop, TransactionDefinition.ISOLATION_READ_COMMITTED))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void aBatchLoadsEachEntityOnce(Database database) {
        int count = 50;
        try (Shop shop = new Shop(database)) {
            IntStream.range(0, count).forEach(customer -> shop.insert(shop.jdbc, customer));
            Statistics statistics = shop.context
                    .getBean(EntityManagerFactory.class)
                    .unwrap(SessionFactory.class)
                    .getStatistics();
            statistics.setStatisticsEnabled(true);

            for (int run = 1; run <= 2; run++) {
                shop.inTransaction(
                        "jpa",
                        Propagation.REQUIRED,
                        () -> shop.invoices
                                .findAll()
                                .forEach(invoice -> shop.services.locked(invoice.customer, () -> {})));
                assertThat(statistics.getEntityLoadCount()).isEqualTo((long) run * count);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void anAtomicUpdateMayFollowAnOldSnapshotIfTheGuardSaysSo(Database database) throws SQLException {
        try (Shop shop = new Shop(database)) {
            shop.save(0);
            TransactionalGuard guard =
                    shop.context.getBean(TransactionalGuards.class).of("customer-1");

            Runnable refused = countingAfterAnotherHolder(shop, guard, "first");
            assertThatThrownBy(refused::run)
                    .isInstanceOf(ConcurrencyFailureException.class)
                    .hasMessageContaining("acceptingOldSnapshots()");
            countingAfterAnotherHolder(shop, guard.acceptingOldSnapshots(), "second")
                    .run();
            countingAfterAnotherHolder(shop, guard.acceptingOldSnapshots(), "second")
                    .run();

            assertThat(shop.billed())
                    .as("three other holders and one operation")
                    .containsExactly(4);
        }
    }

    private static Runnable countingAfterAnotherHolder(Shop shop, TransactionalGuard guard, String operation)
            throws SQLException {
        OtherHolder other = new OtherHolder(shop, 1, false);
        return () -> {
            LockHandle lock = OtherHolder.lock(shop, 1);
            try (lock) {
                shop.inTransaction("jpa", Propagation.REQUIRED, () -> {
                    shop.billed();
                    other.commit();
                    guard.runOnce(
                            lock.term(),
                            operation,
                            () -> shop.jdbc.update("UPDATE invoice SET customer = customer + 1"));
                });
            }
        };
    }
}
