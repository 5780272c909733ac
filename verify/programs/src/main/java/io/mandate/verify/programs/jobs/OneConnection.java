package io.mandate.verify.programs.jobs;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.job.JdbcJob;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Jobs have pools of one connection without auto-commit, and make transactions of their own between pieces. */
final class OneConnection {
    private OneConnection() {}

    /** Names the application in each transaction, as one does for triggers or for row-level security. */
    private static final class Labelled extends DelegatingDataSource {
        Labelled(DataSource target) {
            super(target);
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            Shop.execute(connection, "SELECT set_config('shop.actor', 'jobs', true)");
            return connection;
        }
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        Election election = shop.join();
        start(election, "plain", JdbcJob.watch(pool(shop)));
        shop.report("plain");
        start(election, "labelled", JdbcJob.watch(new Labelled(pool(shop))));
        shop.report("labelled");
        Shop.end();
    }

    private static DataSource pool(Shop shop) {
        HikariDataSource pool = shop.pool(1);
        pool.setAutoCommit(false);
        return pool;
    }

    private static void start(Election election, String job, DataSource pool) {
        Shop.once(election, job, JdbcJob.guardedInPieces(job, pool, (pieces, slot) -> {
            pieces.once("first", connection -> Shop.book(connection, job, "first"));
            try (Connection connection = pool.getConnection()) {
                Shop.execute(connection, "DELETE FROM booking WHERE item = 'draft'");
                connection.commit();
            }
            pieces.once("second", connection -> Shop.book(connection, job, "second"));
        }));
    }
}
