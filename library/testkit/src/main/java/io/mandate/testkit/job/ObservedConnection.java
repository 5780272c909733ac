package io.mandate.testkit.job;

import io.mandate.election.internal.Proxies;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.jdbc.Callers;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a JDBC connection during a {@link JobCheck}, and reports each statement and commit to the simulated
 * {@link Instance} that opened it, which may pause or crash at that point. It also records the writes of each committed
 * transaction in which no guard has recorded an operation, because a successor may repeat those.
 */
final class ObservedConnection {
    final Connection proxy;
    private final Connection real;
    private final Instance owner;
    private final boolean isDeclared = Unguarded.isDeclared();
    private final List<Step> uncommitted = new ArrayList<>();

    ObservedConnection(Connection real, Instance owner) {
        this.real = real;
        this.owner = owner;
        this.proxy = Proxies.of(Connection.class, this::ofConnection);
    }

    private @Nullable Object ofConnection(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        Object first = arguments.length == 0 ? null : arguments[0];
        boolean commits = name.equals("commit")
                || (name.equals("setAutoCommit") && Boolean.TRUE.equals(first) && !uncommitted.isEmpty());
        if (commits) {
            step("COMMIT");
        } else if (name.equals("rollback") && first == null) {
            uncommitted.clear();
        }
        Object result = Proxies.forward(real, method, arguments);
        if (commits) {
            committed();
        }
        return result instanceof Statement statement
                ? Proxies.of(method.getReturnType(), ofStatement(statement, first instanceof String sql ? sql : ""))
                : result;
    }

    private Proxies.Calls ofStatement(Statement statement, String prepared) {
        StringJoiner batch = new StringJoiner("; ").setEmptyValue(prepared);
        return (method, arguments) -> {
            String name = method.getName();
            String given = arguments.length > 0 && arguments[0] instanceof String sql ? sql : null;
            if (name.equals("addBatch") && given != null) {
                batch.add(given);
            }
            if (!name.startsWith("execute")) {
                return name.equals("getConnection") ? proxy : Proxies.forward(statement, method, arguments);
            }
            Step step = step(given == null ? batch.toString() : given);
            Object result = Proxies.forward(statement, method, arguments);
            if (!Callers.isIdGenerator()) {
                uncommitted.add(step);
            }
            if (real.getAutoCommit()) {
                committed();
            }
            return result;
        };
    }

    private Step step(String sql) throws SQLException, InterruptedException {
        Step step = new Step(sql, Callers.inApplication(), isDeclared);
        try {
            owner.before(step);
        } catch (SQLException crashed) {
            // The database does so for a client that has gone.
            uncommitted.clear();
            if (!real.getAutoCommit()) {
                real.rollback();
            }
            throw crashed;
        }
        return step;
    }

    private void committed() {
        if (uncommitted.stream().noneMatch(Step::recordsOperation)) {
            owner.escaped(uncommitted.stream().filter(Step::writes).toList());
        }
        uncommitted.clear();
    }
}
