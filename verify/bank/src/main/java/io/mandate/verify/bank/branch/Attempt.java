package io.mandate.verify.bank.branch;

import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.verify.bank.plan.Entry;
import io.mandate.verify.bank.plan.Sql;
import io.mandate.verify.bank.plan.Transfer;
import io.mandate.verify.bank.plan.Transfer.Stall;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * One transaction of a transfer. It reads the balances without locking them, and writes the sums that it has computed,
 * so only the locks and the guards keep an update from being lost.
 */
final class Attempt {
    /** A driver may need one failed statement to notice that its session has ended, and one more to reconnect. */
    private static final int TRIES_ON_ONE_CONNECTION = 3;

    private record Balances(long ofPayer, long ofPayee) {}

    private final Office office;
    private final Transfer transfer;
    private final Locks locks;
    private final int lower;
    private final int higher;
    private final String operation;
    private boolean commitSent;

    Attempt(Office office, Transfer transfer, Locks locks) {
        this.office = office;
        this.transfer = transfer;
        this.locks = locks;
        this.lower = transfer.accounts().get(0);
        this.higher = transfer.accounts().get(1);
        this.operation = "transfer-" + transfer.id();
    }

    void run() throws Exception {
        switch (transfer.entry()) {
            case GUARD -> inGuardsTransaction();
            case ENTER, FUNCTIONS -> inOwnTransaction();
            case DRIVER_COMMIT -> inGuardedSession(this::commitByDriver);
            case SQL_COMMIT -> inGuardedSession(this::commitBySql);
            case DRIVER_RETRY, SQL_RETRY -> inGuardedSession(this::retryOnOneConnection);
        }
    }

    /** Whether a failure leaves open if the transaction has committed. */
    boolean mayHaveCommitted(Failure failure) {
        return failure.isUnknown() || (commitSent && !failure.isConflict());
    }

    private void inOwnTransaction() throws Exception {
        try (OwnTransaction transaction = new OwnTransaction(office.source())) {
            Connection connection = transaction.connection();
            if (transfer.readsFirst()) {
                // Not a balance: at SERIALIZABLE, InnoDB would lock that against the holder for which this waits.
                Sql.number(connection, "SELECT fee FROM tariff");
            }
            locks.take();
            locks.reach(Stall.BEFORE_FENCE);
            if (transfer.entry() == Entry.ENTER) {
                byEnter(connection);
            } else {
                byFunctions(connection);
            }
        }
    }

    private void inGuardsTransaction() throws InterruptedException {
        locks.take();
        locks.reach(Stall.BEFORE_FENCE);
        GuardedWork<Connection, String> work = connection -> {
            FencedTransaction inner = guard(higher).enter(locks.term(higher), connection);
            move(connection);
            locks.reach(Stall.BEFORE_COMMIT);
            inner.confirm();
            return "";
        };
        if (transfer.once()) {
            guard(lower).once(locks.term(lower), operation, work);
        } else {
            guard(lower).update(locks.term(lower), work);
        }
    }

    private void byEnter(Connection connection) throws Exception {
        FencedTransaction outer = guard(lower).enter(locks.term(lower), connection);
        FencedTransaction inner = guard(higher).enter(locks.term(higher), connection);
        if (transfer.once()) {
            (transfer.payer() == lower ? outer : inner).once(operation, this::move);
        } else {
            move(connection);
        }
        locks.reach(Stall.BEFORE_COMMIT);
        inner.confirm();
        outer.confirm();
        commitSent = true;
        connection.commit();
    }

    private void byFunctions(Connection connection) throws Exception {
        Functions functions = new Functions(office.setup.server(), connection);
        if (transfer.readsFirst()) {
            functions.fence(Office.resource(lower), locks.term(lower));
        } else {
            functions.begin(Office.resource(lower), locks.term(lower));
        }
        functions.fence(Office.resource(higher), locks.term(higher));
        int payer = transfer.payer();
        if (!transfer.once() || functions.once(Office.resource(payer), locks.term(payer), operation)) {
            move(connection);
        }
        locks.reach(Stall.BEFORE_COMMIT);
        commitSent = true;
        functions.commit();
    }

    private void inGuardedSession(Callable<String> job) throws Exception {
        locks.take();
        office.underSessionGuard(locks.term(lower), () -> office.underSessionGuard(locks.term(higher), job));
    }

    private String commitByDriver() throws SQLException, InterruptedException {
        try (OwnTransaction transaction = new OwnTransaction(office.source())) {
            locks.reach(Stall.BEFORE_FENCE);
            move(transaction.connection());
            locks.reach(Stall.BEFORE_COMMIT);
            commitSent = true;
            transaction.connection().commit();
        }
        return "";
    }

    private String commitBySql() throws SQLException, InterruptedException {
        locks.reach(Stall.BEFORE_FENCE);
        try (Connection connection = office.source().getConnection();
                SqlTransaction transaction = new SqlTransaction(connection)) {
            move(connection);
            locks.reach(Stall.BEFORE_COMMIT);
            commitSent = true;
            transaction.commit();
        }
        return "";
    }

    /**
     * Reads once, and catches the failures of its writes, so it would go on in a session that the driver has opened.
     */
    private String retryOnOneConnection() throws SQLException, InterruptedException {
        locks.reach(Stall.BEFORE_FENCE);
        try (Connection connection = office.source().getConnection()) {
            Balances balances = read(connection);
            List<SQLException> failures = new ArrayList<>();
            while (failures.size() < TRIES_ON_ONE_CONNECTION) {
                try {
                    writeAndCommit(connection, balances);
                    return "";
                } catch (SQLException failure) {
                    failures.add(failure);
                }
            }
            throw failures.get(0);
        }
    }

    private void writeAndCommit(Connection connection, Balances balances) throws SQLException, InterruptedException {
        try (Transaction transaction = transfer.entry() == Entry.SQL_RETRY
                ? new SqlTransaction(connection)
                : new DriverTransaction(connection)) {
            write(connection, balances);
            locks.reach(Stall.BEFORE_COMMIT);
            commitSent = true;
            transaction.commit();
        }
    }

    private String move(Connection connection) throws SQLException, InterruptedException {
        write(connection, read(connection));
        return "";
    }

    private Balances read(Connection connection) throws SQLException, InterruptedException {
        // Pgpool-II sends a transaction's reads to the standby until its first write, and a session guard makes none.
        String select = office.setup.way().hasSessionGuard() ? Sessions.SELECT_ON_PRIMARY : "SELECT ";
        String read = select + "balance FROM account WHERE id = ?";
        long ofPayer = Sql.number(connection, read, transfer.payer());
        long ofPayee = Sql.number(connection, read, transfer.payee());
        locks.reach(Stall.BEFORE_WRITE);
        return new Balances(ofPayer, ofPayee);
    }

    private void write(Connection connection, Balances balances) throws SQLException {
        String write = "UPDATE account SET balance = ? WHERE id = ?";
        Sql.run(connection, write, balances.ofPayer() - transfer.amount(), transfer.payer());
        Sql.run(connection, write, balances.ofPayee() + transfer.amount(), transfer.payee());
        Sql.run(connection, "INSERT INTO journal VALUES (?)", transfer.id());
    }

    private JdbcGuard guard(int account) {
        return office.guard(Office.resource(account));
    }
}
