package io.mandate.server.http.call;

import io.mandate.server.memory.Allowance;
import io.mandate.server.meter.Refusals;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Bounds the memory of answers that their clients have not read yet, over all connections of a port. Thread-safe.
 *
 * <p>Streams pause when half of the share is in use, and single answers are refused when all of it is. So that clients
 * that do not read cannot keep it that way, their connections are then closed, those that have lagged longest first.
 * While there is room, a client may be as slow as it likes.
 */
final class UnsentAnswers {

    /** How long a client may leave an answer unread while others need the memory, before its connection is closed. */
    static final long UNREAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final long CHECK_MILLIS = 500;

    private final Allowance allowance;
    private final Refusals refusals;
    private final BooleanSupplier answersWait;
    private final LongSupplier nanoTime;

    /** The calls that have unsent bytes, in the order in which they began to. */
    private final Set<Account> lagging = new LinkedHashSet<>();

    private final Set<Account> paused = new LinkedHashSet<>();
    private boolean checkIsDue;

    /**
     * Creates the limit.
     *
     * @param answersWait whether the services are waiting for memory to build answers, because too many others are
     *     unread
     */
    UnsentAnswers(Allowance allowance, Refusals refusals, BooleanSupplier answersWait, LongSupplier nanoTime) {
        this.answersWait = answersWait;
        this.allowance = allowance;
        this.refusals = refusals;
        this.nanoTime = nanoTime;
    }

    String refusal() {
        return allowance.refusal();
    }

    long bytesMax() {
        return allowance.bytesMax();
    }

    private boolean hasRoomForStreams() {
        return allowance.usedBytes() < allowance.bytesMax() / 2;
    }

    private synchronized void closeThoseThatDoNotRead() {
        long nowNanos = nanoTime.getAsLong();
        long excess = allowance.usedBytes() - allowance.bytesMax() / 4;
        List<Account> slow = new ArrayList<>();
        for (Account account : lagging) {
            if (excess <= 0 || nowNanos - account.sinceNanos < UNREAD_NANOS_MAX) {
                break;
            }
            excess -= account.bytes;
            slow.add(account);
        }
        slow.forEach(Account::evict);
    }

    private void check() {
        boolean areNeeded = answersWait.getAsBoolean();
        synchronized (this) {
            checkIsDue = false;
            if (!paused.isEmpty()) {
                closeThoseThatDoNotRead();
            }
            if (areNeeded) {
                long nowNanos = nanoTime.getAsLong();
                lagging.stream()
                        .filter(account -> account.isSingle && nowNanos - account.sinceNanos >= UNREAD_NANOS_MAX)
                        .toList()
                        .forEach(Account::evict);
            }
            lagging.stream().findFirst().ifPresent(this::checkLater);
        }
    }

    private void checkLater(Account account) {
        if (!checkIsDue) {
            try {
                account.connection.eventLoop().schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
                checkIsDue = true;
            } catch (RejectedExecutionException stopping) {
                // The connections close with their loops.
            }
        }
    }

    /** What one call has unsent. */
    final class Account {
        private final Channel connection;
        private final Runnable resume;
        private volatile long bytes;
        private volatile boolean isPaused;
        private long sinceNanos;
        private boolean ended;
        private boolean isSingle;
        private boolean evicted;

        /** @param resume is run on the connection's loop when a stream that was paused may go on */
        Account(Channel connection, Runnable resume) {
            this.connection = connection;
            this.resume = resume;
        }

        /** Counts a single answer until it is {@link #sent}; false if it must be refused. */
        boolean tryAdd(long more) {
            synchronized (UnsentAnswers.this) {
                if (ended) {
                    return true;
                }
                if (!allowance.tryReserve(more)) {
                    closeThoseThatDoNotRead();
                    return false;
                }
                isSingle = true;
                hold(more);
                return true;
            }
        }

        /** Counts a message of a stream, or a piece of a long answer, until it is {@link #sent}. */
        void add(long more, boolean isPiece) {
            synchronized (UnsentAnswers.this) {
                if (!ended) {
                    allowance.add(more);
                    isSingle = isPiece;
                    hold(more);
                }
            }
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // the caller holds the lock
        private void hold(long more) {
            if (lagging.add(this)) {
                sinceNanos = nanoTime.getAsLong();
                checkLater(this);
            }
            bytes += more;
        }

        /** Whether a stream may send. If not, it is resumed later. */
        boolean mayStream() {
            if (hasRoomForStreams()) {
                return true;
            }
            synchronized (UnsentAnswers.this) {
                if (ended || hasRoomForStreams()) {
                    return true;
                }
                isPaused = true;
                paused.add(this);
                return false;
            }
        }

        /** Releases up to {@code bytesMax} of the counted bytes, because they have been sent to the client. */
        void sent(long bytesMax) {
            if (bytes == 0) {
                return;
            }
            synchronized (UnsentAnswers.this) {
                long rest = Math.max(0, bytes - bytesMax);
                allowance.release(bytes - rest);
                bytes = 0;
                lagging.remove(this);
                if (rest > 0) {
                    hold(rest);
                }
                if (hasRoomForStreams()) {
                    List<Account> resumed = List.copyOf(paused);
                    paused.clear();
                    resumed.forEach(Account::resumeOnItsLoop);
                }
            }
        }

        private void resumeOnItsLoop() {
            isPaused = false;
            CallConnection.onLoop(connection, resume);
        }

        private void evict() {
            if (!evicted) {
                evicted = true;
                refusals.add(
                        Refusals.Kind.TOO_SLOW, connection.remoteAddress(), bytes + " bytes of answers are unread");
                CallConnection.onLoop(connection, () -> CallConnection.close(connection));
            }
        }

        /** The call is over; nothing is counted for it any more. */
        void end() {
            synchronized (UnsentAnswers.this) {
                ended = true;
                if (isPaused) {
                    paused.remove(this);
                }
                sent(Long.MAX_VALUE);
            }
        }
    }
}
