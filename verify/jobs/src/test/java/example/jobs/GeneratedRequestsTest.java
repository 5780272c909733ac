package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import io.mandate.testkit.internal.StoppedTerm;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Requests that count under a lock and a fence, and are overtaken by another request just before they get the lock. */
@Tag("servers")
class GeneratedRequestsTest {
    enum EarlyRead {
        NONE,
        BEFORE_TRANSACTION,
        IN_TRANSACTION,
        UNDER_OTHER_LOCK
    }

    record Request(boolean jpa, boolean openInView, boolean hasSnapshot, boolean catches, EarlyRead read) {
        static List<Request> all() {
            List<Request> all = new ArrayList<>();
            for (EarlyRead read : EarlyRead.values()) {
                IntStream.range(0, 16)
                        .forEach(bits -> all.add(
                                new Request((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0, (bits & 8) != 0, read)));
            }
            return all;
        }

        void serve(Shop shop, Runnable overtake) {
            EntityManagerFactory factory = shop.context.getBean(EntityManagerFactory.class);
            TransactionTemplate transaction =
                    new TransactionTemplate(shop.context.getBean(PlatformTransactionManager.class));
            transaction.setIsolationLevel(
                    hasSnapshot
                            ? TransactionDefinition.ISOLATION_REPEATABLE_READ
                            : TransactionDefinition.ISOLATION_READ_COMMITTED);
            try (EntityManager view = factory.createEntityManager()) {
                if (openInView) {
                    TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
                }
                if (read == EarlyRead.BEFORE_TRANSACTION) {
                    load(shop);
                }
                transaction.executeWithoutResult(status -> count(shop, overtake));
            } finally {
                TransactionSynchronizationManager.unbindResourceIfPossible(factory);
            }
        }

        private void count(Shop shop, Runnable overtake) {
            if (read == EarlyRead.IN_TRANSACTION) {
                load(shop);
            } else if (read == EarlyRead.UNDER_OTHER_LOCK) {
                shop.services.locked(2, () -> load(shop));
            }
            overtake.run();
            try {
                shop.services.locked(1, () -> increment(shop));
            } catch (ConcurrencyFailureException conflict) {
                if (!catches) {
                    throw conflict;
                }
            }
        }

        private int load(Shop shop) {
            return jpa ? shop.invoices.findAll().get(0).customer : shop.billed().get(0);
        }

        private void increment(Shop shop) {
            if (jpa) {
                shop.invoices.findAll().get(0).customer++;
            } else {
                shop.jdbc.update("UPDATE invoice SET customer = ?", load(shop) + 1);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void eachRequestCountsOnceOrFailsAsAConflict(Database database) {
        try (Shop shop = new Shop(database)) {
            shop.save(0);
            Request plain = new Request(false, false, false, false, EarlyRead.NONE);
            int conflicts = 0;
            for (Request request : Request.all()) {
                int expected = shop.billed().get(0) + 2;
                try {
                    request.serve(
                            shop,
                            () -> CompletableFuture.runAsync(() -> plain.serve(shop, () -> {}), shop.pool)
                                    .join());
                } catch (DataAccessException | UnexpectedRollbackException conflict) {
                    // A request that has swallowed its conflict fails at the commit.
                    assertThat(request.catches || conflict instanceof ConcurrencyFailureException)
                            .isTrue();
                    assertThat(request.hasSnapshot)
                            .as("%s: %s", request, conflict)
                            .isTrue();
                    conflicts++;
                    expected--;
                }
                assertThat(shop.billed()).as("%s", request).containsExactly(expected);
            }
            System.out.printf(
                    "%s: %d requests, %d conflicts%n", database, Request.all().size(), conflicts);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void anEvictedHolderGetsTheGuardsVerdictWhereverItWakes(Database database) {
        try (Shop shop = new Shop(database)) {
            for (String manager : List.of("jpa", "jdbc")) {
                assertEvicted(shop, manager, () -> shop.insert(shop.jdbc, 1));
                assertEvicted(shop, manager, () -> {});
            }
        }
    }

    private static void assertEvicted(Shop shop, String manager, Runnable afterWaking) {
        DataSource pool = shop.jdbc.getDataSource();
        JdbcGuard plain = JdbcGuard.on(pool).resource("ledger").build();
        TransactionalGuard guard =
                new TransactionalGuard(plain, pool, shop.context.getBean(manager, PlatformTransactionManager.class));
        Term paused = termThatNeverEnds(shop);

        assertThatThrownBy(() -> shop.inTransaction(manager, Propagation.REQUIRED, () -> {
                    guard.fence(paused);
                    plain.update(termThatNeverEnds(shop), connection -> "");
                    afterWaking.run();
                }))
                .as(manager)
                .isInstanceOf(StaleTokenException.class);
    }

    private static Term termThatNeverEnds(Shop shop) {
        try (LockHandle lock = shop.context
                .getBean(Elections.class)
                .named("ledger")
                .lock()
                .acquireAsync()
                .join()) {
            return StoppedTerm.of(lock.term());
        }
    }
}
