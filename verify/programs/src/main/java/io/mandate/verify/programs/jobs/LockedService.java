package io.mandate.verify.programs.jobs;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.WithLock;
import io.mandate.verify.programs.Applications;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

/** With a pool of 4, one job runs its pieces within a {@code @WithLock} service, and another job calls that service. */
@EnableAutoConfiguration
class LockedService {
    private final CompletableFuture<Boolean> isLocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> refundWaits = new CompletableFuture<>();
    private final JdbcTemplate jdbc;
    private final Ledger ledger;

    static class Ledger {
        @WithLock(name = "ledger", timeout = "10m")
        public void locked(Runnable work) {
            work.run();
        }
    }

    LockedService(JdbcTemplate jdbc, Ledger ledger) {
        this.jdbc = jdbc;
        this.ledger = ledger;
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        Applications.shop(args[0], LockedService.class, Ledger.class)
                .properties("spring.datasource.hikari.maximum-pool-size=4")
                .run();
        boolean ends = Shop.comes(() -> shop.booked("ledger").size() >= 2);
        System.out.println("the jobs " + (ends ? "end" : "hang") + " with " + shop.booked("ledger"));
        Shop.end();
    }

    @GuardedJob(name = "close", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void close(Pieces pieces) {
        ledger.locked(() -> {
            isLocked.complete(true);
            refundWaits.join();
            pieces.once("close", () -> jdbc.update(Shop.BOOK, "ledger", "close"));
        });
    }

    @GuardedJob(name = "refund", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void refund(Pieces pieces) {
        isLocked.join();
        pieces.once("refund", () -> {
            refundWaits.complete(true);
            ledger.locked(() -> jdbc.update(Shop.BOOK, "ledger", "refund"));
        });
    }
}
