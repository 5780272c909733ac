package example.sessions;

import example.jobs.Database;
import java.sql.SQLException;

class MySqlSessionsTest extends InnoDbContract {
    MySqlSessionsTest() throws SQLException {
        super(Database.MYSQL);
    }
}
