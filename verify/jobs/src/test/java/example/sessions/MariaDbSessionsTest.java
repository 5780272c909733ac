package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;

import example.jobs.Database;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class MariaDbSessionsTest extends InnoDbContract {
    MariaDbSessionsTest() throws SQLException {
        super(Database.MARIADB);
    }

    @Test
    void aFrozenLeaderIsEndedWhereTheEmptyTextIsNull() throws Exception {
        DataSource strange = rig.pool(pool -> {
            pool.setConnectionInitSql("SET sql_mode = 'EMPTY_STRING_IS_NULL'");
            pool.setMaximumPoolSize(2);
        });
        Connection frozen = frozenInTransaction(1, strange, insert(1, "old"));

        as(2, () -> run(strange, insert(2, "next")));

        assertEnded(frozen);
    }
}
