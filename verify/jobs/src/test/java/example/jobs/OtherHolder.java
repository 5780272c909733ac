package example.jobs;

import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.spring.boot.Elections;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import javax.sql.DataSource;

/**
 * A holder of a customer's lock in another process, which has added 1 to the invoice and is frozen just before its
 * commit. It has lost its lock. It uses the plain guard, so the starter learns of it only through the database.
 */
final class OtherHolder {
    private final Connection connection;

    /** @param inSavepoint whether a subtransaction writes, which PostgreSQL's snapshots do not list */
    OtherHolder(Shop shop, int customer, boolean inSavepoint) throws SQLException {
        Term term;
        try (LockHandle lock = lock(shop, customer)) {
            term = StoppedTerm.of(lock.term());
        }
        connection = pool(shop).getConnection();
        connection.setAutoCommit(false);
        if (inSavepoint) {
            connection.setSavepoint();
        }
        FencedTransaction fenced = guard(shop, customer).enter(term, connection);
        try (Statement statement = connection.createStatement()) {
            statement.execute("UPDATE invoice SET customer = customer + 1");
        }
        fenced.confirm();
        observe(shop);
    }

    static LockHandle lock(Shop shop, int customer) {
        return shop.context
                .getBean(Elections.class)
                .named("customer/" + customer)
                .lock()
                .acquireAsync()
                .join();
    }

    /** Does now what the starter does each second, after a later transaction than the holder's has committed. */
    static void observe(Shop shop) throws SQLException {
        if (shop.database == Database.POSTGRESQL) {
            shop.jdbc.execute("SELECT txid_current()");
        }
        guard(shop, 0).observeCommits();
    }

    void commit() {
        try (connection) {
            connection.commit();
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static JdbcGuard guard(Shop shop, int customer) {
        return JdbcGuard.on(pool(shop)).resource("customer-" + customer).build();
    }

    private static DataSource pool(Shop shop) {
        return Objects.requireNonNull(shop.jdbc.getDataSource());
    }
}
