package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.internal.jdbc.loan.Loan;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import javax.sql.DataSource;
import oracle.jdbc.OracleDatabaseMetaData;
import oracle.jdbc.internal.OracleConnection;
import oracle.jdbc.internal.OracleResultSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What the drivers of Microsoft and Oracle make of the guard's calls. The drivers are real, and the servers are not.
 */
@Tag("servers")
@Timeout(120)
class VendorDriversTest {
    /** SQL Server's rules for savepoints. The name of a procedure lists what it does. */
    private static final class Transaction {
        private final Set<String> savepoints = new HashSet<>();
        private boolean open = true;

        int run(String sql) {
            String name = sql.substring(sql.lastIndexOf(' ') + 1);
            if (sql.contains("SAVE TRAN ")) {
                savepoints.add(name);
            } else if (sql.contains("ROLLBACK TRAN ")) {
                if (!open) {
                    return sql.startsWith("IF @@TRANCOUNT > 0") ? 0 : 3903;
                }
                return savepoints.contains(name) ? 0 : 6401;
            } else if (sql.startsWith("EXEC ")) {
                open = !name.endsWith("deadlock");
                if (!open || name.startsWith("commit")) {
                    savepoints.clear();
                }
                return open ? 547 : 1205;
            }
            return 0;
        }
    }

    @ParameterizedTest
    @CsvSource({"fail, true", "commit_then_fail, false", "commit_then_deadlock, false"})
    void onSqlServerOnlyASavepointThatIsStillThereProvesAnything(String procedure, boolean proven) throws Exception {
        try (SqlServerWire server = new SqlServerWire(new Transaction()::run);
                Connection connection = DriverManager.getConnection(server.url())) {
            connection.setAutoCommit(false);
            Loan loan = new Loan(connection);

            assertThatThrownBy(() -> Queries.execute(loan.connection(), "EXEC " + procedure))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            failure -> assertThat(failure.getErrorCode()).isIn(547, 1205));

            assertThat(loan.continuity().provesNothingCommitted()).isEqualTo(proven);
        }
    }

    @Test
    void onOracleASchemaWithAnUnderscoreIsFoundAndNoOtherForIt() throws SQLException {
        String url = StandIn.ORACLE.url();
        Server.execute(
                url,
                "CREATE SCHEMA app_owner",
                "CREATE SCHEMA shop1owner",
                "CREATE SCHEMA sys",
                "CREATE VIEW sys.all_users (username) AS SELECT schema_name FROM information_schema.schemata");
        DataSource disguised = new Disguise(StandIn.ORACLE, url).source();
        DataSource database = Fake.source(() -> withSchemasOfOraclesDriver(disguised.getConnection()));

        JdbcGuard guard =
                JdbcGuard.on(database).schema("app_owner").resource("invoices").build();
        guard.createTables();
        guard.fence(term(1));

        assertThat(Server.text(url, "SELECT MAX(token) FROM app_owner.mandate_fence"))
                .isEqualTo("1");
        assertThatThrownBy(JdbcGuard.on(database)
                        .schema("shop_owner")
                        .resource("invoices")
                        .build()::createTables)
                .hasMessageContaining("there is no schema");
    }

    @SuppressWarnings("deprecation") // The constructor that needs no login.
    private static Connection withSchemasOfOraclesDriver(Connection connection) throws SQLException {
        DatabaseMetaData ofStandIn = connection.getMetaData();
        DatabaseMetaData ofDriver = new OracleDatabaseMetaData(asOracles(connection));
        Set<String> asked = Set.of("getSchemas", "getSearchStringEscape");
        DatabaseMetaData both = Fake.of(
                DatabaseMetaData.class,
                (self, method, arguments) ->
                        Fake.call(asked.contains(method.getName()) ? ofDriver : ofStandIn, method, arguments));
        return Fake.connection((self, method, arguments) ->
                method.getName().equals("getMetaData") ? both : Fake.call(connection, method, arguments));
    }

    /** The driver casts connections and results to its own interfaces. */
    private static OracleConnection asOracles(Connection connection) {
        return Fake.of(OracleConnection.class, (self, method, arguments) -> switch (method.getName()) {
            case "physicalConnectionWithin" -> self;
            case "prepareStatement" ->
                asOracles(connection.unwrap(Connection.class).prepareStatement((String) arguments[0]));
            default -> null;
        });
    }

    private static PreparedStatement asOracles(PreparedStatement statement) {
        return Fake.of(PreparedStatement.class, (self, method, arguments) -> {
            Object answer = Fake.call(statement, method, arguments);
            return answer instanceof ResultSet
                    ? Fake.of(OracleResultSet.class, (rows, asked, with) -> Fake.call(answer, asked, with))
                    : answer;
        });
    }
}
