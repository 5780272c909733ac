package io.mandate.spring.boot.internal;

import io.mandate.election.RunWork;
import java.sql.Connection;

/**
 * A hook for the test starter. If a bean of this type exists, it is told of each scheduled job and may wrap each JDBC
 * connection, so that a test can pause a job between two statements.
 */
public interface JobObserver {
    /** Learns of a job at the application's start. */
    void declared(String election, String job, RunWork work, boolean isGuardedAsItIs);

    /** Returns what the application gets in place of a connection that it has opened. */
    Connection opened(Connection connection);
}
