package io.mandate.election;

import java.util.concurrent.CancellationException;

/**
 * Thrown when a lock cannot be acquired because a {@linkplain ElectionMove move} has taken it to a store or name that
 * this process does not {@linkplain ElectionMove#follow follow}. The message names the move. Further attempts fail too,
 * unless the lock is moved back.
 *
 * <p>A future that has failed with this exception counts as cancelled. Its {@code get} and {@code join} therefore throw
 * a plain {@link CancellationException} with this exception as the cause, which {@link #rethrowFrom} unwraps.
 *
 * @apiNote For applications.
 */
public final class LockMovedException extends CancellationException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names the lock and the move. */
    public LockMovedException(String message) {
        super(message);
    }

    /** Throws the given failure or its direct cause if that is a {@code LockMovedException}, and otherwise returns. */
    public static void rethrowFrom(Throwable failure) {
        if (failure instanceof LockMovedException moved) {
            throw moved;
        }
        if (failure.getCause() instanceof LockMovedException moved) {
            throw moved;
        }
    }
}
