package io.mandate.store.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a connection leads to a server on which reads could be stale or writes could be lost, such as a standby,
 * or when its session settings cannot be restored. The connection is discarded, because a new one may reach the
 * primary.
 */
final class UnsuitableServerException extends SQLException {
    private static final long serialVersionUID = 1L;

    private final boolean standby;

    UnsuitableServerException(String message) {
        this(message, false);
    }

    private UnsuitableServerException(String message, boolean standby) {
        super(message);
        this.standby = standby;
    }

    /** Returns the exception for a standby. Throw it only before anything was written. */
    static UnsuitableServerException standby(String table, String sign) {
        return new UnsuitableServerException(
                "the server with table " + table + " is a standby, or read-only" + sign + ": connect to the primary;"
                        + " the next request asks again, since a failover may make this one the primary",
                true);
    }

    /** Whether a write has failed because its server was found to be a standby before it was sent. */
    static boolean hasPreventedWrite(@Nullable Throwable failure) {
        return failure != null
                && (failure instanceof UnsuitableServerException unsuitable
                        ? unsuitable.standby
                        : hasPreventedWrite(failure.getCause()));
    }
}
