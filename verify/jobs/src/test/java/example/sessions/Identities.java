package example.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The ways in which JDBC leads from an object back to the one that has produced it. */
final class Identities {
    private Identities() {}

    /** Inserts the invoice 1, and asserts that each way leads back. */
    static void assertLeadBackTo(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            assertThat(statement.getConnection()).isSameAs(connection);
            assertThat(statement.executeQuery("SELECT 1").getStatement()).isSameAs(statement);
            statement.execute("SELECT 2");
            assertThat(statement.getResultSet().getStatement()).isSameAs(statement);
        }
        try (PreparedStatement insert =
                connection.prepareStatement(Rig.insert(1, "job"), Statement.RETURN_GENERATED_KEYS)) {
            insert.executeUpdate();
            assertThat(insert.getConnection()).isSameAs(connection);
            assertThat(insert.getGeneratedKeys().getStatement()).isIn(insert, null);
        }
        DatabaseMetaData metaData = connection.getMetaData();
        assertThat(metaData.getConnection()).isSameAs(connection);
        try (ResultSet tables = metaData.getTables(null, null, "invoice", null)) {
            Statement internal = tables.getStatement();
            assertThat(internal == null ? connection : internal.getConnection()).isSameAs(connection);
        }
    }
}
