package io.mandate.testkit.job;

import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.sql.SnapshotReads;
import io.mandate.election.internal.shared.Callers;
import io.mandate.election.internal.shared.integration.Snapshots;
import io.mandate.election.job.Unguarded;
import io.mandate.testkit.job.Trace.Cover;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a JDBC connection during a {@link JobCheck}, and reports each statement and commit to the simulated
 * {@link Instance} that opened it, which may pause or crash at that point. It also records the writes of each committed
 * transaction in which no guard has recorded an operation, because a successor may repeat those, and fills the
 * instance's {@link Trace} and {@link LateLocks}.
 */
final class ObservedConnection {
    private static final String LIBRARY = "io.mandate.election.";
    private static final StackWalker STACK = StackWalker.getInstance(
            Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_REFLECT_FRAMES));

    /**
     * The methods whose results count as the database's answer to a statement. Generated keys are excluded, because
     * they differ between any two runs.
     */
    private static final Set<String> ANSWERS = Set.of("getResultSet", "getUpdateCount", "getLargeUpdateCount");

    final Connection proxy;
    private final Connection real;
    private final Instance owner;
    private final boolean isDeclared = Unguarded.isDeclared();
    private final List<Step> uncommitted = new ArrayList<>();
    private final List<Trace.Entry> uncommittedEntries = new ArrayList<>();
    private final SnapshotReads reads = new SnapshotReads();
    private boolean isUsedByGuard;

    /**
     * How many locks the run had requested when this transaction's snapshot began, or when the transaction last passed
     * a fence. Only later locks can make the snapshot stale.
     */
    private int earlierLocks;

    ObservedConnection(Connection real, Instance owner) {
        this.real = real;
        this.owner = owner;
        this.proxy = Proxies.of(Connection.class, this::ofConnection);
    }

    private @Nullable Object ofConnection(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        Object first = arguments.length == 0 ? null : arguments[0];
        if (first == SnapshotReads.class) {
            return name.equals("unwrap") ? reads : true;
        }
        boolean commits = name.equals("commit")
                || (name.equals("setAutoCommit") && Boolean.TRUE.equals(first) && !uncommitted.isEmpty());
        if (commits) {
            await(new Step("COMMIT", Callers.inApplication(), isDeclared), !uncommittedEntries.isEmpty());
        } else if (name.equals("rollback") && first == null) {
            transactionEnded();
        }
        Object result = owner.inDatabase(() -> Proxies.forward(real, method, arguments));
        if (commits) {
            committed();
        }
        return result instanceof Statement statement
                ? Proxies.of(
                        method.getReturnType(),
                        new ObservedStatement(statement, first instanceof String sql ? sql : ""))
                : result;
    }

    private final class ObservedStatement implements Proxies.Calls {
        private final Statement statement;
        private final StringJoiner batch;

        /**
         * The calls that have set parameters or built a batch since the last execution. They are replayed to send a
         * write twice.
         */
        private final List<Callable<Object>> preparation = new ArrayList<>();

        /** The trace entry of the last execution, or null if a guard or an id generator sent it. */
        private Trace.@Nullable Entry latest;

        ObservedStatement(Statement statement, String prepared) {
            this.statement = statement;
            this.batch = new StringJoiner("; ").setEmptyValue(prepared);
        }

        @Override
        public @Nullable Object call(Method method, Object[] arguments) throws Exception {
            String name = method.getName();
            String given = arguments.length > 0 && arguments[0] instanceof String sql ? sql : null;
            Callable<Object> forward = () -> Proxies.forward(statement, method, arguments);
            if (name.startsWith("execute")) {
                return execute(given == null ? batch.toString() : given, forward);
            } else if (name.equals("getConnection")) {
                return proxy;
            } else if (name.equals("addBatch") && given != null) {
                batch.add(given);
            }
            if (owner.doublesWrites && name.matches("set.*|addBatch|clearBatch")) {
                preparation.add(forward);
            }
            boolean isOutParameter = name.startsWith("get") && arguments.length > 0;
            return ANSWERS.contains(name) || isOutParameter ? answer(forward, latest) : forward.call();
        }

        private @Nullable Object execute(String sql, Callable<Object> forward) throws Exception {
            Step step = new Step(sql, Callers.inApplication(), isDeclared);
            boolean reservesIds = Callers.isIdGenerator();
            boolean isOfGuard = isSentByLibrary();
            isUsedByGuard |= isOfGuard;
            Trace.Entry entry = isOfGuard || reservesIds ? null : owner.trace.add(step);
            latest = entry;
            await(step, entry != null);
            followLocks(step, entry != null);
            Object result = answer(forward, entry);
            if (entry != null) {
                reads.sent(sql, real);
                uncommittedEntries.add(entry);
                if (owner.doublesWrites && step.writes() && !isDeclared) {
                    for (Callable<Object> call : preparation) {
                        call.call();
                    }
                    forward.call();
                }
            }
            preparation.clear();
            if (!reservesIds) {
                uncommitted.add(step);
            }
            if (real.getAutoCommit()) {
                committed();
            }
            return result;
        }
    }

    /**
     * Makes a JDBC call, and records its result or SQLState in the trace entry, unless the entry is null. A result set
     * is wrapped, so that the values are recorded as the application fetches them.
     */
    private @Nullable Object answer(Callable<Object> call, Trace.@Nullable Entry entry) throws Exception {
        if (entry == null) {
            return owner.inDatabase(call);
        }
        Object result;
        try {
            result = owner.inDatabase(call);
        } catch (SQLException refused) {
            entry.answered(refused.getSQLState());
            throw refused;
        }
        if (!(result instanceof ResultSet rows)) {
            entry.answered(result);
            return result;
        }
        return Proxies.like(rows, ResultSet.class, (method, arguments) -> {
            Callable<Object> forward = () -> Proxies.forward(rows, method, arguments);
            boolean isValue = method.getName().startsWith("get") && arguments.length > 0;
            if (!isValue && !method.getName().equals("next")) {
                return forward.call();
            }
            Object value = owner.inDatabase(forward);
            entry.answered(value);
            return value;
        });
    }

    /**
     * Returns whether a guard is sending the current statement. Guards use the application's connection, so only the
     * call stack can tell: the library calls its own statements directly, and relays the application's calls by
     * reflection.
     */
    private static boolean isSentByLibrary() {
        List<? extends Class<?>> callers = STACK.walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                .takeWhile(type -> type.getNestHost() == ObservedConnection.class
                        || type == Instance.class
                        || type.getClassLoader() == null
                        || Proxy.isProxyClass(type)
                        || type.getName().startsWith(LIBRARY)
                        || type.getName().startsWith("jdk."))
                .toList());
        return IntStream.range(1, callers.size())
                .anyMatch(i -> Proxy.isProxyClass(callers.get(i - 1))
                        && callers.get(i).getName().startsWith(LIBRARY));
    }

    /**
     * Reports a statement of the application whose snapshot is older than a lock. Locks that were requested before the
     * transaction passed a fence do not count, because a fence fails if the snapshot lacks a write of the lock's last
     * holder.
     */
    private void followLocks(Step step, boolean isOfApplication) throws SQLException {
        int locks = owner.locks.count();
        if (locks == earlierLocks) {
            return;
        }
        if (step.passesFence() || !Snapshots.hasBegun(proxy)) {
            earlierLocks = locks;
        } else if (isOfApplication && (step.writes() || SnapshotReads.usesSnapshot(step.sql()))) {
            owner.locks.usesSnapshot(step, earlierLocks);
        }
    }

    private void await(Step step, boolean isOwn) throws SQLException, InterruptedException {
        try {
            owner.before(step, isOwn);
        } catch (SQLException crashed) {
            // Roll back, as the database does when a client has died.
            transactionEnded();
            if (!real.getAutoCommit()) {
                real.rollback();
            }
            throw crashed;
        }
    }

    private void committed() {
        Cover cover = isUsedByGuard ? Cover.SESSION : Cover.NONE;
        if (uncommitted.stream().anyMatch(Step::recordsOperation)) {
            cover = Cover.RECORD;
            owner.trace.recorded();
        } else {
            cover = uncommitted.stream().anyMatch(Step::passesFence) ? Cover.FENCE : cover;
            owner.escaped(uncommitted.stream().filter(Step::writes).toList());
        }
        for (Trace.Entry entry : uncommittedEntries) {
            entry.cover = cover;
        }
        transactionEnded();
    }

    private void transactionEnded() {
        uncommitted.clear();
        uncommittedEntries.clear();
        reads.transactionEnded();
    }
}
