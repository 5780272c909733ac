package io.mandate.election.internal.elections.lock;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.LockRequests;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.ElectionOptions;
import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.candidate.HeldCampaign;
import io.mandate.election.internal.elections.candidate.Holding;
import io.mandate.election.internal.elections.loop.KeptLeases;
import io.mandate.election.internal.elections.loop.Participant;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees.Expiry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation behind a public {@code DistributedLock}. The lock is an election: each acquisition joins it as a
 * new candidate, and holds the lock while it leads. Thread-safe.
 *
 * @param <H> the handle of the lock
 */
public final class LockDriver<H> {
    private static final Logger LOG = LoggerFactory.getLogger(LockDriver.class);
    private static final Duration HOLD_LIMIT_MIN = Duration.ofMillis(1);

    private final ElectionSettings settings;
    private final Function<Holding, H> handles;
    private final Optional<Duration> holdLimit;
    private final KeptLeases.Lease lease;
    private volatile @Nullable CompletableFuture<Void> released;

    private final Set<Acquisition> acquisitions = ConcurrentHashMap.newKeySet();

    private volatile CompletableFuture<Void> observation = CompletableFuture.completedFuture(null);

    /**
     * Creates a lock that is not held yet.
     *
     * @param handles makes the handle of an acquisition
     */
    public LockDriver(ElectionSettings settings, Optional<Duration> holdLimit, Function<Holding, H> handles) {
        holdLimit.ifPresent(limit -> ElectionOptions.requireDuration("a hold limit", limit, HOLD_LIMIT_MIN));
        this.holdLimit = holdLimit;
        this.settings = settings;
        this.handles = handles;
        this.lease = settings.runtime()
                .keepLease(
                        CheckedStore.of(settings.store()),
                        settings.session(),
                        settings.options().leavesAtShutdown());
    }

    /**
     * One attempt to acquire the lock. It lasts from its candidate's first request until the candidate has left the
     * election.
     */
    public final class Acquisition implements LockRequests.Request {
        private final HeldCampaign<H> campaign;
        private final CompletableFuture<Void> ended;

        Acquisition(boolean waits) {
            LockRoute route = new LockRoute(settings);
            campaign = route.candidate()
                    .hold(
                            waits,
                            holding -> handles.apply(limited(holding.ofLock(), route.candidate())),
                            (moved, elsewhere) -> route.redirect(elsewhere).takeOver(moved, waits));
            ended = campaign.left().thenCompose(left -> route.close());
            acquisitions.add(this);
            campaign.onGivingUp(() -> finishObservation(route.candidate().store()));
            ended.whenComplete((closed, failure) -> acquisitions.remove(this));
            if (isReleased()) {
                giveUp();
            }
        }

        /** The handle, once the lock is acquired. */
        public CompletableFuture<H> held() {
            return campaign.result();
        }

        /** Stops waiting, and unlocks if the lock was acquired meanwhile and its handle was not taken. */
        public void giveUp() {
            held().cancel(false);
        }

        @Override
        public String lock() {
            return name();
        }

        @Override
        public boolean isPending() {
            return !held().isDone();
        }

        @Override
        public boolean isOver() {
            return campaign.left().isDone();
        }

        @Override
        public boolean isHeld() {
            return campaign.isTaken() && !campaign.left().isDone();
        }
    }

    /**
     * Starts the timer of the hold limit, if there is one. When the timer fires, it ends the term and releases the
     * lock.
     */
    private Holding limited(Holding holding, ElectionDriver candidate) {
        Scheduler loop = candidate.loop().scheduler();
        holdLimit.ifPresent(limit -> loop.execute(() -> {
            Scheduler.Timer timer = loop.schedule(limit.toNanos(), () -> {
                if (!holding.isOver()) {
                    LOG.warn(
                            "lock-held-too-long lock={} hold-limit={} consequence=\"it is unlocked\"",
                            LogText.word(name()),
                            limit);
                }
                holding.release(TermEnd.OVERDUE);
            });
            candidate.whenLeft().thenRun(() -> loop.execute(timer::cancel));
        }));
        return holding;
    }

    /**
     * Keeps observing the holder's lease after a caller has given up. An emulated lease expires only while a client
     * observes it for a whole TTL, so callers with short timeouts would otherwise never get a dead holder's lock.
     * Closing waits for the observation.
     */
    private synchronized void finishObservation(LeaseStore store) {
        if (isClosed() || !observation.isDone() || store.guarantees().expiry() != Expiry.OBSERVER) {
            return;
        }
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Participant observer = new Participant("lock " + name(), true, begun::copy, call -> {});
        settings.runtime().add(observer);
        observation = begun;
        ElectionQueue.livingLeader(store, name())
                .whenComplete((leader, failure) -> settings.workers().execute(() -> {
                    settings.runtime().remove(observer);
                    begun.complete(null);
                }));
    }

    public String name() {
        return settings.options().name();
    }

    /** Whether the lock object or its store is closed. */
    public boolean isClosed() {
        return isReleased() || settings.store().isClosed();
    }

    private boolean isReleased() {
        return released != null || lease.isClosed();
    }

    /**
     * Begins to acquire the lock.
     *
     * @param waits false to give up if another candidate holds the lock or waits for it
     * @throws IllegalStateException if the lock object is closed
     */
    public Acquisition begin(boolean waits) {
        requireOpen();
        Acquisition acquisition = new Acquisition(waits);
        LockRequests.report(acquisition);
        return acquisition;
    }

    /**
     * Checks that the lock object is open.
     *
     * @throws IllegalStateException if it is closed
     */
    public void requireOpen() {
        if (isReleased()) {
            throw new IllegalStateException("lock " + name() + " is closed: build a new lock object");
        }
    }

    /**
     * Closes the lock object, and cancels all acquisitions that still wait. The future completes when their candidates
     * have left. Acquisitions that hold the lock are neither released nor awaited.
     */
    public CompletableFuture<Void> closeAsync() {
        List<CompletableFuture<Void>> leaving = new ArrayList<>(List.of(release(), observation));
        for (Acquisition acquisition : acquisitions) {
            acquisition.giveUp();
            if (!acquisition.isHeld()) {
                leaving.add(acquisition.ended);
            }
        }
        return CompletableFuture.allOf(leaving.toArray(CompletableFuture<?>[]::new));
    }

    private synchronized CompletableFuture<Void> release() {
        CompletableFuture<Void> first = released;
        if (first == null) {
            first = lease.release(settings.workers());
            released = first;
        }
        return first;
    }
}
