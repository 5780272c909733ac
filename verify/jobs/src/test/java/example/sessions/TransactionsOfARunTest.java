package example.sessions;

import example.jobs.Database;
import java.sql.SQLException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class TransactionsOfARunTest {
    @Nested
    class OnH2 extends RunContract {
        OnH2() throws SQLException {
            super(Database.H2);
        }
    }

    @Nested
    class OnPostgres extends RunContract {
        OnPostgres() throws SQLException {
            super(Database.POSTGRESQL);
        }
    }

    @Nested
    class OnPgBouncer extends RunContract {
        OnPgBouncer() throws SQLException {
            super(Database.PGBOUNCER);
        }
    }

    @Nested
    class OnMySql extends RunContract {
        OnMySql() throws SQLException {
            super(Database.MYSQL);
        }
    }

    @Nested
    class OnMariaDb extends RunContract {
        OnMariaDb() throws SQLException {
            super(Database.MARIADB);
        }
    }
}
