package io.mandate.election.spi;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermFutures;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Term} of a {@link TimedLock}, with which the lock's holder can use guards. It has no lease: it ends as
 * {@link TermEnd#OVERDUE} at the lock's expiry time, unless it has ended before. Thread-safe.
 */
final class LockTerm implements TermState {
    /** The expiry time of a lock on the wall clock and on the monotonic clock; whichever comes first counts. */
    record Expiry(InstantSource clock, Instant wallTime, long startNanos, Duration length) {
        static Expiry at(InstantSource clock, Instant wallTime) {
            return new Expiry(clock, wallTime, System.nanoTime(), Duration.between(clock.instant(), wallTime));
        }

        Duration remaining() {
            Duration onWall = Duration.between(clock.instant(), wallTime);
            Duration monotonic = length.minusNanos(System.nanoTime() - startNanos);
            return onWall.compareTo(monotonic) < 0 ? onWall : monotonic;
        }
    }

    private final String kind;
    private final String name;
    private final String holder;
    private final long token;
    private final TermOrigin origin;
    private final Term term = TermAccess.of(this);
    private final CompletableFuture<TermEnd> end = new CompletableFuture<>();
    private final TermFutures shown = TermFutures.withoutRequest(this, end, Thread::startVirtualThread);
    private volatile Expiry expiry;
    private volatile @Nullable Overtime overtime;
    private CompletableFuture<Boolean> timer = new CompletableFuture<>();

    LockTerm(String kind, String name, String holder, long token, TermOrigin origin, Expiry expiry) {
        this.origin = origin;
        this.kind = kind;
        this.name = name;
        this.holder = holder;
        this.token = token;
        this.expiry = expiry;
        restartTimer();
    }

    Term term() {
        return term;
    }

    /** Lets guarded work extend this term's lock. */
    void offer(Overtime extension) {
        overtime = extension;
    }

    @Override
    public Runnable allowOvertime() {
        Overtime offered = overtime;
        return offered == null ? () -> {} : offered.start();
    }

    /** Changes the expiry time. A term that has ended stays ended. */
    void moveTo(Expiry next) {
        expiry = next;
        restartTimer();
    }

    private synchronized void restartTimer() {
        timer.cancel(false);
        Duration remaining = remaining();
        if (!remaining.isZero()) {
            timer = new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, TimeUnit.NANOSECONDS.convert(remaining), TimeUnit.NANOSECONDS);
            timer.thenRun(this::restartTimer);
        }
    }

    void end(TermEnd why) {
        end.complete(why);
        restartTimer();
    }

    @Override
    public String election() {
        return kind + "/" + name;
    }

    @Override
    public String candidate() {
        return holder;
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public TermOrigin origin() {
        return origin;
    }

    @Override
    public Duration remaining() {
        Duration remaining = expiry.remaining();
        if (remaining.compareTo(Duration.ZERO) <= 0) {
            end.complete(TermEnd.OVERDUE);
        }
        return end.isDone() ? Duration.ZERO : remaining;
    }

    @Override
    public Instant deadline() {
        return expiry.wallTime();
    }

    @Override
    public void requireValid(Duration margin) {
        if (margin.isNegative()) {
            throw new IllegalArgumentException("a margin of " + margin + " is below zero: pass zero or more");
        }
        Duration remaining = remaining();
        if (remaining.isZero()) {
            throw new TermEndedException(this + " is over: " + end.join(), end.join());
        }
        if (remaining.compareTo(margin) < 0) {
            throw new TermEndedException(
                    this + " ends in " + remaining + ", sooner than " + margin + ": extend the lock", null);
        }
    }

    @Override
    public CompletableFuture<TermEnd> ended() {
        return shown.ended();
    }

    @Override
    public CompletableFuture<Void> resignRequested() {
        return shown.resignRequested();
    }

    @Override
    public void superseded() {
        end(TermEnd.SUPERSEDED);
    }

    @Override
    public String toString() {
        return "term " + token + " of lock " + name;
    }
}
