package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.election.DistributedLock;
import io.mandate.election.LockHandle;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.Elections;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The check fails a job whose lock is younger than what its transaction sees, and no other. */
@Tag("servers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class CheckOfLateLocksTest {
    private static final String LATE = "takes the lock ledger after its transaction has begun a snapshot";
    private static final String EARLY = "the undisturbed runs have passed";

    @AutoClose
    private final Shop shop = new Shop(Database.MYSQL);

    /** Ends the check after its undisturbed runs, which are those that judge the locks. */
    private static String verdict(Shop shop, String job, Consumer<Pieces> body) {
        AtomicInteger runs = new AtomicInteger();
        return catchThrowable(() -> shop.verify(
                        job,
                        body,
                        () -> assertThat(runs.incrementAndGet()).as(EARLY).isOne()))
                .getMessage();
    }

    private void underPlainLock(Runnable work) {
        try (DistributedLock lock =
                        shop.context.getBean(Elections.class).named("ledger").lock();
                LockHandle held = lock.acquireAsync().join()) {
            assertThat(held.term().remaining()).isPositive();
            work.run();
        }
    }

    @Test
    void aLockAfterAQueryFails() {
        assertThat(verdict(shop, "jdbc", none -> {
                    shop.billed();
                    shop.services.lockedOnly(shop::billed);
                }))
                .contains(LATE, "Shop$Services.lockedOnly", "a piece");
        assertThat(verdict(shop, "jdbc", none -> {
                    shop.billed();
                    underPlainLock(shop::billed);
                }))
                .contains(LATE, "\"SELECT customer FROM invoice");
    }

    @Test
    void aLockAfterAnEntityFailsAtReadCommittedToo() {
        try (Shop readCommitted = new Shop(Database.H2)) {
            assertThat(verdict(readCommitted, "jpa", none -> {
                        readCommitted.insert(readCommitted.jdbc, 1);
                        readCommitted.invoices.findAll();
                        readCommitted.services.lockedOnly(() -> {});
                    }))
                    .contains(LATE);
            assertThat(verdict(readCommitted, "jpa", none -> {
                        readCommitted.billed();
                        readCommitted.services.lockedOnly(readCommitted::billed);
                    }))
                    .contains(EARLY);
        }
    }

    /** The last step proves that there was no snapshot: the locked work sees what another session has just written. */
    @Test
    void theFenceWritesLockingReadsAndNewEntitiesBeginNoSnapshot(CapturedOutput log) {
        shop.jdbc.execute("CREATE TABLE deposit (id INT)");
        JdbcTemplate other = new JdbcTemplate(
                new DriverManagerDataSource(shop.context.getEnvironment().getRequiredProperty("url")));

        String verdict = verdict(shop, "jpa", none -> {
            shop.insert(shop.jdbc, 1);
            shop.save(2);
            shop.jdbc.queryForList("SELECT customer FROM invoice FOR UPDATE");
            shop.jdbc.queryForList("SELECT LAST_INSERT_ID()");
            other.update("INSERT INTO deposit VALUES (1)");
            shop.services.lockedFirst(() -> assertThat(shop.jdbc.queryForList("SELECT id FROM deposit"))
                    .isEqualTo(other.queryForList("SELECT id FROM deposit")));
        });

        assertThat(verdict).contains(EARLY);
        assertThat(log.getAll()).doesNotContain("read-before-lock");
    }

    @Test
    void aPieceAFenceAndATransactionOfItsOwnEachMendALateLock() {
        assertThat(verdict(shop, "jdbc-pieces", pieces -> {
                    shop.billed();
                    pieces.once("first", () -> shop.services.lockedOnly(shop::billed));
                    pieces.once("second", () -> underPlainLock(shop::billed));
                }))
                .contains(EARLY);
        assertThat(verdict(shop, "jpa", none -> {
                    shop.billed();
                    shop.services.locked(1, shop::billed);
                    underPlainLock(() -> shop.services.apart(shop::billed));
                    shop.billed();
                }))
                .contains(EARLY);
    }
}
