package io.mandate.verify.bank.branch;

import io.mandate.election.Term;
import io.mandate.election.spi.TermText;
import io.mandate.verify.bank.plan.Server;
import io.mandate.verify.bank.plan.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** Calls the guard's SQL functions as the manual does, on a connection without auto-commit. */
record Functions(Server server, Connection connection) {
    /** Passes a fence as the transaction's first statement. */
    void begin(String resource, Term term) throws SQLException {
        call(server.isInnoDb() ? "mandate_begin" : "mandate_fence", resource, term);
    }

    void fence(String resource, Term term) throws SQLException {
        call("mandate_fence", resource, term);
    }

    private void call(String function, String resource, Term term) throws SQLException {
        Sql.run(
                connection,
                (server.isInnoDb() ? "CALL " : "SELECT ") + function + "(?, ?)",
                resource,
                TermText.of(term));
    }

    /** Returns whether the operation is new. The functions keep it for at least a day, so it is dated back. */
    boolean once(String resource, Term term, String operation) throws SQLException {
        Object[] arguments = {resource, TermText.of(term), operation};
        if (server.isInnoDb()) {
            Sql.run(connection, "CALL mandate_once(?, ?, ?, 1, @is_first)", arguments);
        }
        long isFirst = server.isInnoDb()
                ? Sql.number(connection, "SELECT @is_first")
                : Sql.number(connection, "SELECT mandate_once(?, ?, ?, 1)::int", arguments);
        if (isFirst == 1) {
            Sql.run(
                    connection,
                    "UPDATE mandate_operation SET recorded_millis = recorded_millis - ?"
                            + " WHERE resource = ? AND operation_id = ?",
                    Duration.ofDays(2).toMillis(),
                    resource,
                    operation);
        }
        return isFirst == 1;
    }

    void commit() throws SQLException {
        if (server.isInnoDb()) {
            Sql.run(connection, "CALL mandate_commit()");
        }
        connection.commit();
    }
}
