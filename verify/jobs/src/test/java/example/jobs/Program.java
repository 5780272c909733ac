package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.job.Pieces;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The body of a guarded job, which bills customer 1 directly and customer 2 by some route.
 *
 * @param catches whether it swallows what the route throws
 */
record Program(boolean jpa, boolean inPieces, Route route, boolean catches) {
    enum Verdict {
        HOLDS,
        REFUSED,
        /** The job cannot know of the write, and the check names it. */
        NAMED
    }

    enum Route {
        REQUIRED(Verdict.HOLDS),
        SUPPORTS(Verdict.HOLDS),
        NESTED(Verdict.HOLDS),
        BEFORE_COMMIT(Verdict.HOLDS),
        READ_THEN_LOCK(Verdict.HOLDS),
        /** A crash loses a listener's write, as it does without a guard. It never happens twice. */
        AFTER_COMMIT(Verdict.HOLDS),
        AFTER_COMMIT_ON_SAME_CONNECTION(Verdict.HOLDS),
        BETWEEN_PIECES(Verdict.HOLDS),
        TENANT_BEFORE_PIECE(Verdict.HOLDS),
        SCRIPT(Verdict.HOLDS),
        TENANT_WITHIN(Verdict.REFUSED),
        SCRIPT_THAT_COMMITS(Verdict.REFUSED),
        PARALLEL_STREAM(Verdict.REFUSED),
        REQUIRES_NEW(Verdict.REFUSED),
        NOT_SUPPORTED(Verdict.REFUSED),
        OWN_CONNECTION(Verdict.REFUSED),
        SECOND_DATA_SOURCE(Verdict.REFUSED),
        OTHER_THREAD(Verdict.NAMED),
        SPRINGS_EXECUTOR(Verdict.REFUSED),
        ASYNC(Verdict.REFUSED);

        final Verdict expected;

        Route(Verdict expected) {
            this.expected = expected;
        }
    }

    static List<Program> all() {
        List<Program> all = new ArrayList<>();
        for (Route route : Route.values()) {
            for (int bits = 0; bits < 8; bits++) {
                Program program = new Program((bits & 1) != 0, (bits & 2) != 0, route, (bits & 4) != 0);
                if (program.isPossible()) {
                    all.add(program);
                }
            }
        }
        return all;
    }

    /** Hibernate has no savepoints, the shop's TransactionalGuards use JPA's manager, and its tenants use JDBC. */
    private boolean isPossible() {
        return switch (route) {
            case NESTED, TENANT_WITHIN, AFTER_COMMIT_ON_SAME_CONNECTION -> !jpa;
            case READ_THEN_LOCK -> jpa;
            case TENANT_BEFORE_PIECE -> !jpa && inPieces;
            case BETWEEN_PIECES -> inPieces && !catches;
            default -> true;
        };
    }

    /** @param wasDisturbed false if the run has met no pause and no crash */
    void assertEffect(Shop shop, boolean wasDisturbed) {
        if (route == Route.TENANT_BEFORE_PIECE) {
            assertThat(List.of(shop.billed(), shop.billedByTenant())).containsExactly(List.of(1), List.of(2));
        } else if (wasDisturbed && route.name().startsWith("AFTER_COMMIT")) {
            assertThat(shop.billed()).isIn(List.of(1), List.of(1, 2));
        } else {
            assertThat(shop.billed()).containsExactly(1, 2);
        }
    }

    String job() {
        return manager() + (inPieces ? "-pieces" : "");
    }

    private String manager() {
        return route.name().startsWith("TENANT") ? "tenants" : jpa ? "jpa" : "jdbc";
    }

    void run(Shop shop, Pieces pieces) {
        pieces.once("first", () -> bill(shop, 1));
        if (route == Route.BETWEEN_PIECES) {
            billBetweenPieces(shop);
        } else if (route == Route.TENANT_BEFORE_PIECE) {
            shop.asTenant(() -> billInPiece(shop, pieces));
        } else {
            billInPiece(shop, pieces);
        }
    }

    /**
     * Each attempt repeats this, so it reads first. Without a fence, a leader that was paused then would bill again.
     */
    private void billBetweenPieces(Shop shop) {
        shop.inTransaction(manager(), Propagation.REQUIRED, () -> {
            shop.billed();
            shop.inTransaction(manager(), Propagation.REQUIRES_NEW, () -> {
                if (!shop.billed().contains(2)) {
                    bill(shop, 2);
                }
            });
        });
    }

    private static void billInStream(Runnable bill) {
        Thread own = Thread.currentThread();
        CompletableFuture<Void> tried = new CompletableFuture<>();
        IntStream.range(0, 2).parallel().forEach(each -> {
            if (Thread.currentThread() == own) {
                tried.join();
            } else if (!tried.isDone()) {
                try {
                    bill.run();
                } finally {
                    tried.complete(null);
                }
            }
        });
    }

    private void billInPiece(Shop shop, Pieces pieces) {
        pieces.once("second", () -> {
            try {
                billByRoute(shop, () -> bill(shop, 2));
            } catch (RuntimeException | SQLException failure) {
                if (!catches) {
                    throw new IllegalStateException(failure);
                }
            }
        });
    }

    private void bill(Shop shop, int customer) {
        if (jpa) {
            shop.save(customer);
        } else {
            shop.insert(manager().equals("tenants") ? shop.routed : shop.jdbc, customer);
        }
    }

    private void billByRoute(Shop shop, Runnable bill) throws SQLException {
        switch (route) {
            case BEFORE_COMMIT ->
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        bill.run();
                    }
                });
            case AFTER_COMMIT ->
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        if (status == STATUS_COMMITTED) {
                            shop.inTransaction(manager(), Propagation.REQUIRES_NEW, bill);
                        }
                    }
                });
            case AFTER_COMMIT_ON_SAME_CONNECTION ->
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        bill.run();
                    }
                });
            case TENANT_BEFORE_PIECE -> bill.run();
            case TENANT_WITHIN -> shop.asTenant(bill);
            case PARALLEL_STREAM -> billInStream(bill);
            // MySQL's drivers take only one statement at a time.
            case SCRIPT ->
                shop.jdbc.execute(shop.textThatBills(2)
                        + (shop.database.name().startsWith("M") ? " /* ; END; */" : "; SELECT 'END;'"));
            case SCRIPT_THAT_COMMITS ->
                shop.jdbc.execute(
                        shop.textThatBills(2) + (shop.database.name().startsWith("P") ? "; END;" : "; COMMIT;"));
            case READ_THEN_LOCK -> {
                shop.invoices.findAll();
                shop.services.locked(2, bill);
            }
            case OWN_CONNECTION -> {
                try (Connection own = shop.context.getBean(DataSource.class).getConnection()) {
                    shop.insert(new JdbcTemplate(new SingleConnectionDataSource(own, true)), 2);
                }
            }
            case SECOND_DATA_SOURCE ->
                shop.insert(new JdbcTemplate(shop.context.getBean("second", DataSource.class)), 2);
            case OTHER_THREAD ->
                CompletableFuture.runAsync(bill, task -> new Thread(task).start())
                        .join();
            case SPRINGS_EXECUTOR ->
                CompletableFuture.runAsync(
                                () -> bill(shop, 2), shop.context.getBean("applicationTaskExecutor", Executor.class))
                        .join();
            case ASYNC -> shop.services.saveLater(shop, jpa, 2).join();
            default -> shop.inTransaction(manager(), Propagation.valueOf(route.name()), bill);
        }
    }
}
