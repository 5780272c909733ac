package io.mandate.election.internal.elections.candidate;

import io.mandate.election.ElectionHealth;
import io.mandate.election.ElectionMonitor;
import io.mandate.election.TermEnd;
import io.mandate.election.TermListener;
import io.mandate.election.internal.TermLineage;
import io.mandate.election.internal.elections.candidacy.Candidacy;
import io.mandate.election.internal.elections.candidacy.CandidacyEffect;
import io.mandate.election.internal.elections.candidacy.CandidacyEvent;
import io.mandate.election.internal.elections.candidacy.CandidacyOptions;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.loop.LeaseListener;
import io.mandate.election.internal.elections.loop.MachineDriver;
import io.mandate.election.internal.elections.loop.StoreLoop;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.internal.threads.InterruptibleRun;
import io.mandate.election.internal.threads.SerialExecutor;
import io.mandate.election.internal.threads.UserCodeExecutor;
import io.mandate.election.internal.threads.WorkThreads;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the pure {@link Candidacy} state machine to the outside. It executes the machine's effects by sending
 * requests to the store, beginning and ending terms and notifying listeners, and feeds the results back as events.
 * Methods run on the event loop unless they say otherwise.
 */
public final class Candidate implements LeaseListener {
    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

    /** How long a term's work may wait for a thread without a warning. */
    public static final long BEGIN_NANOS_MAX = 5_000_000_000L;

    private static final long NO_THREAD_PAUSE_NANOS = 100_000_000;
    private static final Duration DRAIN_DEFAULT = Duration.ofSeconds(30);

    private final StoreLoop loop;
    private final ElectionOptions options;
    private final MachineDriver<CandidacyEvent, CandidacyEffect> driver;
    private final CandidateRequests requests;
    private final TermHistory history;
    private final UserCodeExecutor workers;
    private final boolean isKeyedLock;
    private final Executor callbacks;
    private final TermListener listener;
    private final TermReports reports;
    private final Refusals refusals;
    private final Admission admission;
    private final WorkThreads threads;
    private final TaskDrain tasks;
    private final boolean ofWorkload;
    private final TermLineage lineage = new TermLineage();
    private final AtomicReference<@Nullable Campaign> campaign = new AtomicReference<>();
    private String ownKey = "";
    private @Nullable HeldTerm term;
    /** The latest term, even if it has ended, for as long as its work runs; null once the work has returned. */
    private @Nullable HeldTerm working;

    private Scheduler.@Nullable Timer drain;
    private Scheduler.@Nullable Timer closing;

    private volatile ElectionHealth.State state = ElectionHealth.State.NOT_CAMPAIGNING;

    Candidate(StoreLoop loop, ElectionSettings settings, CandidacyOptions candidacyOptions, TermHistory history) {
        this.loop = loop;
        this.options = settings.options();
        Candidacy candidacy = new Candidacy(candidacyOptions, loop.random());
        this.driver = loop.drive(candidacy::on, new CandidacyEvent.Tick(), this::perform);
        this.history = history;
        this.workers = settings.workers();
        this.isKeyedLock =
                settings.kind() == ElectionMonitor.Kind.LOCK && options.name().contains("/");
        this.callbacks = new SerialExecutor(workers);
        this.listener = settings.listener();
        this.reports = new TermReports(settings, loop.scheduler());
        this.refusals = new Refusals(options, loop.scheduler());
        this.admission = new Admission(loop, settings, refusals);
        this.requests = new CandidateRequests(loop, settings, reports, admission, this::on);
        this.threads = new WorkThreads("election " + options.name());
        this.tasks = new TaskDrain(loop.scheduler(), options.drainTimeout());
        this.ofWorkload = settings.runtime().workload() != null;
    }

    public UserCodeExecutor workers() {
        return workers;
    }

    /** The threads on which this candidate's work runs. */
    public WorkThreads threads() {
        return threads;
    }

    public TaskDrain taskDrain() {
        return tasks;
    }

    /** Returns the candidate's state. Any thread may call this. */
    public ElectionHealth.State state() {
        return state;
    }

    /**
     * Returns why the candidate cannot write, such as a guard's refusal or a move; empty if nothing prevents it. Any
     * thread may call this.
     */
    public String refusal() {
        return refusals.text();
    }

    /**
     * Begins to campaign. From any thread.
     *
     * @param waits false to leave instead of waiting behind other candidates
     * @throws IllegalStateException if it campaigns already
     */
    void campaign(Campaign next, boolean waits) {
        if (!campaign.compareAndSet(null, next)) {
            throw new IllegalStateException("candidate " + options.candidate() + " campaigns in election "
                    + options.name()
                    + " already: resign, cancel the future of that campaign, or join another candidate for other work");
        }
        loop.scheduler().execute(() -> {
            state = ElectionHealth.State.CAMPAIGNING;
            reports.campaigns();
            admission.campaigns(next, waits);
            loop.enrol(this);
            on(new CandidacyEvent.Campaign(waits, next.isEndless(), next.weight()));
        });
    }

    /** The present campaign. From any thread. */
    public @Nullable Campaign campaign() {
        return campaign.get();
    }

    /**
     * Resigns from the given campaign, unless it is already over: a leader's work is asked to finish, and a waiting
     * candidate leaves the queue. Any thread may call this.
     */
    public void abandon(Campaign unwanted) {
        loop.scheduler().execute(() -> {
            if (campaign.get() == unwanted) {
                on(new CandidacyEvent.Resign());
            }
        });
    }

    /**
     * Ends the campaign permanently. After the drain timeout, a term that the application still holds is given up, but
     * running work is still awaited. Any thread may call this.
     */
    void close(Campaign last) {
        loop.scheduler().execute(() -> {
            if (campaign.get() == last) {
                on(new CandidacyEvent.Resign());
            }
            if (campaign.get() == last) {
                closing = loop.scheduler().schedule(options.drainTimeout().toNanos(), () -> {
                    if (!tasks.isWaiting()) {
                        last.closeOverdue();
                    }
                });
            }
        });
    }

    /**
     * Interrupts the work before its drain timeout, and returns whether it has. An application that has chosen a longer
     * timeout than the default may wait for it in a shutdown hook of its own, so its work is spared. From any thread.
     */
    boolean interruptWork() {
        Campaign present = campaign.get();
        if (present == null
                || present instanceof HeldCampaign
                || options.drainTimeout().compareTo(DRAIN_DEFAULT) > 0) {
            return false;
        }
        loop.scheduler().execute(present::drainOverdue);
        return true;
    }

    /** Starts a term's work on the executor, and warns if that has no thread for it. */
    public void execute(InterruptibleRun work) {
        workers.execute(work);
        // A workload warns once for all its partitions.
        if (!ofWorkload && workers.isChosen()) {
            loop.scheduler().schedule(BEGIN_NANOS_MAX, () -> {
                if (!work.hasBegun()) {
                    LOG.warn(
                            "work-not-begun election={} consequence=\"this candidate leads, but nobody works\""
                                    + " remedy=\"{}\"",
                            LogText.word(options.name()),
                            UserCodeExecutor.REMEDY);
                }
            });
        }
    }

    /** Makes or withdraws a hand-over request to the leader. */
    public void requestHandOver(boolean asks) {
        on(new CandidacyEvent.RequestHandOver(asks));
    }

    /** Ends the term although its holder has not released it. */
    void giveUpWork() {
        on(new CandidacyEvent.DrainOverdue());
        working = null;
        stopDrain();
        on(new CandidacyEvent.WorkReturned(true));
    }

    /**
     * Unsubscribes the candidate from the loop's lease. Any thread may call this, but only when no campaign is running.
     */
    void discharge() {
        loop.scheduler().execute(() -> loop.discharge(this));
    }

    /**
     * Reports that the work of a term has returned, so that the term is released after its {@link TaskDrain}. Only the
     * first report for a term counts. Any thread may call this.
     *
     * @param done true if the campaign is over; false if the work must run again in another term
     */
    public void workReturned(HeldTerm of, boolean done) {
        loop.scheduler().execute(() -> {
            if (working == of) {
                working = null;
                stopDrain();
                tasks.await(of, () -> on(new CandidacyEvent.WorkReturned(done)));
            }
        });
    }

    @Override
    public void leaseBegan(HeldLease begun) {
        on(new CandidacyEvent.LeaseBegan(begun));
    }

    @Override
    public void leaseEnded(TermEnd why) {
        requests.withdraw();
        on(new CandidacyEvent.LeaseEnded(why));
    }

    /**
     * Ends the campaign, because there will be no further lease. A partition's campaign is ended by its workload
     * instead.
     */
    @Override
    public void storeClosed() {
        Campaign futile = campaign.get();
        if (futile != null && !ofWorkload) {
            abandon(futile);
        }
    }

    @Override
    public void leaseEndangered(Duration remaining) {
        HeldTerm endangered = term;
        if (endangered != null) {
            callbacks.execute(() -> listener.endangered(endangered.term(), remaining));
        }
    }

    private void on(CandidacyEvent event) {
        driver.on(event);
    }

    private void perform(CandidacyEffect effect) {
        switch (effect) {
            case CandidacyEffect.Enter enter -> enter(enter);
            case CandidacyEffect.Poll poll -> requests.poll(poll);
            case CandidacyEffect.Remove remove -> requests.remove(remove);
            case CandidacyEffect.Withdraw _ -> withdraw();
            case CandidacyEffect.Watch(String key) -> watch(key);
            case CandidacyEffect.Unwatch _ -> requests.unwatch();
            case CandidacyEffect.BeginTerm(long creation, HeldLease lease) -> beginTerm(creation, lease);
            case CandidacyEffect.AskToFinish _ -> askToFinish();
            case CandidacyEffect.Outranked(boolean outranked) -> outranked(outranked);
            case CandidacyEffect.EndTerm(long _, TermEnd cause) -> endTerm(cause);
            case CandidacyEffect.Left _ -> left();
            case CandidacyEffect.WakeAt(Moment when) -> driver.wakeAt(when);
        }
    }

    private void enter(CandidacyEffect.Enter effect) {
        ownKey = effect.key();
        requests.enter(effect);
    }

    private void withdraw() {
        if (requests.withdraw()) {
            on(new CandidacyEvent.Withdrawn());
        }
    }

    private void watch(String key) {
        requests.watch(key);
        // A leader watches its own key, or the prefix of the election. Any other key belongs to a candidate that is
        // ahead in the queue, so this candidate waits.
        if (!ownKey.startsWith(key)) {
            Optional.ofNullable(campaign.get()).ifPresent(Campaign::waits);
        }
    }

    private void beginTerm(long creation, HeldLease lease) {
        long token = admission.token(creation);
        Campaign begins = campaign.get();
        if (begins == null) {
            throw new AssertionError("term " + token + " begins without a campaign");
        }
        HeldTerm begun = new HeldTerm(
                options,
                token,
                admission.originOfTerm(creation),
                lease,
                loop.scheduler(),
                workers,
                reports,
                refusals,
                lineage,
                refused -> loop.scheduler().execute(() -> termRefused(refused)),
                why -> loop.scheduler().execute(() -> on(new CandidacyEvent.TermOver(creation, why))));
        lineage.began(begun.term());
        term = begun;
        working = begun;
        tasks.termBegan();
        loop.termBegan();
        state = ElectionHealth.State.LEADING;
        try {
            logTerm(
                    "term-began election={} candidate={} token={}",
                    LogText.word(options.name()),
                    LogText.word(options.candidate()),
                    token);
            history.began(token, options.candidate(), wallTime());
            callbacks.execute(() -> listener.began(begun.term()));
            reports.began(begun.term());
            begins.began(begun);
        } catch (RuntimeException | Error defect) {
            // Report the work as returned. No work has received the term, so nothing else would report that, and
            // the candidate would never campaign again.
            workReturned(begun, false);
            throw defect;
        }
    }

    private void askToFinish() {
        HeldTerm asked = term;
        if (asked != null) {
            reports.handsOver();
            asked.askToResign();
            tasks.start();
            if (working == asked) {
                startDrain(asked);
            }
            Optional.ofNullable(campaign.get()).ifPresent(Campaign::askedToFinish);
        }
    }

    private void outranked(boolean outranked) {
        Optional.ofNullable(campaign.get()).ifPresent(leads -> leads.outranked(outranked));
    }

    private void endTerm(TermEnd cause) {
        HeldTerm over = term;
        if (over == null) {
            return;
        }
        term = null;
        loop.termEnded();
        state = ElectionHealth.State.CAMPAIGNING;
        if (!options.releasesWhenDrainTimesOut()) {
            stopDrain();
        } else if (drain == null && working != null) {
            startDrain(over);
        }
        TermEnd why = over.end(cause);
        if (why == TermEnd.SUPERSEDED && over.refusal().isPresent()) {
            on(new CandidacyEvent.HoldOff(refusals.pauseNanos(reports.termNanos(), loop.random())));
        }
        Campaign begun = campaign.get();
        if (begun != null) {
            begun.ended();
        }
        over.failRequest(why);
        logTerm(
                "term-ended election={} candidate={} token={} why={}",
                LogText.word(options.name()),
                LogText.word(options.candidate()),
                over.token(),
                why);
        history.ended(over.token(), wallTime(), why);
        reports.ended(over.term(), why);
        try {
            callbacks.execute(() -> listener.ended(over.term(), why));
        } catch (OutOfMemoryError noThread) {
            resumeCallbacks();
            throw noThread;
        }
    }

    /** The listener must learn of a term's end even if no further callback follows. */
    private void resumeCallbacks() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        loop.scheduler().repeatUntil(resumed, NO_THREAD_PAUSE_NANOS, () -> {
            callbacks.execute(() -> {});
            resumed.complete(null);
        });
    }

    private void left() {
        state = ElectionHealth.State.NOT_CAMPAIGNING;
        // Cancel the last poll's timer, which would keep this candidate in memory. A later poll sets a new timer.
        driver.stop();
        if (closing != null) {
            closing.cancel();
            closing = null;
        }
        Campaign over = campaign.getAndSet(null);
        if (over != null) {
            over.left(workers);
        }
    }

    private void termRefused(HeldTerm refused) {
        if (refused == term && !refused.isOver()) {
            admission.endIfMoved(refused);
        }
    }

    private void startDrain(HeldTerm draining) {
        stopDrain();
        drain = loop.scheduler().schedule(options.drainTimeout().toNanos(), () -> {
            if (draining == working && !tasks.isLeftToFramework()) {
                drainOverdue(draining);
            }
        });
    }

    private void stopDrain() {
        if (drain != null) {
            drain.cancel();
            drain = null;
        }
    }

    private void drainOverdue(HeldTerm draining) {
        LOG.warn(
                "drain-overdue election={} token={} after={}",
                LogText.word(options.name()),
                draining.token(),
                options.drainTimeout());
        Campaign overdue = campaign.get();
        if (overdue != null) {
            overdue.drainOverdue();
        }
        if (options.releasesWhenDrainTimesOut()) {
            on(new CandidacyEvent.DrainOverdue());
        }
    }

    private Instant wallTime() {
        return loop.scheduler().now().wallTime();
    }

    /** The key in the name of a lock may be personal data, and each call has a term. */
    private void logTerm(String format, Object... values) {
        if (isKeyedLock) {
            LOG.debug(format, values);
        } else {
            LOG.info(format, values);
        }
    }
}
