package io.mandate.spring.integration;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;

/**
 * Campaigns for the role of a Spring Integration {@link Candidate} in a Mandate election. It publishes
 * {@code OnGrantedEvent} and {@code OnRevokedEvent}, on which Spring Integration starts and stops the endpoints of that
 * role. In a hand-over, the next leader starts after those endpoints have stopped. Callbacks and events receive a
 * {@link TermContext}.
 *
 * <p>{@link Candidate#onGranted} may block for the whole term; its thread is interrupted when the method must return.
 * This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class LeaderInitiator implements SmartLifecycle, ApplicationEventPublisherAware {
    /**
     * How long to wait for the interrupt that promptly follows the end of a term. If it arrived later, it would disturb
     * the stopping of the endpoints.
     */
    private static final long INTERRUPTION_MILLIS_MAX = 100;

    private final ElectionBuilder builder;
    private final Candidate candidate;
    private final DefaultLeaderEventPublisher events = new DefaultLeaderEventPublisher();
    private volatile @Nullable Election election;

    /**
     * Creates an initiator for the election that is named after the candidate's role.
     *
     * @param builder a builder with the store and the TTL, such as {@code Election.on(store)}; the initiator modifies
     *     and keeps it, so do not use it afterwards
     */
    public LeaderInitiator(ElectionBuilder builder, Candidate candidate) {
        this.builder =
                builder.name(candidate.getRole()).candidate(candidate.getId()).shutdownHook(false);
        this.candidate = candidate;
    }

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        events.setApplicationEventPublisher(publisher);
    }

    @Override
    public synchronized void start() {
        if (election == null) {
            Election joined = builder.join();
            joined.runInEveryTerm(term -> lead(new TermContext(joined, term)));
            election = joined;
        }
    }

    private void lead(TermContext context) throws ExecutionException {
        CompletableFuture<Void> resignRequested = context.term().resignRequested();
        FutureTask<Boolean> granted = new FutureTask<>(() -> {
            candidate.onGranted(context);
            return true;
        });
        resignRequested.thenRun(() -> granted.cancel(true));
        try {
            events.publishOnGranted(this, context, context.getRole());
            granted.run();
            granted.get();
            if (context.isLeader()) {
                resignRequested.exceptionally(ended -> null).get();
            } else {
                // Wait for the interrupt, which is about to arrive unless the candidate has already swallowed it.
                TimeUnit.MILLISECONDS.sleep(INTERRUPTION_MILLIS_MAX);
            }
        } catch (InterruptedException | CancellationException finished) {
            // The term is over, or the candidate must hand over.
        } finally {
            context.revoke();
            // Clear the interrupt status, because stopping the endpoints involves blocking waits.
            Thread.interrupted();
            try {
                events.publishOnRevoked(this, context, context.getRole());
            } finally {
                candidate.onRevoked(context);
            }
        }
    }

    @Override
    public void stop() {
        leave().join();
    }

    @Override
    public void stop(Runnable stopped) {
        leave().thenRun(stopped);
    }

    private synchronized CompletableFuture<Void> leave() {
        Election left = election;
        election = null;
        return left == null ? CompletableFuture.completedFuture(null) : left.closeAsync();
    }

    @Override
    public boolean isRunning() {
        return election != null;
    }
}
