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
import java.sql.SQLException;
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

/** Requests that count under a lock and a fence, and are overtaken by another holder just before they get the lock. */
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

    /** Who adds 1 between a request's early read and its lock. */
    enum Rival {
        REQUEST,
        FROZEN_BEFORE_COMMIT,
        FROZEN_IN_SAVEPOINT,
        /** Holds the lock in this process. No fence can tell that a snapshot lacks its write. */
        WITHOUT_FENCE;

        /** Returns what the rival does when the request is about to take its lock. */
        Runnable prepare(Shop shop) throws SQLException {
            if (this == FROZEN_BEFORE_COMMIT || this == FROZEN_IN_SAVEPOINT) {
                return new OtherHolder(shop, 1, this == FROZEN_IN_SAVEPOINT)::commit;
            }
            OtherHolder.observe(shop);
            return () ->
                    CompletableFuture.runAsync(() -> count(shop), shop.pool).join();
        }

        private void count(Shop shop) {
            if (this == REQUEST) {
                new Request(false, false, false, false, EarlyRead.NONE).serve(shop, () -> {});
                return;
            }
            LockHandle lock = OtherHolder.lock(shop, 1);
            shop.jdbc.update("UPDATE invoice SET customer = customer + 1");
            lock.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void eachRequestCountsOnceOrFailsAsAConflict(Database database) throws SQLException {
        try (Shop shop = new Shop(database)) {
            shop.save(0);
            for (Rival rival : Rival.values()) {
                List<Request> requests = Request.all().stream()
                        .filter(request -> rival != Rival.WITHOUT_FENCE || !request.hasSnapshot)
                        .toList();
                int conflicts = 0;
                for (Request request : requests) {
                    conflicts += isConflict(shop, request, rival) ? 1 : 0;
                }
                System.out.printf("%s, %s: %d requests, %d conflicts%n", database, rival, requests.size(), conflicts);
            }
        }
    }

    private static boolean isConflict(Shop shop, Request request, Rival rival) throws SQLException {
        int before = shop.billed().get(0);
        boolean isConflict = false;
        try {
            request.serve(shop, rival.prepare(shop));
        } catch (DataAccessException | UnexpectedRollbackException conflict) {
            // A request that has swallowed its conflict fails at the commit.
            assertThat(request.catches || conflict instanceof ConcurrencyFailureException)
                    .isTrue();
            assertThat(request.hasSnapshot).as("%s: %s", request, conflict).isTrue();
            isConflict = true;
        }
        assertThat(shop.billed()).as("%s after %s", request, rival).containsExactly(before + (isConflict ? 1 : 2));
        return isConflict;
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
