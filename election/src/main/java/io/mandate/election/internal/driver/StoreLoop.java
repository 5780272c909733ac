package io.mandate.election.internal.driver;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.session.Session;
import io.mandate.election.internal.session.SessionEffect;
import io.mandate.election.internal.session.SessionEvent;
import io.mandate.election.internal.session.SessionOptions;
import io.mandate.election.internal.store.BatchingStore;
import io.mandate.election.internal.store.CheckedStore;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.work.CompletionFailure;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop of all candidates on one store: it holds the lease that they share, and executes their events one at a time.
 * Their requests of one run of the loop are sent in batches. Everything runs on the loop unless a method says
 * otherwise. Nothing on the loop blocks, and no users' code runs there.
 */
final class StoreLoop {
    private static final Logger LOG = LoggerFactory.getLogger(StoreLoop.class);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LeaseStore leases;
    private final LeaseStore store;
    private final LeaseStore historyStore;
    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final SessionOptions options;
    private final Session session;
    private final Monitors monitors;
    private final MachineDriver<SessionEvent, SessionEffect> driver;
    private final Set<Candidate> candidates = new LinkedHashSet<>();
    /** The terms of candidates on this loop that are not over. */
    private int terms;
    /** When the last of them ended. */
    private Moment lastTerm;
    /** Whether the last renewal was one of a holder that waits. */
    private boolean standby;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private @Nullable HeldLease lease;
    private boolean storeAnswers = true;
    private volatile String lastFailure = "";

    StoreLoop(LeaseStore store, SessionOptions options, Scheduler scheduler, long seed, Monitors monitors) {
        this.monitors = monitors;
        this.leases = CheckedStore.of(store);
        this.store = new BatchingStore(store, scheduler);
        this.historyStore = new BatchingStore(store, scheduler);
        this.scheduler = scheduler;
        this.random = new SplittableRandom(seed);
        this.lastTerm = scheduler.now();
        this.options = options;
        this.session = new Session(options, random);
        SessionEffect.Handler effects = new Effects();
        this.driver = new MachineDriver<>(scheduler, scheduler::now, session::on, effect -> effect.accept(effects));
    }

    LeaseStore store() {
        return store;
    }

    /** The same store with batches of its own, so that elections do not wait for histories. */
    LeaseStore historyStore() {
        return historyStore;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    RandomGenerator random() {
        return random;
    }

    /** Whether the store will never answer again. From any thread. */
    boolean isStoreClosed() {
        return leases.isClosed();
    }

    /** The last failure of the store; empty if it has answered since. From any thread. */
    String lastFailure() {
        return lastFailure;
    }

    /** Notifies a candidate of the lease, now and whenever it changes. */
    void enrol(Candidate candidate) {
        checkDeadline();
        if (candidates.add(candidate)) {
            if (lease == null) {
                on(new SessionEvent.Open());
            } else {
                candidate.leaseBegan(lease);
            }
        }
    }

    void discharge(Candidate candidate) {
        candidates.remove(candidate);
    }

    /** A candidate leads: from now on its death must be noticed soon. */
    void termBegan() {
        terms++;
        if (standby) {
            // Not at once: the effects of the candidate's last event are being executed.
            scheduler.execute(() -> on(new SessionEvent.RenewNow()));
        }
    }

    void termEnded() {
        terms--;
        lastTerm = scheduler.now();
    }

    /** For a time to live after a term the next one is expected, as of a lock that is taken again and again. */
    private boolean isWaiting() {
        return terms == 0 && scheduler.now().nanosSince(lastTerm) > options.ttlMillis() * NANOS_PER_MILLI;
    }

    /**
     * Ends a lease whose deadline has passed. Called before every decision.
     *
     * @return the time of the check
     */
    Moment checkDeadline() {
        Moment now = scheduler.now();
        if (lease != null && lease.deadline().hasPassed(now)) {
            on(new SessionEvent.Tick());
        }
        return now;
    }

    private void on(SessionEvent event) {
        Moment now = driver.on(event);
        if (lease != null) {
            // After the event, which has ended a lease whose deadline passed in a pause.
            lease.turned(now);
        }
    }

    private final class Effects implements SessionEffect.Handler {
        @Override
        public void grant(SessionEffect.Grant effect) {
            long attempt = effect.attempt();
            ask(
                    leases.grant(effect.ttlMillis()),
                    (granted, failure) -> on(
                            granted == null
                                    ? new SessionEvent.Failed(attempt)
                                    : new SessionEvent.Granted(attempt, granted.leaseId(), granted.ttlMillis())));
        }

        @Override
        public void renew(SessionEffect.Renew effect) {
            long attempt = effect.attempt();
            standby = isWaiting();
            ask(
                    standby ? leases.renewStandby(effect.leaseId()) : renewAndReport(effect.leaseId()),
                    (ttl, failure) -> on(
                            ttl == null
                                    ? new SessionEvent.Failed(attempt)
                                    : ttl.<SessionEvent>map(millis -> new SessionEvent.Renewed(attempt, millis))
                                            .orElseGet(() -> new SessionEvent.NotFound(attempt))));
        }

        @Override
        public void revoke(SessionEffect.Revoke effect) {
            ask(leases.revoke(effect.leaseId()), (done, failure) -> revoked());
        }

        @Override
        public void began(SessionEffect.Began effect) {
            HeldLease begun =
                    new HeldLease(effect.leaseId(), effect.deadline(), scheduler.now(), options.standstillNanos());
            lease = begun;
            LOG.debug(
                    "lease-began lease={} store=\"{}\"",
                    Long.toHexString(effect.leaseId()),
                    store.guarantees().store());
            everyCandidate().forEach(candidate -> candidate.leaseBegan(begun));
        }

        @Override
        public void extended(SessionEffect.Extended effect) {
            Objects.requireNonNull(lease, "only what is held is extended").extend(effect.deadline());
        }

        @Override
        public void endangered(SessionEffect.Endangered effect) {
            Objects.requireNonNull(lease, "only what is held is endangered").endanger();
            LOG.warn(
                    "lease-endangered store=\"{}\" remaining-millis={} cause=\"{}\"",
                    store.guarantees().store(),
                    effect.remainingNanos() / 1_000_000,
                    lastFailure.isEmpty() ? "no answer to the renewals yet" : lastFailure);
            Duration remaining = Duration.ofNanos(Math.max(0, effect.remainingNanos()));
            everyCandidate().forEach(candidate -> candidate.endangered(remaining));
        }

        @Override
        public void ended(SessionEffect.Ended effect) {
            lease = null;
            if (effect.why() != TermEnd.RESIGNED) {
                LOG.warn(
                        "lease-ended store=\"{}\" lease={} why={}",
                        store.guarantees().store(),
                        Long.toHexString(effect.leaseId()),
                        effect.why());
            }
            everyCandidate().forEach(candidate -> candidate.leaseEnded(effect.why()));
        }

        @Override
        public void wakeAt(SessionEffect.WakeAt effect) {
            driver.wakeAt(effect.when(), () -> on(new SessionEvent.Tick()));
        }
    }

    private CompletionStage<Optional<Long>> renewAndReport(long leaseId) {
        Moment sent = scheduler.now();
        return leases.renew(leaseId).whenComplete((ttl, failure) -> {
            Duration took = Duration.ofNanos(scheduler.now().nanosSince(sent));
            monitors.report(monitor -> monitor.renewalAnswered(failure == null && ttl.isPresent(), took));
        });
    }

    /** A copy, because notifying a candidate may add or remove candidates. */
    private List<Candidate> everyCandidate() {
        return new ArrayList<>(candidates);
    }

    /**
     * Handles an answer of the store on the loop.
     *
     * @param answered gets the answer, or null and a failure
     */
    <A> void ask(CompletionStage<A> answer, BiConsumer<@Nullable A, @Nullable Throwable> answered) {
        answer.whenComplete((value, failure) -> scheduler.execute(() -> {
            noteAnswer(failure);
            answered.accept(failure == null ? value : null, failure);
        }));
    }

    /** Logs once that the store does not answer, and once that it answers again. */
    private void noteAnswer(@Nullable Throwable failure) {
        if (failure == null) {
            if (!storeAnswers) {
                LOG.info("store-answers-again store=\"{}\"", store.guarantees().store());
            }
            storeAnswers = true;
            lastFailure = "";
            return;
        }
        Throwable cause = CompletionFailure.causeOf(failure);
        lastFailure = String.valueOf(cause.getMessage());
        if (isStoreClosed()) {
            if (storeAnswers) {
                LOG.warn(
                        "store-closed store=\"{}\" remedy=\"close elections before their store\"",
                        store.guarantees().store());
            }
            storeAnswers = false;
            if (lease == null) {
                everyCandidate().forEach(Candidate::storeClosed);
            }
        } else if (!(cause instanceof StoreException)) {
            LOG.error("store-adapter-failed store=\"{}\"", store.guarantees().store(), cause);
        } else if (storeAnswers) {
            LOG.warn(
                    "store-does-not-answer store=\"{}\" cause=\"{}\"",
                    store.guarantees().store(),
                    lastFailure);
            storeAnswers = false;
        }
    }

    /**
     * Gives the lease back, and ends the loop when the store has answered or the request has failed. From any thread.
     */
    CompletableFuture<Void> close() {
        scheduler.execute(() -> {
            boolean hadLease = lease != null;
            on(new SessionEvent.Close());
            driver.stop();
            if (!hadLease) {
                end();
            }
        });
        return closed;
    }

    private void revoked() {
        if (session.isClosed()) {
            end();
        }
    }

    /** Ends the loop at once. From any thread. */
    void end() {
        scheduler.close();
        closed.complete(null);
    }
}
