package io.mandate.verify.programs.jobs;

import io.mandate.election.Election;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.job.JdbcJob;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;

/** Jobs send several statements in one text, within their own transactions. */
final class Scripts {
    private Scripts() {}

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        shop.outside.execute("CREATE TABLE seen (id int PRIMARY KEY); INSERT INTO seen VALUES (1)");
        Map<String, GuardedAction<Connection>> jobs = new TreeMap<>();
        jobs.put("block", connection -> Shop.execute(connection, """
                DO $$ BEGIN INSERT INTO seen VALUES (1); EXCEPTION WHEN unique_violation THEN NULL; END; $$"""));
        jobs.put(
                "cursors",
                connection -> Shop.execute(
                        connection, "DECLARE ids CURSOR FOR SELECT id FROM seen; MOVE 1 IN ids; CLOSE ALL"));
        jobs.put("savepoint-before-script", connection -> {
            Shop.execute(connection, "SAVEPOINT item");
            skipDuplicate(connection, "INSERT INTO seen VALUES (3); INSERT INTO seen VALUES (1)");
        });
        jobs.put(
                "savepoint-in-script",
                connection -> skipDuplicate(
                        connection, "SAVEPOINT item; INSERT INTO seen VALUES (1); RELEASE SAVEPOINT item"));

        Election election = shop.join();
        DataSource pool = shop.pool(10);
        jobs.forEach((job, work) -> Shop.once(election, job, JdbcJob.guarded(job, pool, (connection, slot) -> {
            work.run(connection);
            Shop.book(connection, job, "done");
        })));
        shop.report(jobs.keySet().toArray(String[]::new));
        Shop.end();
    }

    private static void skipDuplicate(Connection connection, String script) throws SQLException {
        try {
            Shop.execute(connection, script);
        } catch (SQLException duplicate) {
            Shop.execute(connection, "ROLLBACK TO SAVEPOINT item");
        }
    }
}
