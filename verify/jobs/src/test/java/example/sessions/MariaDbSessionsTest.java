package example.sessions;

import example.jobs.Database;
import java.sql.SQLException;

class MariaDbSessionsTest extends InnoDbContract {
    MariaDbSessionsTest() throws SQLException {
        super(Database.MARIADB);
    }
}
