package io.mandate.verify.bank.branch;

import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.verify.bank.plan.Entry;
import io.mandate.verify.bank.plan.Sql;
import io.mandate.verify.bank.plan.Transfer;
import io.mandate.verify.bank.plan.Transfer.Stall;
import io.mandate.verify.bank.plan.Way;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;

/**
 * One transaction of a transfer. It reads the balances without locking them, and writes the sums that it has computed,
 * so only the locks and the guards keep an update from being lost.
 */
final class Attempt {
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

    private String move(Connection connection) throws SQLException, InterruptedException {
        // Pgpool-II sends a transaction's reads to the standby until its first write, and a session guard makes none.
        String select = office.setup.way() == Way.SESSION ? Sessions.SELECT_ON_PRIMARY : "SELECT ";
        String read = select + "balance FROM account WHERE id = ?";
        long ofPayer = Sql.number(connection, read, transfer.payer());
        long ofPayee = Sql.number(connection, read, transfer.payee());
        locks.reach(Stall.BEFORE_WRITE);
        String write = "UPDATE account SET balance = ? WHERE id = ?";
        Sql.run(connection, write, ofPayer - transfer.amount(), transfer.payer());
        Sql.run(connection, write, ofPayee + transfer.amount(), transfer.payee());
        Sql.run(connection, "INSERT INTO journal VALUES (?)", transfer.id());
        return "";
    }

    private JdbcGuard guard(int account) {
        return office.guard(Office.resource(account));
    }
}
