package io.mandate.election.internal.jdbc.locks;

import io.mandate.election.Term;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.fence.ReadPoint;
import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.sql.DerivedObjects;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The proxy around each connection of an application with guarded locks, because a lock may be taken in a transaction
 * that has its connection already. Under a lock, a transaction passes that lock's fence just before its first
 * statement, when a framework has chosen the tenant, and a write with auto-commit checks the term. Otherwise the proxy
 * only forwards, and returns the pool's own statements.
 */
public final class LockedConnection {
    /**
     * Bound while a proxy calls below itself, so that of data sources that wrap each other only the outermost fences.
     */
    private static final ScopedValue<Boolean> BELOW = ScopedValue.newInstance();

    private static final Set<String> DERIVING =
            Set.of("createStatement", "prepareStatement", "prepareCall", "getMetaData");

    private final GuardedLocks locks;
    private final DataSource source;
    private final Connection real;
    private final Connection proxy;

    /** Answers as {@link #call} does, but returns statements that lead back here. */
    private Proxies.@Nullable Calls following;

    /** Null until the open transaction has to do with a lock. */
    private @Nullable LockedTransaction transaction;

    private boolean isReadOnly;

    private LockedConnection(GuardedLocks locks, DataSource source, Connection real, Class<? extends Connection> type) {
        this.locks = locks;
        this.source = source;
        this.real = real;
        this.proxy = Proxies.likeWith(real, type, this::call);
    }

    /** Opens a connection behind a proxy of this interface, whose only own method returns that connection. */
    public static Connection open(
            GuardedLocks locks, DataSource source, Callable<Connection> open, Class<? extends Connection> type)
            throws Exception {
        if (BELOW.isBound()) {
            return open.call();
        }
        return new LockedConnection(locks, source, locks.ofThread().isEmpty() ? open.call() : below(open), type).proxy;
    }

    /** Returns the object behind a connection's proxy; empty if it has none, or no transaction. */
    public static Optional<LockedConnection> inTransaction(Connection connection) throws SQLException {
        return connection.isWrapperFor(LockedConnection.class) && !connection.getAutoCommit()
                ? Optional.of(connection.unwrap(LockedConnection.class))
                : Optional.empty();
    }

    /** Puts the rest of the transaction under a lock. */
    public void add(Term term) {
        transaction().add(term);
    }

    public void acceptOldSnapshot(Term term) {
        transaction().acceptOldSnapshot(term);
    }

    /** As {@link LockedTransaction#passAfter}. */
    public boolean passAfter(ReadPoint reads, Term term) {
        return ScopedValue.where(BELOW, true).call(() -> transaction().passAfter(reads, term));
    }

    private LockedTransaction transaction() {
        LockedTransaction open = transaction == null ? new LockedTransaction(locks, source, real) : transaction;
        transaction = open;
        return open;
    }

    private static <T extends @Nullable Object> T below(Callable<T> call) throws Exception {
        return ScopedValue.where(BELOW, true).call(call::call);
    }

    private @Nullable Object call(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        if (arguments.length == 1 && arguments[0] == LockedConnection.class) {
            return name.equals("unwrap") ? this : true;
        } else if (method.getReturnType() == Connection.class && arguments.length == 0) {
            return real;
        } else if (name.equals("setReadOnly")) {
            isReadOnly = (Boolean) arguments[0];
        }
        if (BELOW.isBound() || (transaction == null && locks.ofThread().isEmpty())) {
            return Proxies.forward(real, method, arguments);
        }
        return below(
                () -> DERIVING.contains(name) ? following().call(method, arguments) : underLock(method, arguments));
    }

    private Proxies.Calls following() {
        if (following == null) {
            var _ = new DerivedObjects(
                    real,
                    (method, arguments) -> Proxies.forward(real, method, arguments),
                    calls -> {
                        following = calls;
                        return proxy;
                    },
                    this::ofDerived);
        }
        return Objects.requireNonNull(following);
    }

    private @Nullable Object underLock(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        Callable<Object> forward = () -> Proxies.forward(real, method, arguments);
        LockedTransaction open = transaction;
        if (name.equals("setSavepoint") && !real.getAutoCommit()) {
            Object savepoint = send("SAVEPOINT", forward);
            transaction().savepointSet(savepoint);
            return savepoint;
        } else if (open == null) {
            return forward.call();
        } else if (name.equals("rollback") && arguments.length == 1) {
            open.rolledBackTo(arguments[0]);
        } else if (name.equals("commit") || (name.equals("setAutoCommit") && arguments[0].equals(true))) {
            commit(open, forward);
            return null;
        } else if (name.equals("rollback") || name.equals("close")) {
            try {
                return forward.call();
            } catch (SQLException failure) {
                open.explain(failure);
                throw failure;
            } finally {
                end(open, false);
            }
        }
        return forward.call();
    }

    private void commit(LockedTransaction open, Callable<Object> commit) throws Exception {
        boolean hasCommitted = false;
        try {
            requireCommittable(open);
            commit.call();
            hasCommitted = true;
        } finally {
            end(open, hasCommitted);
        }
    }

    private void requireCommittable(LockedTransaction open) throws Exception {
        try {
            open.requireCommittable(isReadOnly);
        } catch (Exception refused) {
            try {
                real.rollback();
            } catch (SQLException lost) {
                refused.addSuppressed(lost);
            }
            throw refused;
        }
    }

    private void end(LockedTransaction open, boolean hasCommitted) {
        transaction = null;
        open.end(hasCommitted);
    }

    private Proxies.Calls ofDerived(Object target, Object[] madeWith) {
        // A result set sends only writes, whichever query has returned it.
        String prepared = target instanceof Statement && madeWith.length > 0 && madeWith[0] instanceof String sql
                ? sql
                : "UPDATE";
        return (method, arguments) -> {
            boolean sends = target instanceof Statement
                    ? method.getName().startsWith("execute")
                    : target instanceof ResultSet && DerivedObjects.changesRow(method);
            if (!sends || BELOW.isBound()) {
                return Proxies.forward(target, method, arguments);
            }
            String sql = arguments.length > 0 && arguments[0] instanceof String given ? given : prepared;
            return below(() -> send(sql, () -> Proxies.forward(target, method, arguments)));
        };
    }

    private Object send(String sql, Callable<Object> statement) throws Exception {
        List<Term> terms = locks.ofThread();
        if (terms.isEmpty() && transaction == null) {
            return statement.call();
        } else if (real.getAutoCommit()) {
            if (terms.stream().anyMatch(term -> term.remaining().isZero()) && !SqlText.onlyReads(sql, real)) {
                terms.forEach(LockTerms::requireHeld);
            }
            return statement.call();
        }
        LockedTransaction open = transaction();
        open.forgetReleased();
        terms.forEach(open::add);
        open.beforeStatement(sql, isReadOnly);
        boolean ends = SqlText.endsTransaction(sql, real);
        if (ends && !SqlText.begins(sql, "ROLLBACK")) {
            open.requireCommittable(isReadOnly);
        }
        try {
            return statement.call();
        } catch (SQLException failure) {
            open.explain(failure);
            // MySQL and H2 go on in a new transaction after a deadlock.
            ends |= SqlFailures.isConflict(failure);
            throw failure;
        } finally {
            if (ends || SqlText.begins(sql, "ROLLBACK")) {
                open.mayHaveEnded();
            }
        }
    }
}
