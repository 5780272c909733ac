package io.mandate.server.auth;

import io.mandate.server.retry.DoublingDelay;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Slows down the guessing of passwords. After some failures for one user, or from one address, each further failure
 * blocks logins for twice as long as the last, from a second up to a minute. A user who has logged in from an address
 * is not blocked there before failing there too, so that a guesser elsewhere cannot shut out a running service.
 * Thread-safe; each node counts for itself.
 */
public final class LoginThrottle {
    private static final int USER_FAILURES_FREE = 5;

    /**
     * The failures from one address that block nothing. It is higher than for a user, because many clients may share an
     * address.
     */
    private static final int ADDRESS_FAILURES_FREE = 20;

    private static final DoublingDelay BLOCK_SECONDS = new DoublingDelay(1, 60);
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(15);

    /** The capacity of each table. A node cannot check this many passwords before the entries expire anyway. */
    private static final int ENTRIES_MAX = 50_000;

    /** Who tries to log in, and from which host. */
    public record Attempt(String user, String host) {}

    private record Failures(int count, long lastNanos) {
        Failures and(Failures next) {
            return next.lastNanos - lastNanos > FORGET_NANOS ? next : new Failures(count + 1, next.lastNanos);
        }
    }

    private final Map<String, Failures> byUser = new LruMap<>(ENTRIES_MAX);
    private final Map<String, Failures> byHost = new LruMap<>(ENTRIES_MAX);

    /**
     * The pairs of user and host that have logged in successfully, each with the number of failures that it has left
     * before it can be blocked. Each success resets that number.
     */
    private final Map<Attempt, Integer> proven = new LruMap<>(ENTRIES_MAX);

    /** Whether the password may be checked now. */
    public synchronized boolean allows(Attempt attempt, long nowNanos) {
        return proven.containsKey(attempt)
                || !(blocks(byUser.get(attempt.user), USER_FAILURES_FREE, nowNanos)
                        || blocks(byHost.get(attempt.host), ADDRESS_FAILURES_FREE, nowNanos));
    }

    private static boolean blocks(@Nullable Failures failures, int free, long nowNanos) {
        if (failures == null || failures.count < free) {
            return false;
        }
        long seconds = BLOCK_SECONDS.after(failures.count - free);
        return nowNanos - failures.lastNanos < TimeUnit.SECONDS.toNanos(seconds);
    }

    public synchronized void succeeded(Attempt attempt) {
        proven.put(attempt, USER_FAILURES_FREE);
    }

    public synchronized void failed(Attempt attempt, long nowNanos) {
        proven.computeIfPresent(attempt, (same, left) -> left == 1 ? null : left - 1);
        byUser.merge(attempt.user, new Failures(1, nowNanos), Failures::and);
        byHost.merge(attempt.host, new Failures(1, nowNanos), Failures::and);
    }
}
