package io.mandate.election.internal.sql;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loggers of the database guard. Applications set their levels by the name of the guard's public package. */
public final class GuardLog {
    private GuardLog() {}

    /** Returns the logger for a part of the guard. */
    public static Logger of(String part) {
        return LoggerFactory.getLogger("io.mandate.election.guard.jdbc." + part);
    }
}
