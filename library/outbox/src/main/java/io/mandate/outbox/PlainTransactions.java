package io.mandate.outbox;

import io.mandate.election.guard.GuardedAction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** The transactions of an application without a framework, which passes its connections itself. */
record PlainTransactions(DataSource source) implements OutboxTransactions {
    @Override
    public Connection join(Runnable afterCommit) {
        throw new IllegalStateException(
                "without a framework, the outbox knows no transaction: pass its connection to send");
    }

    @Override
    public void inNew(List<GuardedAction<Connection>> steps) throws Exception {
        try (Connection connection = source.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                for (GuardedAction<Connection> step : steps) {
                    step.run(connection);
                }
                connection.commit();
            } catch (Exception | Error failure) {
                try {
                    connection.rollback();
                    connection.setAutoCommit(autoCommit);
                } catch (SQLException lost) {
                    failure.addSuppressed(lost);
                }
                throw failure;
            }
            connection.setAutoCommit(autoCommit);
        }
    }
}
