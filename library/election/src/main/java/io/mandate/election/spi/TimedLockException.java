package io.mandate.election.spi;

import org.jspecify.annotations.Nullable;

/**
 * A {@link TimedLock} could not be acquired, moved or released: the store has failed, or the lock's key holds something
 * else. The message names the lock.
 */
public final class TimedLockException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TimedLockException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
