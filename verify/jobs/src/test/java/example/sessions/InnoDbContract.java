package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import example.jobs.Database;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermState;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** What a session guard also promises on MySQL and MariaDB. */
@Tag("servers")
abstract class InnoDbContract extends ServerContract {
    InnoDbContract(Database database) throws SQLException {
        super(database);
    }

    @Override
    void enter(Connection connection, String schema) throws SQLException {
        connection.setCatalog(schema);
    }

    @Override
    String sessionQuery() {
        return "SELECT CONNECTION_ID()";
    }

    @Override
    String createUser(String name) throws SQLException {
        rig.admin("CREATE USER " + name, "GRANT SELECT, INSERT, UPDATE ON * TO " + name);
        return rig.url.replace("user=root", "user=" + name);
    }

    @Override
    String grant() {
        return "GRANT CONNECTION ADMIN";
    }

    @Override
    String releaseAllLocks() {
        return "SELECT RELEASE_ALL_LOCKS()";
    }

    @Override
    String useSchema(String name) {
        return "USE " + name;
    }

    @Test
    void lockedTablesMaySpanBorrowingsAndStayGuarded() throws Exception {
        DataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));
        as(1, () -> {
            run(pool, "LOCK TABLES invoice WRITE");
            try (Connection locking = pool.getConnection()) {
                run(locking, insert(1, "old"));
                onOtherThread(() -> SessionGuard.on().call(term(2), () -> run(next, insert(2, "next"))));
                assertThatThrownBy(() -> run(locking, insert(3, "old"))).isInstanceOf(SQLException.class);
            }
        });

        assertThat(rig.authors()).containsExactly("old", "next");
    }

    /** MySQL's driver forgets an open transaction at a ping, as it does at a streamed result. */
    private static Connection pingedAfterInsert(Connection connection) throws SQLException {
        run(connection, insert(1, "uncommitted"));
        assertThat(connection.isValid(0)).isTrue();
        return connection;
    }

    @Test
    void aPingDoesNotCommitWhatAJobAbandonsAfterItsTerm() throws Exception {
        TermState living = TermAccess.stateOf(term(1));
        AtomicBoolean isOver = new AtomicBoolean();
        TermState ending = Proxies.like(
                living,
                TermState.class,
                (method, arguments) -> isOver.get() && method.getName().equals("remaining")
                        ? Duration.ZERO
                        : Proxies.forward(living, method, arguments));

        as(SessionGuard.on(), TermAccess.of(ending), () -> {
            try (Connection connection = old.getConnection()) {
                connection.setAutoCommit(false);
                pingedAfterInsert(connection);
                isOver.set(true);
            }
        });

        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void aPingDoesNotCommitTheTransactionInWhichAConnectionArrives() throws Exception {
        WatchedDataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));
        DataSource beginning = JdbcJob.watch(new DelegatingDataSource(pool.unwatched()) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setAutoCommit(false);
                return pool.unwrap(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections() == 1
                        ? pingedAfterInsert(connection)
                        : connection;
            }
        });

        as(1, () -> run(beginning, "SELECT 1"));

        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void aPingDoesNotLeaveATransactionOfSqlToTheNextUser() throws Exception {
        as(1, () -> {
            try (Connection connection = old.getConnection()) {
                run(connection, "BEGIN");
                pingedAfterInsert(connection);
            }
        });

        run(old, "COMMIT");

        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void aReplicaNeedsNoFence() throws Exception {
        rig.admin("SET GLOBAL read_only = ON");
        try {
            as(1, () -> run(old, "SELECT author FROM invoice"));
        } finally {
            rig.admin("SET GLOBAL read_only = OFF");
        }

        assertThat(rig.admin("SHOW TABLES")).containsExactly("invoice");
    }

    @Test
    void aGuardedJobsQueryRaisesNoFenceOnAReplica() throws Exception {
        as(1, () -> run(old, "SELECT 1"));
        RunWork reads = JdbcJob.guardedInPieces("bill", next, (pieces, slot) -> run(next, "SELECT * FROM invoice"));
        rig.admin("SET GLOBAL read_only = ON");
        try {
            reads.run(new Run(Rig.term(2), "bill", Instant.EPOCH, 1, false));
        } finally {
            rig.admin("SET GLOBAL read_only = OFF");
        }

        assertThat(rig.admin("SELECT MAX(token) FROM mandate_fence")).containsExactly("1");
    }

    @Test
    void aConnectionThatLeavesAReplicaIsGuardedFromThenOn() throws Exception {
        as(1, () -> run(old, "SELECT 1"));
        rig.admin("SET GLOBAL read_only = ON");
        Connection moving;
        try {
            moving = Rig.frozenInTransaction(1, old, "SELECT 1");
        } finally {
            rig.admin("SET GLOBAL read_only = OFF");
        }
        moving.setReadOnly(false);
        run(moving, insert(1, "old"));

        as(2, () -> run(next, "SELECT 1"));

        assertEnded(moving);
    }

    @Test
    void aSessionWhoseNameIsTakenFindsAnother() throws Exception {
        DataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));
        Connection first = Rig.frozenInTransaction(1, pool, insert(1, "old"));
        long own = Long.parseLong(run(first, sessionQuery()).get(0));
        // Sessions are numbered in turn, and the first name that a session tries repeats after 1,024.
        while (Long.parseLong(rig.admin(sessionQuery()).get(0)) < own + 1_023) {
            assertThat(first.isClosed()).isFalse();
        }
        Connection second = Rig.frozenInTransaction(1, pool, insert(2, "old"));
        assertThat(run(second, sessionQuery())).containsExactly(Long.toString(own + 1_024));

        as(2, () -> run(next, "SELECT 1"));

        assertEnded(first);
        assertEnded(second);
    }
}
