package io.mandate.election.internal.elections.candidate;

import io.mandate.election.ElectionHealth;
import io.mandate.election.Leader;
import io.mandate.election.TermRecord;
import io.mandate.election.TermWork;
import io.mandate.election.internal.elections.candidacy.CandidacyOptions;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.loop.Monitors;
import io.mandate.election.internal.elections.loop.Participant;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.loop.StoreLoop;
import io.mandate.election.internal.elections.origin.Clearance;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.internal.threads.SerialExecutor;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation behind a public {@code Election}. It assembles one {@link Candidate} with its term history and
 * leader observers, starts its campaigns, and closes them all. Candidates of one runtime with the same store object and
 * lease settings share one {@link StoreLoop}. Thread-safe.
 */
public final class ElectionDriver {
    private static final AtomicLong CANDIDACIES = new AtomicLong();

    /**
     * How long closing waits for the term history to be written. The wait is short, because no decision depends on the
     * history.
     */
    private static final long HISTORY_NANOS_MAX = 1_000_000_000;

    private static final long CAMPAIGN_EXPECTED_NANOS = 10_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(ElectionDriver.class);

    private final ElectionSettings settings;
    private final LeaseStore store;
    private final SessionOptions session;
    private final ElectionOptions options;
    private final RuntimeDriver runtime;
    private final Participant participant;
    private final StoreLoop loop;
    private final long pollNanos;
    private final TermHistory history;
    private final Candidate candidate;
    /**
     * The lock that is held while a campaign begins, so that no campaign begins on a candidate that is being closed.
     */
    private final Object begins = new Object();

    /** Completes when there is no reason any more to warn that the candidate does not campaign. */
    private final CompletableFuture<Boolean> campaignExpected = new CompletableFuture<>();

    private final Set<Observer> observers = ConcurrentHashMap.newKeySet();

    private volatile Supplier<CompletableFuture<Void>> closeWork = () -> CompletableFuture.completedFuture(null);
    private volatile @Nullable CompletableFuture<Void> closed;

    /**
     * Returns a candidate that does not campaign yet, and that its runtime closes.
     *
     * @throws IllegalArgumentException if the store cannot hold an election safely
     * @throws IllegalStateException if the store or the runtime is closed
     */
    public static ElectionDriver open(ElectionSettings settings) {
        ElectionDriver opened = new ElectionDriver(settings);
        settings.runtime().add(opened.participant);
        return opened;
    }

    private ElectionDriver(ElectionSettings settings) {
        this.settings = settings;
        this.store = CheckedStore.of(settings.store());
        this.session = settings.session();
        this.options = settings.options();
        this.runtime = settings.runtime();
        this.loop = runtime.useLoop(store, session);
        this.pollNanos = pollNanos(session.ttlMillis(), store.guarantees().watches());
        this.history = new TermHistory(
                loop.lanes().histories(),
                options.name(),
                options.historyLength(),
                loop.scheduler(),
                loop.random(),
                loop.historyWarnings());
        CandidacyOptions candidacy = new CandidacyOptions(
                options.name(),
                CANDIDACIES.incrementAndGet(),
                options.priority(),
                options.essentialWeight(),
                pollNanos,
                loop.predecessors().ownMark());
        this.candidate = new Candidate(loop, settings, candidacy, history);
        this.participant = new Participant(
                participantName(options.name()),
                options.leavesAtShutdown(),
                this::closeAsync,
                candidate.threads()::requireOtherThread,
                candidate::interruptWork);
    }

    /**
     * Returns the poll interval. If the store has watches, polls are only a fallback. Otherwise a candidate polls at
     * least twice in a TTL, so that a hand-over takes no longer than a failover.
     */
    private static long pollNanos(long ttlMillis, boolean watches) {
        long millis = watches ? Math.clamp(5 * ttlMillis, 2_000, 30_000) : Math.min(5_000, ttlMillis / 2);
        return millis * 1_000_000;
    }

    /**
     * Logs a warning if no campaign begins soon. Users may expect that a listener is enough to make a candidate
     * campaign, but it is not.
     */
    public void expectCampaign() {
        loop.scheduler().execute(() -> {
            if (!campaignExpected.isDone()) {
                Scheduler.Timer warning = loop.scheduler().schedule(CAMPAIGN_EXPECTED_NANOS, this::warnOfNoCampaign);
                campaignExpected.thenRun(() -> loop.scheduler().execute(warning::cancel));
            }
        });
    }

    private void warnOfNoCampaign() {
        LOG.warn(
                "candidate-does-not-campaign election={} candidate={} consequence=\"{}\" remedy=\"{}\"",
                LogText.word(options.name()),
                LogText.word(options.candidate()),
                "it does not lead, so its listener is not called",
                "after join(), call runInEveryTerm, runWhileLeading, lead or schedule");
    }

    /** Cancels the warning of {@link #expectCampaign}, because a campaign has begun or will begin automatically. */
    public void willCampaign() {
        campaignExpected.complete(true);
    }

    public ElectionOptions options() {
        return options;
    }

    public Duration ttl() {
        return Duration.ofMillis(session.ttlMillis());
    }

    public Monitors monitors() {
        return runtime.monitors();
    }

    /** The store, for requests that do not go through the loop. */
    public LeaseStore store() {
        return store;
    }

    /** Whether this candidate's runtime has an open candidate in the given election. */
    public boolean processHasJoined(String election) {
        return runtime.hasParticipant(participantName(election));
    }

    private static String participantName(String election) {
        return "election " + election;
    }

    /** Opens a candidate with this candidate's name and settings in the separate election of a spread job. */
    public ElectionDriver openForJob(String election, int weight) {
        return open(settings.ofJob(election, weight));
    }

    /**
     * Registers work that outlasts the campaigns. Closing this candidate calls the supplier to close that work, and
     * waits for the returned future.
     */
    public void alsoClose(Supplier<CompletableFuture<Void>> work) {
        closeWork = work;
    }

    /** Keeps the JVM alive until the future completes, unless the application has turned off the shutdown hook. */
    public void keepJvmAliveUntil(CompletableFuture<?> end) {
        if (options.leavesAtShutdown()) {
            runtime.keepJvmAliveUntil(end);
        }
    }

    public Candidate candidate() {
        return candidate;
    }

    public StoreLoop loop() {
        return loop;
    }

    /** Begins a campaign for work. */
    public <T extends @Nullable Object> WorkCampaign<T> work(TermWork<T> work) {
        WorkCampaign<T> campaign = new WorkCampaign<>(candidate, work);
        begin(campaign, true);
        return campaign;
    }

    /**
     * Begins a campaign for a term that the caller holds.
     *
     * @param waits false to leave the election instead of waiting behind other candidates
     */
    public <H> HeldCampaign<H> hold(boolean waits, Function<Holding, H> handles) {
        return hold(waits, handles, (campaign, elsewhere) -> {
            throw new IllegalStateException("only a lock changes its store");
        });
    }

    /** Begins a campaign for a lock, which may turn out to live in another store. */
    public <H> HeldCampaign<H> hold(
            boolean waits, Function<Holding, H> handles, BiConsumer<HeldCampaign<H>, Clearance.Elsewhere> redirect) {
        HeldCampaign<H> campaign = new HeldCampaign<>(candidate, handles, redirect);
        begin(campaign, waits);
        return campaign;
    }

    /**
     * Continues a lock's campaign with this candidate, after its previous candidate has left the queue of another
     * store.
     */
    public void takeOver(HeldCampaign<?> campaign, boolean waits) {
        campaign.continueWith(candidate);
        begin(campaign, waits);
    }

    /**
     * Begins an endless campaign, unless one is under way.
     *
     * @throws IllegalStateException if the candidate campaigns for other work, or it or its store is closed
     */
    public void campaignEndlessly(Campaign endless) {
        synchronized (begins) {
            Campaign present = candidate.campaign();
            if (present == null || !present.isEndless()) {
                begin(endless, true);
            }
        }
    }

    /**
     * Begins a campaign.
     *
     * @throws IllegalStateException if the candidate campaigns already, or it or its store is closed
     */
    private void begin(Campaign campaign, boolean waits) {
        synchronized (begins) {
            requireOpen();
            runtime.requireOpen(store);
            candidate.campaign(campaign, waits);
            willCampaign();
        }
    }

    /** Asks the work to finish and leaves the election; completes when the candidate has left. */
    public CompletableFuture<Void> resign() {
        Campaign campaign = candidate.campaign();
        if (campaign == null) {
            return CompletableFuture.completedFuture(null);
        }
        campaign.withdraw();
        candidate.abandon(campaign);
        return campaign.left().copy();
    }

    /** Completes when the present campaign is over. */
    public CompletableFuture<Void> whenLeft() {
        Campaign campaign = candidate.campaign();
        return campaign == null ? CompletableFuture.completedFuture(null) : campaign.left();
    }

    public CompletableFuture<Optional<Leader>> leader() {
        return ElectionQueue.livingLeader(store, options.name())
                .thenCompose(first -> Observer.leader(loop.origins(), options.name(), first))
                .toCompletableFuture();
    }

    public CompletableFuture<List<String>> candidates() {
        return ElectionQueue.livingCandidates(store, options.name())
                .thenApply(entries -> entries.stream().map(Entry::value).toList())
                .toCompletableFuture();
    }

    public CompletableFuture<List<TermRecord>> history() {
        return TermHistory.read(store, options.name()).toCompletableFuture();
    }

    /**
     * Begins to report the leader, until the observer or this candidate is closed.
     *
     * @throws IllegalStateException if the candidate is closed
     */
    public Observer observe(Consumer<Optional<Leader>> listener) {
        synchronized (begins) {
            requireOpen();
            Observer observer = new Observer(
                    loop, options.name(), pollNanos, listener, new SerialExecutor(candidate.workers()), observers);
            observers.add(observer);
            return observer;
        }
    }

    public void requireOpen() {
        if (isClosed()) {
            throw new IllegalStateException(
                    "candidate " + options.candidate() + " of election " + options.name() + " is closed: join again");
        }
    }

    public ElectionHealth health() {
        return new ElectionHealth(candidate.state(), loop.lastFailure(), candidate.refusal());
    }

    public boolean isClosed() {
        return closed != null;
    }

    /**
     * Throws if called from this candidate's own work, where a call that waits for the work would deadlock.
     *
     * @param call the name of the blocking call, for the message
     * @throws IllegalStateException if this candidate's own work calls this method
     */
    public void requireOtherThread(String call) {
        candidate.threads().requireOtherThread(call);
    }

    /**
     * Leaves the election permanently. The future completes when the candidate has left and, if no other candidate uses
     * the lease, when the lease has been revoked.
     */
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> closing = candidate.threads().afterWork();
        Campaign last;
        synchronized (begins) {
            CompletableFuture<Void> before = closed;
            if (before != null) {
                return before.copy();
            }
            closed = closing;
            last = candidate.campaign();
        }
        campaignExpected.complete(false);
        observers.forEach(Observer::close);
        leaveForGood(last)
                .runAfterBoth(closeWork.get(), () -> {})
                .thenApplyAsync(left -> writeHistory(closing), loop.scheduler()::execute)
                .thenCompose(written -> written)
                .thenCompose(written -> runtime.releaseLoop(store, session))
                .whenComplete((released, failure) -> complete(closing));
        return closing.copy();
    }

    private CompletableFuture<Void> leaveForGood(@Nullable Campaign last) {
        if (last == null) {
            return CompletableFuture.completedFuture(null);
        }
        last.withdraw();
        candidate.close(last);
        return last.left();
    }

    /**
     * Writes the rest of the term history. Runs on the loop. If the store does not answer, the caller of close stops
     * waiting after a timeout, while the loop keeps trying.
     */
    private CompletableFuture<Void> writeHistory(CompletableFuture<Void> closing) {
        candidate.discharge();
        CompletableFuture<Void> written = history.close();
        if (!written.isDone()) {
            loop.scheduler().schedule(HISTORY_NANOS_MAX, () -> complete(closing));
        }
        return written;
    }

    /**
     * Completes the future of closing on a worker thread, because users' code may depend on it. Until then, closing the
     * runtime or shutting down the JVM waits for this candidate.
     */
    private void complete(CompletableFuture<Void> closing) {
        if (!closing.isDone()) {
            candidate.workers().execute(() -> {
                runtime.remove(participant);
                closing.complete(null);
            });
        }
    }
}
