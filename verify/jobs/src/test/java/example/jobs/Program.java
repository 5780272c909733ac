package example.jobs;

import io.mandate.election.job.Pieces;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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
        /** The job only logs the write, because it cannot be sure of it. The check names it. */
        LOGGED
    }

    enum Route {
        REQUIRED(Verdict.HOLDS),
        SUPPORTS(Verdict.HOLDS),
        NESTED(Verdict.HOLDS),
        BEFORE_COMMIT(Verdict.HOLDS),
        READ_THEN_LOCK(Verdict.HOLDS),
        REQUIRES_NEW(Verdict.REFUSED),
        NOT_SUPPORTED(Verdict.REFUSED),
        AFTER_COMMIT(Verdict.REFUSED),
        OWN_CONNECTION(Verdict.REFUSED),
        SECOND_DATA_SOURCE(Verdict.REFUSED),
        OTHER_THREAD(Verdict.LOGGED),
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
                boolean jpa = (bits & 1) != 0;
                // Hibernate has no savepoints, and the shop's TransactionalGuards use JPA's manager.
                if (route != (jpa ? Route.NESTED : Route.READ_THEN_LOCK)) {
                    all.add(new Program(jpa, (bits & 2) != 0, route, (bits & 4) != 0));
                }
            }
        }
        return all;
    }

    String job() {
        return manager() + (inPieces ? "-pieces" : "");
    }

    private String manager() {
        return jpa ? "jpa" : "jdbc";
    }

    void run(Shop shop, Pieces pieces) {
        pieces.once("first", () -> bill(shop, 1));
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
            shop.insert(shop.jdbc, customer);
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
