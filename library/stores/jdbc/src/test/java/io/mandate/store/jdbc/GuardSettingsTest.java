package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guards under settings of a pool, a driver or a session that are not the default. */
@Tag("servers")
@Timeout(120)
class GuardSettingsTest {
    static final String EMPTY_IS_NULL = "&sessionVariables=sql_mode='EMPTY_STRING_IS_NULL,STRICT_ALL_TABLES'";

    /** Returns a URL whose login has no rights of its own, and changes to the role that has them. */
    private static String withRole(GuardedDatabase database) throws SQLException {
        String role = database.name + "_owner";
        String login = database.name + "_login";
        Server.execute(
                database.url,
                "CREATE ROLE " + role,
                "CREATE ROLE " + login + " LOGIN NOINHERIT PASSWORD 'secret' IN ROLE " + role,
                "GRANT ALL ON SCHEMA " + database.name + " TO " + role,
                "GRANT ALL ON ALL TABLES IN SCHEMA " + database.name + " TO " + role);
        return database.url + "&user=" + login + "&password=secret&options=-c%20role=" + role;
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "PostgreSQL functions"})
    void afterSetRoleASuccessorEndsASessionOfItsLoginAndKeepsTheRole(String way) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(way)) {
            String url = withRole(database);
            try (Connection frozen = DriverManager.getConnection(url);
                    Connection successor = DriverManager.getConnection(url)) {
                frozen.setAutoCommit(false);
                successor.setAutoCommit(false);
                database.fence(frozen, "account", 1);

                database.fence(successor, "account", 2);

                assertThat(Queries.text(successor, "SELECT current_user")).endsWith("_owner");
                assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MariaDB functions"})
    void anOperationWithoutAResultIsRecordedWhereTheEmptyTextIsNull(String way) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(way, EMPTY_IS_NULL)) {
            Connection first = database.begin();
            assertThat(database.once(first, "account", 1, "a")).isTrue();
            first.commit();
            Connection second = database.reading();
            database.guard("account").build().once(database.term(1), second, "b", same -> "");
            second.commit();

            Connection third = database.begin();
            assertThat(database.once(third, "account", 2, "a")).isFalse();
            assertThat(database.once(third, "account", 2, "b")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MySQL"})
    void noStatementHasAnExecutableCommentWhichPinsOnRdsProxy(String product) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(product)) {
            List<String> sent = new CopyOnWriteArrayList<>();
            Connection connection = Fake.before(database.reading(), (method, sql) -> sent.add(sql));

            database.once(connection, "account", 1, "a");

            assertThat(sent).anyMatch(sql -> sql.contains("@@read_only"));
            assertThat(sent).noneMatch(sql -> sql.contains("/*!") || sql.contains("/*M!"));
        }
    }
}
