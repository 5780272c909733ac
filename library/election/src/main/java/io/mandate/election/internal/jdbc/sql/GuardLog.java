package io.mandate.election.internal.jdbc.sql;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the loggers of the JDBC guard's internal classes. They are named after the public package
 * {@code io.mandate.election.guard.jdbc}, by which applications configure their levels.
 */
public final class GuardLog {
    private GuardLog() {}

    /** Returns the logger for a part of the guard. */
    public static Logger of(String part) {
        return LoggerFactory.getLogger("io.mandate.election.guard.jdbc." + part);
    }
}
