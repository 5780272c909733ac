package io.mandate.verify.bank.branch;

import java.sql.SQLException;

/** A transaction on a connection that outlasts it. Closing it rolls back what is not committed. */
interface Transaction extends AutoCloseable {
    void commit() throws SQLException;

    @Override
    void close() throws SQLException;
}
