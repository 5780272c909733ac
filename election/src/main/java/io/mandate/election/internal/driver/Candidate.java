package io.mandate.election.internal.driver;

import io.mandate.election.ElectionHealth;
import io.mandate.election.TermEnd;
import io.mandate.election.TermListener;
import io.mandate.election.internal.candidacy.Candidacy;
import io.mandate.election.internal.candidacy.CandidacyEffect;
import io.mandate.election.internal.candidacy.CandidacyEvent;
import io.mandate.election.internal.candidacy.CandidacyOptions;
import io.mandate.election.internal.history.TermHistory;
import io.mandate.election.internal.queue.CandidateKeys;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.work.SerialExecutor;
import io.mandate.election.internal.work.UserCodeExecutor;
import io.mandate.election.internal.work.WorkThreads;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Watch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one {@link Candidacy}: executes its effects and sends it the events that follow. Everything runs on the loop
 * unless it says otherwise.
 */
final class Candidate {
    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

    private final StoreLoop loop;
    private final LeaseStore store;
    private final ElectionOptions options;
    private final MachineDriver<CandidacyEvent, CandidacyEffect> driver;
    private final TermHistory history;
    private final UserCodeExecutor workers;
    private final Executor callbacks;
    private final TermListener listener;
    private final TermReports reports;
    private final WorkThreads threads;
    private final boolean ofWorkload;
    private final AtomicReference<@Nullable Campaign> campaign = new AtomicReference<>();
    private @Nullable HeldLease lease;
    private @Nullable HeldTerm term;
    /** The last term, until its work returns. */
    private @Nullable HeldTerm working;

    private Scheduler.@Nullable Timer drain;
    private Scheduler.@Nullable Timer closing;
    private Watch watch = Watch.NONE;
    private String watched = "";
    /** Whether the last list was full: candidates beyond it cannot lead. */
    private boolean crowded;

    private volatile ElectionHealth.State state = ElectionHealth.State.NOT_CAMPAIGNING;

    Candidate(StoreLoop loop, ElectionSettings settings, CandidacyOptions candidacyOptions, TermHistory history) {
        this.loop = loop;
        this.store = loop.store();
        this.options = settings.options();
        Candidacy candidacy = new Candidacy(candidacyOptions, loop.random());
        CandidacyEffect.Handler effects = new Effects();
        this.driver = new MachineDriver<>(
                loop.scheduler(), loop::checkDeadline, candidacy::on, effect -> effect.accept(effects));
        this.history = history;
        this.workers = settings.workers();
        this.callbacks = new SerialExecutor(workers);
        this.listener = settings.listener();
        this.reports = new TermReports(settings, loop.scheduler());
        this.threads = new WorkThreads("election " + options.name());
        this.ofWorkload = settings.runtime().workload() != null;
    }

    UserCodeExecutor workers() {
        return workers;
    }

    /** The threads on which this candidate's work runs. */
    WorkThreads threads() {
        return threads;
    }

    /** From any thread. */
    ElectionHealth.State state() {
        return state;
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
            loop.enrol(this);
            on(new CandidacyEvent.Campaign(waits));
        });
    }

    /** The present campaign. From any thread. */
    @Nullable
    Campaign campaign() {
        return campaign.get();
    }

    /** Asks the work to finish, or leaves the queue, unless this campaign is over. From any thread. */
    void abandon(Campaign unwanted) {
        loop.scheduler().execute(() -> {
            if (campaign.get() == unwanted) {
                on(new CandidacyEvent.Resign());
            }
        });
    }

    /** As {@link #abandon}, for good: after the drain timeout, only running work is waited for. From any thread. */
    void close(Campaign last) {
        loop.scheduler().execute(() -> {
            if (campaign.get() == last) {
                on(new CandidacyEvent.Resign());
            }
            if (campaign.get() == last) {
                closing = loop.scheduler().schedule(options.drainTimeout().toNanos(), last::closeOverdue);
            }
        });
    }

    /** Ends the term although its holder has not released it. */
    void giveUpWork() {
        on(new CandidacyEvent.DrainOverdue());
        working = null;
        stopDrain();
        on(new CandidacyEvent.WorkReturned(true));
    }

    /** Stops using the lease. From any thread, when the candidate does not campaign. */
    void discharge() {
        loop.scheduler().execute(() -> loop.discharge(this));
    }

    /** The work of the term has returned. From any thread. */
    void workReturned(boolean done) {
        loop.scheduler().execute(() -> {
            working = null;
            stopDrain();
            on(new CandidacyEvent.WorkReturned(done));
        });
    }

    void leaseBegan(HeldLease begun) {
        lease = begun;
        on(new CandidacyEvent.LeaseBegan(begun.id()));
    }

    void leaseEnded(TermEnd why) {
        lease = null;
        on(new CandidacyEvent.LeaseEnded(why));
    }

    /** There will be no further lease, so the campaign ends. That of a partition ends with its workload. */
    void storeClosed() {
        Campaign futile = campaign.get();
        if (futile != null && !ofWorkload) {
            abandon(futile);
        }
    }

    void endangered(Duration remaining) {
        HeldTerm endangered = term;
        if (endangered != null) {
            callbacks.execute(() -> listener.endangered(endangered.term(), remaining));
        }
    }

    private void on(CandidacyEvent event) {
        driver.on(event);
    }

    private final class Effects implements CandidacyEffect.Handler {
        /** The key names the lease, the candidate and the entry, so an existing key was created by an earlier try. */
        @Override
        public void enter(CandidacyEffect.Enter effect) {
            loop.ask(store.compareAndSet(effect.key(), 0, options.candidate(), effect.leaseId()), (result, failure) -> {
                if (result instanceof CasResult.Written written) {
                    on(new CandidacyEvent.Entered(
                            effect.attempt(), written.entry().creation()));
                } else if (result instanceof CasResult.Refused refused && refused.present() != null) {
                    on(new CandidacyEvent.Entered(
                            effect.attempt(), refused.present().creation()));
                } else {
                    // Also if there is no such lease: the next renewal will notice it.
                    on(new CandidacyEvent.Failed(effect.attempt()));
                }
            });
        }

        @Override
        public void look(CandidacyEffect.Look effect) {
            loop.ask(
                    store.list(CandidateKeys.prefix(options.name()), LeaseStore.LIST_MAX),
                    (entries, failure) -> looked(effect.attempt(), entries));
        }

        @Override
        public void remove(CandidacyEffect.Remove effect) {
            loop.ask(store.delete(effect.key(), effect.creation()), (deleted, failure) -> {
                if (deleted == null) {
                    on(new CandidacyEvent.Failed(effect.attempt()));
                } else {
                    reports.keyRemoved();
                    on(new CandidacyEvent.Removed(effect.attempt()));
                }
            });
        }

        @Override
        public void watch(CandidacyEffect.Watch effect) {
            String key = effect.key();
            if (!key.equals(watched)) {
                Candidate.this.unwatch();
                watched = key;
                watch = store.watch(
                        key,
                        () -> loop.scheduler().execute(() -> {
                            if (key.equals(watched)) {
                                on(new CandidacyEvent.Changed());
                            }
                        }));
            }
        }

        @Override
        public void unwatch(CandidacyEffect.Unwatch effect) {
            Candidate.this.unwatch();
        }

        @Override
        public void beginTerm(CandidacyEffect.BeginTerm effect) {
            long token = effect.token();
            Campaign begins = campaign.get();
            HeldLease on = lease;
            if (begins == null || on == null) {
                throw new AssertionError("term " + token + " begins without a campaign or a lease");
            }
            HeldTerm begun = new HeldTerm(
                    options,
                    token,
                    on,
                    loop.scheduler(),
                    workers,
                    reports,
                    why -> loop.scheduler().execute(() -> on(new CandidacyEvent.TermOver(token, why))));
            term = begun;
            working = begun;
            loop.termBegan();
            state = ElectionHealth.State.LEADING;
            LOG.info("term-began election={} candidate={} token={}", options.name(), options.candidate(), token);
            history.began(token, options.candidate(), wallTime());
            callbacks.execute(() -> listener.began(begun.term()));
            reports.began(begun.term());
            begins.began(begun);
        }

        @Override
        public void askToFinish(CandidacyEffect.AskToFinish effect) {
            HeldTerm asked = term;
            if (asked != null) {
                reports.handsOver();
                asked.askToResign();
                startDrain(asked);
            }
        }

        @Override
        public void endTerm(CandidacyEffect.EndTerm effect) {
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
            TermEnd why = over.end(effect.why());
            Campaign begun = campaign.get();
            if (begun != null) {
                begun.ended();
            }
            LOG.info(
                    "term-ended election={} candidate={} token={} why={}",
                    options.name(),
                    options.candidate(),
                    over.token(),
                    why);
            history.ended(over.token(), wallTime(), why);
            reports.ended(over.term(), why);
            callbacks.execute(() -> listener.ended(over.term(), why));
        }

        @Override
        public void left(CandidacyEffect.Left effect) {
            state = ElectionHealth.State.NOT_CAMPAIGNING;
            if (closing != null) {
                closing.cancel();
                closing = null;
            }
            Campaign over = campaign.getAndSet(null);
            if (over != null) {
                over.left(workers);
            }
        }

        @Override
        public void wakeAt(CandidacyEffect.WakeAt effect) {
            driver.wakeAt(effect.when(), () -> on(new CandidacyEvent.Tick()));
        }
    }

    private void looked(long attempt, @Nullable List<Entry> entries) {
        if (entries == null) {
            on(new CandidacyEvent.Failed(attempt));
            return;
        }
        boolean full = entries.size() >= LeaseStore.LIST_MAX;
        if (full && !crowded) {
            LOG.warn(
                    "election-crowded election={} candidate={} keys={} remedy=\"a name that fewer keys begin with\"",
                    options.name(),
                    options.candidate(),
                    entries.size());
        }
        crowded = full;
        on(new CandidacyEvent.Looked(attempt, entries));
    }

    private void unwatch() {
        watch.close();
        watch = Watch.NONE;
        watched = "";
    }

    private void startDrain(HeldTerm draining) {
        stopDrain();
        drain = loop.scheduler().schedule(options.drainTimeout().toNanos(), () -> {
            if (draining == working) {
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
                options.name(),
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
}
