package io.mandate.election.spi;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a {@link TimedLock} could not be acquired, changed or released, because the store failed, the lock's key
 * holds other data, or the locks were moved to another store. The message names the lock.
 *
 * @apiNote For integrations.
 */
public final class TimedLockException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TimedLockException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
