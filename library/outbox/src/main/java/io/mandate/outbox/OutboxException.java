package io.mandate.outbox;

import org.jspecify.annotations.Nullable;
import io.mandate.outbox.internal.table.State;
import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Table;
import io.mandate.outbox.internal.table.Sends;
import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.Leases;
import io.mandate.outbox.internal.table.Reports;
import java.sql.Connection;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
/**
 * Thrown if the outbox cannot use its table, or if an attempt may not complete its message.
 *
 * @apiNote For applications.
 */
public final class OutboxException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutboxException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    static OutboxException of(String what, Exception cause) {
        return new OutboxException(what + ": " + SqlFailures.summary(cause), cause);
    }
}
