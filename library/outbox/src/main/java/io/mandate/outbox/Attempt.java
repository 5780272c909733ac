package io.mandate.outbox;

import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.State;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One call of a handler, on a thread of its own. Other threads read its outcome once it has ended. */
final class Attempt implements Delivery {
    private static final Logger LOG = Parts.LOG;
    private static final int CONFLICT_PAUSE_MILLIS_MAX = 200;

    enum Result {
        /** The handler has returned, and the message is yet to be stored as done. */
        RETURNED,
        COMPLETED,
        FAILED,
        /** The handler has not returned after its time limit, and still runs. */
        ABANDONED,
        /** The handler has refused the message, which says nothing about its service. */
        UNDELIVERABLE,
        UNREADABLE,
        NOT_CALLED
    }

    /** @param next what to store, unless the message is done */
    record Outcome(
            Result result,
            Outcomes.@Nullable Next next,
            @Nullable Throwable failure) {}

    final Lane lane;
    final Claim claim;

    /** When the claim was sent, so that the lease ends no earlier than its length after this. */
    final long claimedNanos;

    private final Parts parts;
    private final Consumer<Delivery.Step> steps;
    private final Thread thread;
    private final Consumer<Attempt> ended;
    private final AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();
    private volatile boolean isCompleted;
    private volatile boolean isOverdue;
    private @Nullable RuntimeException failedCompletion;

    /**
     * @param steps is told of each step, on the attempt's thread
     * @param ended gets the attempt when it has its outcome
     */
    Attempt(
            Parts parts,
            Lane lane,
            Claim claim,
            long claimedNanos,
            Consumer<Delivery.Step> steps,
            Consumer<Attempt> ended) {
        this.parts = parts;
        this.lane = lane;
        this.claim = claim;
        this.claimedNanos = claimedNanos;
        this.steps = steps;
        this.ended = ended;
        this.thread = Thread.ofVirtual()
                .name("outbox-" + lane.handler.name())
                .inheritInheritableThreadLocals(false)
                .unstarted(() -> {
                    Outcome result = givenBack();
                    try {
                        result = deliver(lane.handler);
                    } finally {
                        if (!end(result)) {
                            lane.abandoned.decrementAndGet();
                        }
                    }
                });
        thread.setContextClassLoader(parts.loader());
    }

    void start() {
        thread.start();
    }

    void interrupt() {
        thread.interrupt();
    }

    /** Interrupts a handler once, at its time limit. */
    void enforceTimeLimit(long nowNanos) {
        if (!isOverdue && overdueNanos(nowNanos) >= 0) {
            isOverdue = true;
            LOG.warn("outbox-call-timed-out handler={} message={}", lane.handler.name(), claim.id());
            thread.interrupt();
        }
    }

    /** Whether the handler has ignored that interruption for the length of a lease. */
    boolean hangs(long nowNanos) {
        return overdueNanos(nowNanos) > parts.claims().lease().toNanos();
    }

    private long overdueNanos(long nowNanos) {
        return outcome.get() != null
                ? -1
                : nowNanos - claimedNanos - lane.handler.timeLimit().toNanos();
    }

    /** Ends the attempt of a handler that hangs, which keeps its place until it returns. */
    void abandon() {
        lane.abandoned.incrementAndGet();
        if (!end(new Outcome(Result.ABANDONED, null, null))) {
            lane.abandoned.decrementAndGet();
        }
    }

    private boolean end(Outcome result) {
        boolean isFirst = outcome.compareAndSet(null, result);
        if (isFirst) {
            ended.accept(this);
        }
        return isFirst;
    }

    Outcome outcome() {
        return Objects.requireNonNullElseGet(outcome.get(), this::givenBack);
    }

    private Outcome givenBack() {
        return new Outcome(Result.NOT_CALLED, Retries.givenBack(lane.state), null);
    }

    private <T> Outcome deliver(Handler<T> handler) {
        if (Retries.isLate(claim.ageMillis())) {
            return new Outcome(Result.NOT_CALLED, Retries.late(), null);
        }
        T payload;
        try {
            payload = parts.payloads().read(parts.claims().payloadOf(claim).orElseThrow(), handler.type());
        } catch (Exception | LinkageError failure) {
            return new Outcome(Result.UNREADABLE, Retries.unreadable(failure), failure);
        }
        // A process that has been frozen since its claim may have been replaced.
        if (System.nanoTime() - claimedNanos > parts.claims().lease().toNanos()) {
            return givenBack();
        }
        try {
            steps.accept(Delivery.Step.BEFORE_CALL);
            handler.work().handle(payload, this);
            return returned();
        } catch (Throwable failure) {
            return threw(failure);
        }
    }

    private Outcome returned() {
        if (isCompleted) {
            return new Outcome(Result.COMPLETED, null, null);
        } else if (failedCompletion != null) {
            throw failedCompletion;
        } else if (Thread.currentThread().isInterrupted()) {
            throw new OutboxException(
                    "the handler was interrupted, by its time limit or a shutdown, and has returned without completing",
                    null);
        }
        steps.accept(Delivery.Step.BEFORE_COMPLETION);
        return new Outcome(Result.RETURNED, null, null);
    }

    private Outcome threw(Throwable failure) {
        if (isCompleted) {
            LOG.warn(
                    "outbox-handler-failed-after-completion handler={} message={}",
                    lane.handler.name(),
                    claim.id(),
                    failure);
            return new Outcome(Result.COMPLETED, null, failure);
        }
        Outcomes.Next next = Retries.afterFailure(claim, Duration.ofNanos(System.nanoTime() - claimedNanos), failure);
        LOG.warn(
                "outbox-call-failed handler={} message={} attempt={}",
                lane.handler.name(),
                claim.id(),
                claim.attempt(),
                failure);
        return new Outcome(
                failure instanceof UndeliverableException ? Result.UNDELIVERABLE : Result.FAILED, next, failure);
    }

    @Override
    public String idempotencyKey() {
        return claim.id();
    }

    @Override
    public int attempt() {
        return claim.attempt();
    }

    @Override
    public void complete(Runnable work) {
        completeWith(_ -> {
            if (parts.transactions() instanceof PlainTransactions) {
                throw new IllegalStateException(
                        "without a framework, the work needs the transaction's connection: use completeWith");
            }
            work.run();
        });
    }

    @Override
    public void completeWith(GuardedAction<Connection> work) {
        if (Thread.currentThread() != thread || isCompleted) {
            throw new IllegalStateException("complete a message once, on the thread of its handler");
        }
        steps.accept(Delivery.Step.BEFORE_COMPLETION);
        for (int tries = 1; !isCompleted; tries++) {
            try {
                parts.transactions().inNew(List.of(this::passFence, work, this::confirm));
                isCompleted = true;
            } catch (Exception failure) {
                if (!SqlFailures.isConflict(failure) || !pauseAfterConflict(tries)) {
                    failedCompletion = failure instanceof RuntimeException unchecked
                            ? unchecked
                            : OutboxException.of("the completion has failed", failure);
                    throw failedCompletion;
                }
            }
        }
    }

    /** Returns false once the time limit or a shutdown has interrupted the handler. */
    private boolean pauseAfterConflict(int tries) {
        LockSupport.parkNanos(ThreadLocalRandom.current()
                .nextLong(TimeUnit.MILLISECONDS.toNanos(Math.min(5L * tries, CONFLICT_PAUSE_MILLIS_MAX))));
        return !thread.isInterrupted() && !isOverdue;
    }

    private void passFence(Connection transaction) throws SQLException {
        if (!parts.outcomes().complete(transaction, claim)) {
            throw new OutboxException(
                    "attempt " + claim.attempt() + " of message " + claim.id()
                            + " writes nothing, because another attempt has taken the message over. If that"
                            + " happens to every"
                            + " message, the transaction is in another database than the outbox",
                    null);
        }
    }

    private void confirm(Connection transaction) throws SQLException {
        parts.outcomes().requireCompleted(transaction, claim);
        steps.accept(Delivery.Step.BEFORE_COMMIT);
    }

    /** Stores the outcome, unless the handler has returned: those are stored together. */
    void storeUnlessReturned(Connection connection) throws SQLException {
        Outcomes.Next next = outcome().next();
        if (next != null) {
            parts.outcomes().put(connection, claim, next);
            if (next.state() == State.DEAD) {
                LOG.error("outbox-message-dead handler={} message={}", lane.handler.name(), claim.id());
            }
        }
    }
}
