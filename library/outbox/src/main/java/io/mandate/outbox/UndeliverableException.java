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
/**
 * Thrown by a handler whose message no retry can deliver, as to an address that does not exist. The message is dead at once.
 *
 * @apiNote For applications with jobs.
 */
public class UndeliverableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, whose message operators see. */
    public UndeliverableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
