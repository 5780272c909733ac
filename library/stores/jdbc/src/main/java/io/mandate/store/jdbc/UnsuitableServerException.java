package io.mandate.store.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The server of a connection cannot keep the store's promises now. A new connection may lead to one that can. */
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

    /** Only before anything was written. */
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
