package io.mandate.verify.election;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.sql.PreparedStatement;
import java.time.Duration;

/** A process with a guarded job of every second. It writes without {@code once}, so each run leaves a row. */
final class MovingApplication {
    static final String READY = "has joined";

    private MovingApplication() {}

    /** The arguments are the deployment's name, the database and the store. The store to move from may follow. */
    public static void main(String[] arguments) throws InterruptedException {
        String deployment = arguments[0];
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[1]);
        JdbcGuard guard = JdbcGuard.on(pool).resource("runs").build();
        guard.createTables();
        LeaseStore store = Stores.open(arguments[2]);
        if (arguments.length > 3) {
            try (LeaseStore former = Stores.open(arguments[3])) {
                Election.on(store).name("shop").move(deployment).from(former).run();
            }
        }
        Election.on(store)
                .name("shop")
                .join()
                .schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                // The default policy skips a slot if a run takes longer than a second, as it may on a busy machine.
                .missedRuns(MissedRuns.CATCH_UP)
                .start((term, slot) -> guard.update(term, connection -> {
                    try (PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO runs (slot, deployment) VALUES (?, ?)")) {
                        insert.setLong(1, slot.getEpochSecond());
                        insert.setString(2, deployment);
                        return insert.executeUpdate();
                    }
                }));
        System.out.println(READY);
    }
}
