package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Safeguards for servers that no test starts. The fakes give fixed answers, and parse no SQL. */
class FakeServerTest {
    private final List<String> executed = new ArrayList<>();

    private Connection server(String product, Function<String, List<List<String>>> answers) {
        PreparedStatement statement =
                Fake.of(PreparedStatement.class, (self, method, arguments) -> switch (method.getName()) {
                    case "executeQuery" -> rows(arguments == null ? List.of() : answers.apply((String) arguments[0]));
                    case "execute" -> executed.add((String) arguments[0]);
                    default -> null;
                });
        DatabaseMetaData metaData = Fake.of(DatabaseMetaData.class, (self, method, arguments) -> product);
        return Fake.connection(
                (self, method, arguments) -> method.getName().equals("getMetaData") ? metaData : statement);
    }

    private static ResultSet rows(List<List<String>> rows) {
        AtomicInteger row = new AtomicInteger(-1);
        int columns = rows.isEmpty() ? 0 : rows.get(0).size();
        return Fake.of(ResultSet.class, (self, method, arguments) -> switch (method.getName()) {
            case "getMetaData" -> Fake.of(ResultSetMetaData.class, (data, count, none) -> columns);
            case "next" -> row.incrementAndGet() < rows.size();
            case "getString" -> rows.get(row.get()).get((int) arguments[0] - 1);
            default -> null;
        });
    }

    private Connection mySql(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(Map.of("read_only", "OFF"));
        all.putAll(variables);
        return server(
                "MySQL",
                sql -> all.entrySet().stream()
                        .map(variable -> List.of(variable.getKey(), variable.getValue()))
                        .toList());
    }

    private static Safeguards.Session begin(Connection connection) throws SQLException {
        return new Discovery(JdbcOptions.DEFAULT.replication(Replication.SYNCHRONOUS), null)
                .of(connection)
                .safeguards()
                .begin(connection);
    }

    @Test
    void aReaderOfAuroraIsAStandby() {
        assertThatThrownBy(() -> begin(mySql(Map.of("innodb_read_only", "ON"))))
                .hasMessageContainingAll("standby", "innodb_read_only");
    }

    @Test
    void groupReplicationWaitsForEarlierCommitsAndGetsItsLevelBack() throws SQLException {
        Safeguards.Session session = begin(
                mySql(Map.of("group_replication_group_name", "group", "group_replication_consistency", "EVENTUAL")));
        assertThat(executed).containsExactly("SET SESSION group_replication_consistency = 'BEFORE'");

        session.close();

        assertThat(executed).endsWith("SET SESSION group_replication_consistency = 'EVENTUAL'");
    }

    @Test
    void groupReplicationWithoutConsistencyLevelsIsRefused() {
        assertThatThrownBy(() -> begin(mySql(Map.of("group_replication_group_name", "group"))))
                .hasMessageContainingAll("Group Replication", "8.0.14");
    }

    @Test
    void aReadableSecondaryOfSqlServerIsAStandbyAndDelayedDurabilityIsRefused() throws SQLException {
        begin(sqlServer("READ_WRITE 0")).close();

        assertThatThrownBy(() -> begin(sqlServer("READ_ONLY 0"))).hasMessageContaining("standby");
        assertThatThrownBy(() -> begin(sqlServer("READ_WRITE 2"))).hasMessageContaining("DELAYED_DURABILITY");
    }

    private Connection sqlServer(String state) {
        return server("Microsoft SQL Server", sql -> List.of(List.of(state)));
    }

    @Test
    void onlyThePrimaryOfOracleIsUsed() throws SQLException {
        begin(server("Oracle", sql -> List.of(List.of("PRIMARY")))).close();

        assertThatThrownBy(() -> begin(server("Oracle", sql -> List.of(List.of("SNAPSHOT STANDBY")))))
                .hasMessageContaining("DATABASE_ROLE is SNAPSHOT STANDBY");
    }
}
