package io.mandate.verify.programs.jobs;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.verify.programs.Applications;
import io.mandate.verify.programs.Programs;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.support.TransactionTemplate;

/** Jobs give exports to an {@code @Async} service, whose transactions only read but are not marked as read-only. */
@EnableAsync
@EnableAutoConfiguration
class ReadingTasks {
    private static final CompletableFuture<Boolean> NEXT_SLOT_IS_OVER = new CompletableFuture<>();
    private static final CompletableFuture<Boolean> TERM_IS_OVER = new CompletableFuture<>();
    private static final CompletableFuture<CompletableFuture<String>> LATE_MAIL = new CompletableFuture<>();

    private final AtomicBoolean isExporting = new AtomicBoolean();
    private final JdbcTemplate jdbc;
    private final Exports exports;

    static class Exports {
        private final JdbcTemplate jdbc;
        private final TransactionTemplate transaction;

        Exports(JdbcTemplate jdbc, TransactionTemplate transaction) {
            this.jdbc = jdbc;
            this.transaction = transaction;
        }

        /** Reads, completes {@code hasRead}, and keeps its transaction open until {@code mayEnd} is complete. */
        @Async
        public CompletableFuture<String> export(CompletableFuture<Boolean> hasRead, CompletableFuture<Boolean> mayEnd) {
            transaction.executeWithoutResult(status -> {
                jdbc.execute("SELECT * FROM booking");
                hasRead.complete(true);
                mayEnd.join();
            });
            return CompletableFuture.completedFuture("an export");
        }
    }

    ReadingTasks(JdbcTemplate jdbc, Exports exports) {
        this.jdbc = jdbc;
        this.exports = exports;
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        ApplicationContext context =
                Applications.shop(args[0], ReadingTasks.class, Exports.class).run();
        shop.report("awaited", "last");

        Programs.await(() -> !shop.booked("frequent").isEmpty());
        boolean goesOn = Shop.comes(() -> shop.booked("frequent").size() > 1);
        System.out.println("during a long export, the next slot " + (goesOn ? "runs" : "hangs"));
        NEXT_SLOT_IS_OVER.complete(true);

        context.getBean(ApplicationCandidates.class)
                .in("shop")
                .election()
                .orElseThrow()
                .close();
        TERM_IS_OVER.complete(true);
        System.out.println("after a hand-over, the user gets "
                + LATE_MAIL.get().exceptionally(failure -> "no mail").get());
        Shop.end();
    }

    private CompletableFuture<String> beginExport(CompletableFuture<Boolean> mayEnd) {
        CompletableFuture<Boolean> hasRead = new CompletableFuture<>();
        CompletableFuture<String> export = exports.export(hasRead, mayEnd);
        CompletableFuture.anyOf(hasRead, export).join();
        return export;
    }

    @GuardedJob(name = "awaited", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void awaited() {
        jdbc.update(
                Shop.BOOK,
                "awaited",
                beginExport(CompletableFuture.completedFuture(true)).join());
    }

    @GuardedJob(name = "frequent", fixedRate = "PT0.5S")
    void frequent(Instant slot, Pieces pieces) {
        pieces.once("bill", () -> jdbc.update(Shop.BOOK, "frequent", "an invoice"));
        if (!isExporting.getAndSet(true)) {
            var _ = beginExport(NEXT_SLOT_IS_OVER);
        }
    }

    @GuardedJob(name = "last", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void last(Pieces pieces) {
        pieces.once("bill", () -> jdbc.update(Shop.BOOK, "last", "an invoice"));
        LATE_MAIL.complete(beginExport(TERM_IS_OVER));
    }
}
