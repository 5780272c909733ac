package io.mandate.spring.boot.internal;

import io.mandate.election.RunWork;
import java.sql.Connection;

/** A bean through which the test starter sees the application's jobs and connections. */
public interface JobObserver {
    /** Learns of a job at the application's start. */
    void declared(String election, String job, RunWork work);

    /** Returns what the application gets in place of a connection that it has opened. */
    Connection opened(Connection connection);
}
