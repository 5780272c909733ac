package io.mandate.verify.bank.branch;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.verify.bank.plan.Isolation;
import io.mandate.verify.bank.plan.Server;
import io.mandate.verify.bank.plan.Setup;
import io.mandate.verify.bank.plan.Sql;
import io.mandate.verify.bank.plan.Way;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The pool that the tellers and the bystander of a branch share. It knows which sessions have served a stall. */
final class Pool extends HikariDataSource {
    /** For each teller and its guard's look for a predecessor, and for the bystander. */
    static final int SIZE = 6;

    /** How long after a stall a KILL counts as meant for it. */
    private static final Duration KILL_DELAY_MAX = Duration.ofSeconds(1);

    private static final ThreadLocal<Set<Connection>> BORROWED = ThreadLocal.withInitial(HashSet::new);

    private final Map<Connection, Long> stalledUntilNanos = new ConcurrentHashMap<>();

    /** A session guard gets no such excuse, because it must not give the pool a session that a successor may end. */
    private final boolean excusesLateKills;

    /**
     * After a commit that has failed as a conflict, Pgpool-II 4.3 leaves the standby in an aborted transaction, and
     * refuses the client's next ones. That happens without any guard too.
     */
    private final boolean endsStandbysTransaction;

    Pool(Setup setup, String url) {
        Server server = setup.server();
        excusesLateKills = server.isInnoDb() && !setup.way().hasSessionGuard();
        endsStandbysTransaction = server == Server.PGPOOL && setup.isolation() == Isolation.SERIALIZABLE;
        setJdbcUrl(url);
        setMaximumPoolSize(SIZE);
        // PgBouncer would give a session's setting to other clients, so there the level is the database's default.
        if (server != Server.PGBOUNCER) {
            setTransactionIsolation("TRANSACTION_" + setup.isolation());
        }
        if (setup.way() == Way.FAILOVER) {
            setExceptionOverride(new KeepAfterLinkFailure());
        }
    }

    /** Borrows on a new thread, because HikariCP gives a thread its last connection again, and none is shared. */
    @Override
    public Connection getConnection() throws SQLException {
        FutureTask<Connection> borrowing = new FutureTask<>(super::getConnection);
        new Thread(borrowing, "borrower").start();
        try {
            Connection connection = borrowing.get();
            BORROWED.get().add(connection.unwrap(Connection.class));
            if (endsStandbysTransaction) {
                Sql.run(connection, "ROLLBACK");
            }
            return connection;
        } catch (ExecutionException | InterruptedException failed) {
            throw new SQLException("the pool gave no connection", failed);
        }
    }

    /** Forgets which sessions this thread has used. */
    void beginWork() {
        BORROWED.get().clear();
    }

    /** The driver's connection of the only session that this thread has used. No guard sees its statements. */
    Connection onlySession() {
        Set<Connection> borrowed = BORROWED.get();
        if (borrowed.size() != 1) {
            throw new AssertionError("this thread has used " + borrowed.size() + " sessions in place of one");
        }
        return borrowed.iterator().next();
    }

    /** Notes that this thread's sessions have served a stalled holder until now. */
    void noteStall() {
        BORROWED.get().forEach(session -> stalledUntilNanos.put(session, System.nanoTime()));
    }

    /** Whether this thread's failure is explained by a KILL that was meant for its session's previous user. */
    boolean isLateKill(Failure failure) {
        return excusesLateKills
                && failure.isSessionEnded()
                && BORROWED.get().stream().anyMatch(this::hasJustStalled);
    }

    private boolean hasJustStalled(Connection session) {
        Long untilNanos = stalledUntilNanos.get(session);
        return untilNanos != null && System.nanoTime() - untilNanos < KILL_DELAY_MAX.toNanos();
    }
}
