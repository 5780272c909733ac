package io.mandate.outbox;

import java.time.Duration;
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
/** Checks the durations that an application sets. */
final class Bounds {
    private Bounds() {}

    static Duration require(String what, Duration given, Duration least, Duration most) {
        if (given.compareTo(least) < 0 || given.compareTo(most) > 0) {
            throw new IllegalArgumentException(what + " is " + given + ": choose from " + least + " to " + most);
        }
        return given;
    }
}
