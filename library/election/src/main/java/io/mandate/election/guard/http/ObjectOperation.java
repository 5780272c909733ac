package io.mandate.election.guard.http;

import io.mandate.election.guard.OutcomeUnknownException;
import java.util.Optional;

/**
 * A read or write of a guarded object, as a state machine without I/O. Given the last reply, it returns the next
 * request or the result, or throws if the operation has failed. {@link ObjectExchange} sends the requests. Confined to
 * one thread at a time.
 */
interface ObjectOperation<R> {
    Step<R> begin(long nowNanos);

    Step<R> next(Reply reply, long nowNanos);

    /**
     * Returns the exception to throw if the caller abandons the operation at this point, or an empty optional if the
     * operation has certainly written nothing.
     */
    Optional<OutcomeUnknownException> givenUp();
}
