package io.mandate.spring.boot.internal.checks;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.RunWork;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * A hook for the test starter. If a bean of this type exists, it is told of each scheduled job and may wrap each JDBC
 * connection, so that a test can pause a job between two statements.
 */
public interface JobObserver {
    /** The settings of a job that decide whether a slot is repeated, and how many runs it has. */
    record Policies(MissedRuns missedRuns, FailedRuns failedRuns, int attemptsMax, int partitions) {}

    /** Called for each scheduled job when the application starts. */
    void declared(String election, String job, RunWork work, Policies policies, boolean isSessionGuarded);

    /** Called for each connection that the application opens. Returns that connection, or a wrapper to use instead. */
    Connection opened(Connection connection);

    /**
     * Called on the calling thread after a {@code @WithLock} method has returned.
     *
     * @param staleMethod the method's name if it had a snapshot or entities from before the lock and called no fence,
     *     and otherwise null
     */
    default void locked(String lock, @Nullable String staleMethod) {}
}
