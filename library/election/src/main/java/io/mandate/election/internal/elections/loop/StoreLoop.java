package io.mandate.election.internal.elections.loop;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.elections.history.HistoryWarnings;
import io.mandate.election.internal.elections.origin.OriginReader;
import io.mandate.election.internal.elections.process.ProcessMarks;
import io.mandate.election.internal.elections.session.Deadline;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.internal.elections.session.Session;
import io.mandate.election.internal.elections.session.SessionEffect;
import io.mandate.election.internal.elections.session.SessionEvent;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.internal.stores.requests.Lanes;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single-threaded event loop that all candidates with the same store and lease settings share; comments call it
 * "the loop". It acquires and renews their common lease, and runs their state machines.
 *
 * <p>Renewing the lease takes priority over every other task, and bypasses the request queues in {@link Lanes}. Methods
 * run on the loop unless they say otherwise. Nothing on the loop may block or run users' code.
 */
public final class StoreLoop {
    private static final Logger LOG = LoggerFactory.getLogger(StoreLoop.class);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LeaseStore leases;
    private final Lanes lanes;
    private final SupervisedLoop scheduler;
    private final Mailbox mailbox = new Mailbox();
    private final StoreOutages outages;
    private final EarlyTakeOver earlyTakeOver;
    private final Predecessors predecessors;
    private final OriginReader origins;
    private final HistoryWarnings historyWarnings;
    private final RandomGenerator random;
    private final SessionOptions options;
    private final Monitors monitors;
    private final MachineDriver<SessionEvent, SessionEffect> driver;
    private final Set<LeaseListener> candidates = new LinkedHashSet<>();
    /** The number of terms that candidates on this loop currently have. */
    private int terms;
    /** When the last term on this loop ended. */
    private Moment lastTerm;
    /** Whether the last renewal was a standby renewal, which is sent while all candidates only wait. */
    private boolean standby;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private @Nullable HeldLease lease;
    private boolean closing;

    StoreLoop(
            LeaseStore store,
            SessionOptions options,
            Scheduler loop,
            long seed,
            Monitors monitors,
            ProcessMarks marks) {
        this.monitors = monitors;
        this.options = options;
        this.random = new SplittableRandom(seed);
        this.scheduler = new SupervisedLoop(loop, new Supervisor());
        this.leases = CheckedStore.of(store);
        this.lanes = new Lanes(leases, scheduler, options.ttlMillis(), random);
        this.outages = new StoreOutages(leases, scheduler, options.standstillNanos());
        this.historyWarnings =
                new HistoryWarnings(scheduler, () -> lastFailure().isEmpty());
        this.earlyTakeOver =
                new EarlyTakeOver(leases, options, () -> scheduler.executeFirst(() -> on(new SessionEvent.RenewNow())));
        this.predecessors = new Predecessors(leases, marks);
        this.origins = new OriginReader(leases, loop::now);
        this.lastTerm = scheduler.now();
        Session session = new Session(options, random);
        this.driver = drive(session::on, new SessionEvent.Tick(), this::perform);
    }

    /** A driver for a state machine on this loop. From any thread. */
    public <E, F> MachineDriver<E, F> drive(BiFunction<E, Moment, List<F>> machine, E tick, Consumer<F> execute) {
        return new MachineDriver<>(scheduler, mailbox, machine, tick, execute);
    }

    /** Returns the store for requests that a caller waits for, such as those of campaigns; see {@link Lanes}. */
    public LeaseStore store() {
        return lanes.campaigns();
    }

    public Predecessors predecessors() {
        return predecessors;
    }

    /** Returns the reader of the store's token metadata and moves. Any thread may call this. */
    public OriginReader origins() {
        return origins;
    }

    public Lanes lanes() {
        return lanes;
    }

    public HistoryWarnings historyWarnings() {
        return historyWarnings;
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public RandomGenerator random() {
        return random;
    }

    /** Whether the store will never answer again. From any thread. */
    public boolean isStoreClosed() {
        return leases.isClosed();
    }

    /** The last failure of the store; empty if it has answered since. From any thread. */
    public String lastFailure() {
        return outages.lastFailure();
    }

    /**
     * Subscribes a candidate to changes of the lease. If there is a lease, notifies the candidate at once; otherwise
     * requests a lease.
     */
    public void enrol(LeaseListener candidate) {
        if (candidates.add(candidate)) {
            if (lease == null) {
                on(new SessionEvent.Open());
            } else {
                candidate.leaseBegan(lease);
            }
        }
    }

    public void discharge(LeaseListener candidate) {
        candidates.remove(candidate);
    }

    /**
     * Notes that a candidate leads. If the last renewal was a standby renewal, sends an ordinary renewal at once,
     * because a leader's death must be noticed soon.
     */
    public void termBegan() {
        terms++;
        if (standby) {
            standby = false;
            on(new SessionEvent.RenewNow());
        }
    }

    public void termEnded() {
        terms--;
        lastTerm = scheduler.now();
    }

    /**
     * Whether no candidate has led for a whole TTL, so that standby renewals suffice. Within that TTL another term is
     * likely, as with a frequently used lock.
     */
    private boolean isWaiting() {
        return terms == 0 && scheduler.now().nanosSince(lastTerm) > options.ttlMillis() * NANOS_PER_MILLI;
    }

    private void on(SessionEvent event) {
        driver.on(event);
    }

    private final class Supervisor implements SupervisedLoop.Supervisor {
        /**
         * Renews the lease when due, or ends it after its deadline, even if many tasks are queued before the lease's
         * timer.
         */
        @Override
        public void beforeTask() {
            Moment now = scheduler.now();
            if (driver.isDue(now) || (lease != null && lease.deadline().hasPassed(now))) {
                driver.wake();
            }
        }

        /** Gives up the lease after an unexpected exception, so that every candidate restarts from a known state. */
        @Override
        public void failed(Throwable defect) {
            if (lease != null) {
                lease.end(TermEnd.REVOKED);
            }
            on(new SessionEvent.GiveUp());
            LOG.error(
                    "loop-failed store=\"{}\" consequence=\"terms end, candidates campaign again\" cause=\"{}\"",
                    LogText.escaped(leases.guarantees().store()),
                    LogText.escaped(defect.toString()));
        }
    }

    private void perform(SessionEffect effect) {
        switch (effect) {
            case SessionEffect.Grant(long attempt, long ttlMillis) -> grant(attempt, ttlMillis);
            case SessionEffect.Renew(long attempt, long leaseId) -> renew(attempt, leaseId);
            case SessionEffect.Revoke(long leaseId) -> askFirst(leases.revoke(leaseId), (_, _) -> revoked());
            case SessionEffect.Began(long leaseId, Deadline deadline) -> began(leaseId, deadline);
            case SessionEffect.Extended(long _, Deadline deadline) ->
                heldLease().extend(deadline);
            case SessionEffect.Endangered(long _, long remainingNanos) -> endangered(remainingNanos);
            case SessionEffect.Ended(long leaseId, TermEnd why) -> ended(leaseId, why);
            case SessionEffect.WakeAt(Moment when) -> wakeAt(when);
        }
    }

    private HeldLease heldLease() {
        return Objects.requireNonNull(lease, "only a lease that has begun has this effect");
    }

    private void grant(long attempt, long ttlMillis) {
        askFirst(
                leases.grant(ttlMillis),
                (granted, _) -> on(
                        granted == null
                                ? new SessionEvent.Failed(attempt)
                                : new SessionEvent.Granted(attempt, granted.leaseId(), granted.ttlMillis())));
    }

    private void renew(long attempt, long leaseId) {
        standby = isWaiting();
        askFirst(
                standby ? leases.renewStandby(leaseId) : renewAndReport(leaseId),
                (ttl, _) -> on(
                        ttl == null
                                ? new SessionEvent.Failed(attempt)
                                : ttl.<SessionEvent>map(millis -> new SessionEvent.Renewed(attempt, millis))
                                        .orElseGet(() -> new SessionEvent.NotFound(attempt))));
    }

    private void began(long leaseId, Deadline deadline) {
        HeldLease begun = new HeldLease(leaseId, deadline, scheduler.now(), options.standstillNanos());
        lease = begun;
        earlyTakeOver.leaseBegan(leaseId);
        candidates.forEach(candidate -> candidate.leaseBegan(begun));
        LOG.debug(
                "lease-began lease={} store=\"{}\"",
                Long.toHexString(leaseId),
                LogText.escaped(leases.guarantees().store()));
    }

    private void endangered(long remainingNanos) {
        heldLease().endanger();
        LOG.warn(
                "lease-endangered store=\"{}\" remaining-millis={} cause=\"{}\"",
                LogText.escaped(leases.guarantees().store()),
                remainingNanos / 1_000_000,
                LogText.escaped(lastFailure().isEmpty() ? "no answer to the renewals yet" : lastFailure()));
        Duration remaining = Duration.ofNanos(Math.max(0, remainingNanos));
        candidates.forEach(candidate -> candidate.leaseEndangered(remaining));
    }

    private void ended(long leaseId, TermEnd why) {
        heldLease().end(why);
        lease = null;
        earlyTakeOver.leaseEnded();
        candidates.forEach(candidate -> candidate.leaseEnded(why));
        if (why != TermEnd.RESIGNED) {
            LOG.warn(
                    "lease-ended store=\"{}\" lease={} why={}",
                    LogText.escaped(leases.guarantees().store()),
                    Long.toHexString(leaseId),
                    why);
        }
    }

    /**
     * Sets the timer, and notes that the loop has run. This is the last effect of every event, so a lease whose
     * deadline passed during a pause has ended by now.
     */
    private void wakeAt(Moment when) {
        driver.wakeAt(when);
        Moment now = scheduler.now();
        if (lease != null && !lease.deadline().hasPassed(now)) {
            lease.loopRan(now);
            lanes.warnIfOverloaded(now);
        }
    }

    private CompletionStage<Optional<Long>> renewAndReport(long leaseId) {
        Moment sent = scheduler.now();
        return leases.renew(leaseId).whenComplete((ttl, failure) -> {
            Duration took = Duration.ofNanos(scheduler.now().nanosSince(sent));
            monitors.report(monitor -> monitor.renewalAnswered(failure == null && ttl.isPresent(), took));
        });
    }

    /**
     * Handles an answer of the store on the loop.
     *
     * @param answered gets the answer, or null and a failure
     */
    public <A> void ask(CompletionStage<A> answer, BiConsumer<@Nullable A, @Nullable Throwable> answered) {
        ask(answer, scheduler::execute, answered);
    }

    private <A> void askFirst(CompletionStage<A> answer, BiConsumer<@Nullable A, @Nullable Throwable> answered) {
        ask(answer, scheduler::executeFirst, answered);
    }

    private <A> void ask(
            CompletionStage<A> answer, Executor onLoop, BiConsumer<@Nullable A, @Nullable Throwable> answered) {
        answer.whenComplete((value, failure) -> onLoop.execute(() -> {
            try {
                noteAnswer(failure);
            } finally {
                answered.accept(failure == null ? value : null, failure);
            }
        }));
    }

    private void noteAnswer(@Nullable Throwable failure) {
        if (failure == null) {
            outages.answered();
        } else if (!(failure instanceof CancellationException)) {
            outages.failed(failure);
            if (lease == null && isStoreClosed()) {
                candidates.forEach(LeaseListener::storeClosed);
            }
        }
    }

    /**
     * Gives the lease back, and ends the loop when the store has answered or the request has failed. From any thread.
     */
    CompletableFuture<Void> close() {
        scheduler.execute(() -> {
            closing = true;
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
        if (closing) {
            end();
        }
    }

    /** Ends the loop at once. From any thread. */
    void end() {
        scheduler.close();
        earlyTakeOver.close();
        closed.complete(null);
    }
}
