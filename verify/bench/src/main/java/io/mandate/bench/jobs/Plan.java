package io.mandate.bench.jobs;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of an instance.
 *
 * @param name of the application
 * @param isTuned whether an instance counts as dead after {@link #TUNED}, instead of the library's default
 */
record Plan(String name, List<Job> jobs, boolean isTuned) {
    static final Duration TUNED = Duration.ofMillis(500);

    /** Longer than a year, so that no measurement meets a slot. */
    static final Duration RARELY = Duration.ofDays(3_650);

    /** Work in a transaction. */
    interface Work {
        void run(Connection connection) throws SQLException, InterruptedException;
    }

    /**
     * A job that is due at the multiples of its period since 1970.
     *
     * @param write null if the job does nothing
     */
    record Job(
            String name,
            Duration period,
            Runnable ran,
            @Nullable Work write) {
        long millisToNextSlot(long nowMillis) {
            return period.toMillis() - nowMillis % period.toMillis();
        }

        /** Runs the job for a library that gives it no transaction. */
        void runOn(DataSource pool) {
            if (write != null) {
                try (Connection connection = pool.getConnection()) {
                    connection.setAutoCommit(false);
                    write.run(connection);
                    connection.commit();
                } catch (SQLException | InterruptedException failure) {
                    throw new IllegalStateException(failure);
                }
            }
            ran.run();
        }
    }
}
