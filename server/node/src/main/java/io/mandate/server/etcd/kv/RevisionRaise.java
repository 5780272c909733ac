package io.mandate.server.etcd.kv;

import io.grpc.Status;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.RevisionClock;
import java.math.BigInteger;

/**
 * Validates the call metadata {@code mandate-revision-above}, and converts it to the command that raises the store's
 * revision. An application that moves here from another store uses it to keep new fencing tokens above those of the old
 * store.
 */
final class RevisionRaise {
    private RevisionRaise() {}

    /** Returns the command, or throws the refusal. */
    static Command of(String above, long nowMicros) {
        if (!above.matches("[0-9]{1,19}")
                || new BigInteger(above).compareTo(BigInteger.valueOf(RevisionClock.ABOVE_MAX)) > 0) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("mandate: metadata mandate-revision-above '" + above
                            + "' is not a number from 0 to " + RevisionClock.ABOVE_MAX)
                    .asRuntimeException();
        }
        if (RevisionClock.INITIAL.at(nowMicros) >= RevisionClock.WIDE) {
            throw Status.FAILED_PRECONDITION
                    .withDescription("mandate: a raised revision follows from the time, and this member's clock is"
                            + " decades ahead: set the clock")
                    .asRuntimeException();
        }
        return new Command.RaiseRevision(Long.parseLong(above), nowMicros);
    }
}
