package io.mandate.election.internal.job;

import io.mandate.election.RunWork;
import io.mandate.election.TermAction;
import io.mandate.election.internal.candidate.Campaign;
import io.mandate.election.internal.candidate.Candidate;
import io.mandate.election.internal.candidate.ElectionDriver;
import io.mandate.election.internal.candidate.HeldTerm;
import io.mandate.election.internal.handover.HandOverEffect;
import io.mandate.election.internal.handover.HandOverEvent;
import io.mandate.election.internal.loop.StoreLoop;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a candidate campaigning for as long as it has a schedule or work for every term, whatever fails. Passes the
 * terms to that work, and executes the effects of its hand-over. Every field is confined to the loop: the three methods
 * for other threads only post a task there.
 */
final class JobCampaign {
    private static final Logger LOG = LoggerFactory.getLogger(JobCampaign.class);

    /** The delay before campaigning again when the candidate is used for other work. */
    private static final long CAMPAIGN_AGAIN_NANOS = 1_000_000_000;

    private final ElectionDriver election;
    private final Candidate candidate;
    private final StoreLoop loop;
    private final Scheduler scheduler;
    private final HandOverDriver handOver;
    private final Map<String, ScheduleDriver> open = new LinkedHashMap<>();
    /** Completes when the candidate or its store is closed, and no schedule is open. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable EveryTermWork everyTerm;
    private @Nullable HeldTerm term;
    /** The present or last term, until it is released. */
    private @Nullable HeldTerm unreleased;

    private @Nullable JobChanges changes;
    private boolean closing;

    JobCampaign(ElectionDriver election) {
        this.election = election;
        this.candidate = election.candidate();
        this.loop = election.loop();
        this.scheduler = loop.scheduler();
        this.handOver = new HandOverDriver(loop, new Effects());
    }

    /**
     * Starts a schedule. From any thread.
     *
     * @param stopped called before the schedule counts as closed
     */
    ScheduleDriver start(ScheduleSettings settings, RunWork work, Runnable stopped) {
        ScheduleDriver started = new ScheduleDriver(
                election,
                handOver,
                settings,
                work,
                new ScheduleDriver.Callbacks(this::campaignAgain, this::leaveLaterIfIdle, stopped));
        if (settings.isReadyAtOnce()) {
            election.campaignEndlessly(new Round());
        }
        if (settings.enabled()) {
            election.keepJvmAliveUntil(started.whenClosed());
        }
        scheduler.execute(() -> {
            open.put(started.name(), started);
            started.open(term);
            followChanges();
        });
        return started;
    }

    /** Adds the work of every term. From any thread. */
    void runInEveryTerm(TermAction work) {
        election.campaignEndlessly(new Round());
        election.keepJvmAliveUntil(ended);
        scheduler.execute(() -> {
            everyTerm = new EveryTermWork(election, handOver, work);
            if (term != null && handOver.keepsLeading()) {
                everyTerm.begin(term);
            }
            campaignAgain();
        });
    }

    /** Closes all schedules, and completes when they have stopped. From any thread. */
    CompletableFuture<Void> closeAsync() {
        scheduler.execute(this::close);
        return ended;
    }

    private void close() {
        closing = true;
        open.values().forEach(ScheduleDriver::close);
        endIfClosed();
    }

    private void endIfClosed() {
        if (closing && open.isEmpty()) {
            ended.complete(null);
        }
    }

    private boolean hasWork() {
        return everyTerm != null || open.values().stream().anyMatch(ScheduleDriver::isActive);
    }

    private void campaignAgain() {
        if (closing || !hasWork()) {
            return;
        }
        try {
            election.campaignEndlessly(new Round());
        } catch (IllegalStateException refused) {
            if (election.isClosed() || loop.isStoreClosed()) {
                close();
            } else {
                LOG.warn(
                        "schedules-wait election={} cause=\"{}\"",
                        LogText.word(election.options().name()),
                        LogText.escaped(refused.getMessage()));
                scheduler.schedule(CAMPAIGN_AGAIN_NANOS, this::campaignAgain);
            }
        }
    }

    /** Checks in a later task, so that a schedule that replaces the closed one at once keeps the term. */
    private void leaveLaterIfIdle() {
        scheduler.execute(() -> {
            if (candidate.campaign() instanceof Round round && !hasWork()) {
                candidate.abandon(round);
            }
        });
    }

    /** Begins to follow what operators change, if the candidate leads and has a job. */
    private void followChanges() {
        if (changes == null && term != null && !open.isEmpty()) {
            // A schedule that is spread keeps its records under the election that it was started in.
            JobKeys any = open.values().iterator().next().keys();
            changes = new JobChanges(loop.lanes().polls(), scheduler, any.election(), job -> {
                ScheduleDriver changed = open.get(job);
                if (changed != null) {
                    changed.recordChanged();
                }
            });
        }
    }

    /** One campaign, of one or more terms: turns what happens to the candidate into events for the work. */
    private final class Round extends Campaign {
        Round() {
            super(candidate.threads());
        }

        @Override
        protected boolean isEndless() {
            return true;
        }

        @Override
        protected int weight() {
            return everyTerm != null && everyTerm.standsBack()
                    ? 0
                    : election.options().weight();
        }

        @Override
        protected void began(HeldTerm begun) {
            term = begun;
            unreleased = begun;
            handOver.on(new HandOverEvent.TermBegan());
            if (everyTerm != null) {
                everyTerm.begin(begun);
            }
            open.values().forEach(schedule -> schedule.termBegan(begun));
            scheduler.execute(JobCampaign.this::followChanges);
        }

        @Override
        protected void outranked(boolean outranked) {
            handOver.on(new HandOverEvent.Outranked(outranked));
        }

        @Override
        protected void askedToFinish() {
            handOver.on(new HandOverEvent.AskedToFinish());
        }

        @Override
        protected void ended() {
            term = null;
            handOver.on(new HandOverEvent.TermEnded());
            if (changes != null) {
                changes.close();
                changes = null;
            }
            if (everyTerm != null) {
                everyTerm.interrupt();
            }
            open.values().forEach(ScheduleDriver::termEnded);
        }

        @Override
        protected void drainOverdue() {
            if (everyTerm != null) {
                everyTerm.interrupt();
            }
            open.values().forEach(ScheduleDriver::drainOverdue);
        }

        @Override
        protected void complete() {
            scheduler.execute(JobCampaign.this::campaignAgain);
        }
    }

    private final class Effects implements HandOverEffect.Handler {
        @Override
        public void stop(HandOverEffect.Stop effect) {
            ScheduleDriver schedule = Objects.requireNonNull(open.remove(effect.job()), "only an open job stops");
            schedule.stop();
            if (candidate.campaign() instanceof Round round
                    && !hasWork()
                    && open.values().stream().noneMatch(ScheduleDriver::hasRun)) {
                // The last schedule is closed only when the candidate has left.
                candidate.abandon(round);
                round.left().thenRun(schedule::end);
            } else {
                schedule.end();
            }
            endIfClosed();
        }

        @Override
        public void resign(HandOverEffect.Resign effect) {
            if (candidate.campaign() instanceof Round round) {
                candidate.abandon(round);
            }
        }

        @Override
        public void release(HandOverEffect.Release effect) {
            open.values().forEach(ScheduleDriver::termReleased);
            candidate.workReturned(Objects.requireNonNull(unreleased, "only a term is released"), false);
            unreleased = null;
        }

        @Override
        public void resume(HandOverEffect.Resume effect) {
            Objects.requireNonNull(open.get(effect.job()), "only an open job resumes")
                    .resume();
        }

        @Override
        public void askForTurn(HandOverEffect.AskForTurn effect) {
            candidate.askForTurn(effect.asks());
        }

        @Override
        public void wakeAt(HandOverEffect.WakeAt effect) {
            handOver.wakeAt(effect.when());
        }
    }
}
