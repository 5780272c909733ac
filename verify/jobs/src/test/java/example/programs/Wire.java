package example.programs;

import io.mandate.election.internal.Proxies;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Stands between an application's pools and the driver. It records the job's statements, and can freeze it. */
final class Wire {
    /** A freeze before a statement or commit. */
    record Freeze(
            AtomicInteger stepsLeft,
            boolean countsGuard,
            CompletableFuture<Boolean> reached,
            CompletableFuture<Boolean> thawed) {
        Freeze(int step, boolean countsGuard) {
            this(new AtomicInteger(step), countsGuard, new CompletableFuture<>(), new CompletableFuture<>());
        }

        void hold() {
            reached.complete(true);
            thawed.join();
        }
    }

    /** The statements and commits that the guard has not issued. */
    final List<String> statements = new CopyOnWriteArrayList<>();

    private volatile Freeze freeze = new Freeze(0, true);

    /** Counts the steps of the job and of the guard. Step 0 never comes. */
    Freeze freezeBefore(int step) {
        return plan(new Freeze(step, true));
    }

    Freeze plan(Freeze next) {
        freeze = next;
        return next;
    }

    DataSource to(String url) {
        DataSource driver = new DriverManagerDataSource(url);
        return Proxies.of(DataSource.class, (method, arguments) -> switch (method.getName()) {
            case "getConnection" -> observed(driver.getConnection());
            case "setLoginTimeout" -> null;
            default -> Proxies.forward(driver, method, arguments);
        });
    }

    private Connection observed(Connection real) {
        return Proxies.of(Connection.class, (method, arguments) -> {
            if (method.getName().equals("commit")) {
                step("commit");
            }
            Object result = Proxies.forward(real, method, arguments);
            if (!(result instanceof Statement statement)) {
                return result;
            }
            return Proxies.of(method.getReturnType(), (call, values) -> {
                if (call.getName().startsWith("execute")) {
                    step((real.getAutoCommit() ? "alone: " : "in transaction: ") + textOf(arguments) + textOf(values));
                }
                return Proxies.forward(statement, call, values);
            });
        });
    }

    private static String textOf(Object[] arguments) {
        return arguments.length > 0 && arguments[0] instanceof String sql ? sql : "";
    }

    private void step(String statement) {
        boolean isOfGuard = StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(
                        frame -> frame.getClassName().startsWith("io.mandate.election.internal.jdbc.fence.")));
        if (!isOfGuard) {
            statements.add(statement);
        }
        Freeze present = freeze;
        if ((present.countsGuard || !isOfGuard) && present.stepsLeft.decrementAndGet() == 0) {
            present.hold();
        }
    }
}
