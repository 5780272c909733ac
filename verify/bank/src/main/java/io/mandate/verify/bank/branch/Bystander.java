package io.mandate.verify.bank.branch;

import io.mandate.election.DistributedLock;
import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Isolation;
import io.mandate.verify.bank.plan.Sql;
import io.mandate.verify.bank.plan.Way;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The rest of the application. It shares the pool and the database with the tellers, but no row and no resource, so
 * nothing may block it, end it, or change its sessions. It takes turns between a plain and a guarded transaction.
 */
final class Bystander {
    private static final int PAUSE_MILLIS_MAX = 60;

    private final Office office;
    private final int branch;
    private final String resource;
    private final Sessions sessions;
    private final LockWatch watch;
    private final List<String> untouchedState;

    /** Must be created before a guard has used the pool. */
    Bystander(Office office, int branch, LockWatch watch) throws SQLException {
        this.office = office;
        this.branch = branch;
        // In the order of keys, it lies between two accounts.
        this.resource = Office.resource(2 * branch) + "-audit";
        this.sessions = new Sessions(office.setup.server());
        this.watch = watch;
        try (Connection connection = office.pool.getConnection()) {
            this.untouchedState = sessions.state(connection);
        }
    }

    /** Takes at least one turn of each kind. */
    void work(BooleanSupplier goesOn) throws InterruptedException {
        try (DistributedLock lock = office.election(resource).lock();
                LockHandle held = lock.acquire()) {
            for (int turn = 0; turn < 4 || goesOn.getAsBoolean(); turn++) {
                office.pool.beginWork();
                try {
                    try (Connection connection = office.source().getConnection()) {
                        checkState(connection);
                    }
                    if (office.setup.way().hasSessionGuard() && turn % 2 == 1) {
                        office.underSessionGuard(held.term(), this::writeInGuardedSession);
                    } else {
                        write(turn, held.term());
                    }
                    office.report(Kind.BYSTANDER_WROTE, turn);
                } catch (Exception thrown) {
                    report(new Failure(thrown));
                }
                Pause.upTo(PAUSE_MILLIS_MAX);
            }
        }
    }

    /** Checks every connection of the pool, when nobody else uses it. */
    void checkAllSessions() throws SQLException {
        List<Connection> all = new ArrayList<>();
        while (all.size() < Pool.SIZE) {
            office.pool.beginWork();
            Connection connection = office.pool.getConnection();
            all.add(connection);
            try {
                checkState(connection);
            } catch (SQLException thrown) {
                report(new Failure(thrown));
            }
        }
        for (Connection connection : all) {
            connection.close();
        }
    }

    private void checkState(Connection connection) throws SQLException {
        List<String> changed = new ArrayList<>(sessions.state(connection));
        changed.removeAll(untouchedState);
        if (!changed.isEmpty()) {
            office.report(Kind.SESSION_CHANGED, changed + " in place of " + untouchedState);
        }
    }

    private void write(int turn, Term term) throws SQLException {
        try (OwnTransaction transaction = new OwnTransaction(office.source())) {
            Connection connection = transaction.connection();
            watch.begin(sessions.id(connection));
            try {
                if (turn % 2 == 0) {
                    count(connection);
                } else {
                    countOnce(connection, turn, term);
                }
            } finally {
                watch.end();
            }
            connection.commit();
        }
    }

    private String writeInGuardedSession() throws SQLException {
        office.pool.beginWork();
        try (Connection connection = office.source().getConnection()) {
            // The id is asked past the guard, so that the watch also sees the statements that mark the session.
            watch.begin(sessions.id(office.pool.onlySession()));
            try {
                return count(connection);
            } finally {
                watch.end();
            }
        }
    }

    private void countOnce(Connection connection, int turn, Term term) throws SQLException {
        String operation = "turn-" + turn;
        Way way = office.setup.way();
        if (way == Way.SQL || (way == Way.MIXED && turn % 4 == 1)) {
            Functions functions = new Functions(office.setup.server(), connection);
            functions.fence(resource, term);
            if (functions.once(resource, term, operation)) {
                count(connection);
            }
        } else {
            FencedTransaction fenced = office.guard(resource).enter(term, connection);
            fenced.once(operation, this::count);
            fenced.confirm();
        }
    }

    private String count(Connection connection) throws SQLException {
        Sql.run(connection, "UPDATE audit SET turns = turns + 1 WHERE branch = ?", branch);
        return "";
    }

    private void report(Failure failure) {
        office.report(kindOf(failure), resource + ": " + failure);
    }

    private Kind kindOf(Failure failure) {
        if (failure.isLockTimeout() || failure.isDeadlock()) {
            return Kind.BYSTANDER_BLOCKED;
        }
        if (failure.isSessionEnded()) {
            return office.pool.isLateKill(failure) ? Kind.LATE_KILL : Kind.BYSTANDER_ENDED;
        }
        // At SERIALIZABLE, PostgreSQL finds conflicts also between different rows of one page.
        boolean isExpected = !office.setup.server().isInnoDb() && office.setup.isolation() == Isolation.SERIALIZABLE;
        return failure.isConflict() && isExpected ? Kind.CONFLICT : Kind.BYSTANDER_FAILED;
    }
}
