package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import java.net.ConnectException;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is logged when the store's own login fails, and the pool then has a connection. */
class ConnectionsBesidePoolTest {
    private final String message = UUID.randomUUID().toString();

    private List<String> warningsAfter(SQLException failure) throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:");
        AtomicBoolean fails = new AtomicBoolean();
        try (Warnings warnings = new Warnings(ConnectionsBesidePool.class.getName());
                HikariDataSource pool = new HikariDataSource();
                Connections connections = ConnectionsBesidePool.ifPossible(pool)) {
            pool.setMaximumPoolSize(1);
            pool.setDataSource(Fake.of(DataSource.class, (self, method, arguments) -> {
                if (fails.get() && method.getName().equals("getConnection")) {
                    throw failure;
                }
                return Fake.call(database, method, arguments);
            }));
            pool.getConnection().close();
            fails.set(true);

            connections.giveBack(connections.take());

            return warnings.containing(message);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"57P03", "57P01", "55000", "08S01", "08001", "90067"})
    void aServerThatStartsOrShutsDownIsNoReasonToWarn(String state) throws SQLException {
        assertThat(warningsAfter(new SQLException(message, state))).isEmpty();
    }

    @Test
    void norIsAFailureOfTheNetworkThatThePoolHasWrapped() throws SQLException {
        assertThat(warningsAfter(new SQLException(message, new SQLException(new ConnectException()))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"53300", "08004", "08P01", "28P01"})
    void aServerThatRefusesTheLoginIsAReason(String state) throws SQLException {
        assertThat(warningsAfter(new SQLException(message, state)))
                .singleElement()
                .asString()
                .startsWith("store-shares-pool");
    }
}
