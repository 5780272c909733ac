package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionsTest {
    private final List<String> calls = new ArrayList<>();

    private Connection connection(boolean autoCommit, boolean readOnly, int isolation) {
        return Fake.connection((self, method, arguments) -> {
            calls.add(method.getName() + (arguments == null ? "" : Arrays.toString(arguments)));
            return switch (method.getName()) {
                case "getAutoCommit" -> autoCommit;
                case "isReadOnly" -> readOnly;
                case "getTransactionIsolation" -> isolation;
                default -> null;
            };
        });
    }

    private String run(Transactions transactions, Connection connection) throws SQLException {
        return transactions.run(connection, given -> {
            calls.add("request");
            return "answer";
        });
    }

    @Test
    void aConnectionGetsWhatARequestNeedsAndIsGivenBackAsItWas() throws SQLException {
        Connection connection = connection(false, true, Connection.TRANSACTION_READ_UNCOMMITTED);

        assertThat(run(new Transactions(), connection)).isEqualTo("answer");
        assertThat(calls)
                .containsExactly(
                        "getAutoCommit",
                        "setAutoCommit[true]",
                        "getTransactionIsolation",
                        "isReadOnly",
                        "setReadOnly[false]",
                        "setTransactionIsolation[2]",
                        "request",
                        "setTransactionIsolation[1]",
                        "setReadOnly[true]",
                        "setAutoCommit[false]");
    }

    @Test
    void theSettingsOfOneConnectionDoNotSpreadToTheNext() throws SQLException {
        Transactions transactions = new Transactions();
        run(transactions, connection(true, true, Connection.TRANSACTION_READ_UNCOMMITTED));
        calls.clear();

        run(transactions, connection(true, false, Connection.TRANSACTION_REPEATABLE_READ));

        assertThat(calls).noneMatch(call -> call.startsWith("set"));
    }

    /** The other questions would cost a round trip each with some drivers. */
    @Test
    void anOrdinaryPoolIsAskedForAutoCommitOnly() throws SQLException {
        Transactions transactions = new Transactions();
        Connection connection = connection(true, false, Connection.TRANSACTION_REPEATABLE_READ);
        run(transactions, connection);
        calls.clear();

        run(transactions, connection);

        assertThat(calls).containsExactly("getAutoCommit", "request");
    }
}
