package io.mandate.docs;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import java.sql.Connection;
import javax.sql.DataSource;

/** The names that mean the same on every page, so that a fragment may use them without a declaration. */
@SuppressWarnings("NullAway.Init") // Snippets are compiled and never run.
public abstract class Given {
    protected DataSource dataSource;
    protected Connection connection;
    protected LeaseStore store;
    protected Election election;
    protected Term term;
    protected JdbcGuard guard;

    /** Stands for the reader's own work on a database. */
    protected abstract String writeInvoices(Connection connection);

    /** Stands for the reader's own work as the leader. */
    protected abstract void issueInvoices(Term term);
}
