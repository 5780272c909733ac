package io.mandate.spring.boot.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The connections of this thread's Spring transactions. */
final class BoundConnections {
    interface Step {
        void take(DataSource source, Connection connection) throws SQLException;
    }

    private BoundConnections() {}

    static void forEach(Step step) {
        Map.copyOf(TransactionSynchronizationManager.getResourceMap()).forEach((key, resource) -> {
            if (key instanceof DataSource source
                    && resource instanceof ConnectionHolder holder
                    && holder.getConnectionHandle() != null) {
                try {
                    step.take(source, holder.getConnection());
                } catch (SQLException failure) {
                    throw new UncategorizedSQLException("the guard of a lock", null, failure);
                }
            }
        });
    }
}
