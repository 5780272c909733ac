package io.mandate.election.internal.jobs.driver;

import io.mandate.election.RunWork;
import io.mandate.election.TermAction;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.elections.candidate.Campaign;
import io.mandate.election.internal.elections.candidate.Candidate;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.HeldTerm;
import io.mandate.election.internal.elections.loop.MachineDriver;
import io.mandate.election.internal.elections.loop.StoreLoop;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.machine.JobHealth;
import io.mandate.election.internal.jobs.machine.JobTerm;
import io.mandate.election.internal.jobs.machine.JobsEffect;
import io.mandate.election.internal.jobs.machine.JobsEvent;
import io.mandate.election.internal.jobs.machine.JobsMachine;
import io.mandate.election.internal.jobs.triggers.Arrival;
import io.mandate.election.internal.jobs.triggers.SlotPlanner;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the {@link JobsMachine} of a candidate, and keeps the candidate campaigning for as long as it has work. It
 * holds what the effects act on: the schedules, their threads and the term. Every field is confined to the loop; the
 * methods for other threads only post a task there.
 */
final class JobsDriver {
    private static final Logger LOG = LoggerFactory.getLogger(JobsDriver.class);

    /** The delay before trying to campaign again, if the candidate has refused because it campaigns for other work. */
    private static final long CAMPAIGN_AGAIN_NANOS = 1_000_000_000;

    private final ElectionDriver election;
    private final Candidate candidate;
    private final StoreLoop loop;
    private final Scheduler scheduler;
    private final JobsMachine machine;
    private final MachineDriver<JobsEvent, JobsEffect> driver;
    private final JobRequests requests;
    private final Arrival arrival;
    private final Map<String, SlotPlanner> planners = new HashMap<>();

    private final Map<String, ScheduledRun> lastRuns = new HashMap<>();
    private final Map<String, OpenSchedule> open = new LinkedHashMap<>();
    /** Completes when the candidate or its store is closed, and no schedule is open. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable EveryTermWork everyTerm;
    private @Nullable HeldTerm lastTerm;
    private @Nullable JobChanges changes;
    private boolean closing;

    JobsDriver(ElectionDriver election) {
        this.election = election;
        this.candidate = election.candidate();
        this.loop = election.loop();
        this.scheduler = loop.scheduler();
        this.machine = new JobsMachine(
                election.options().name(), election.ttl(), election.options().drainTimeout(), loop.random());
        this.driver =
                loop.drive((event, now) -> machine.on(event, now, termIsOver()), new JobsEvent.Tick(), this::perform);
        this.requests = new JobRequests(loop, driver::on);
        this.arrival = new Arrival(election);
    }

    /**
     * Starts a schedule. From any thread.
     *
     * @param stopped called before the schedule counts as closed
     */
    OpenSchedule start(ScheduleSettings settings, RunWork work, Runnable stopped) {
        OpenSchedule started = new OpenSchedule(election, settings, work, this::close, stopped);
        if (settings.isReadyAtOnce()) {
            election.campaignEndlessly(new Round());
        }
        if (settings.enabled()) {
            election.keepJvmAliveUntil(started.whenClosed());
        }
        scheduler.execute(() -> open(started));
        return started;
    }

    private void open(OpenSchedule schedule) {
        ScheduleSettings settings = schedule.settings;
        boolean isReady = settings.isReadyAtOnce();
        open.put(schedule.name(), schedule);
        if (settings.policy().trigger().isPresent()) {
            planners.put(
                    schedule.name(),
                    new SlotPlanner(
                            election,
                            arrival,
                            schedule.name(),
                            settings.policy(),
                            settings.keys().logFields(),
                            !termIsOver()));
        }
        driver.on(new JobsEvent.Opened(settings.spec(), isReady));
        if (!isReady) {
            schedule.reports.held(schedule.health().waitsFor());
        }
        if (!isReady && settings.enabled()) {
            settings.ready().whenComplete((_, failure) -> scheduler.execute(() -> ready(schedule, failure)));
        }
        followChanges();
    }

    private void ready(OpenSchedule schedule, @Nullable Throwable failure) {
        if (failure != null) {
            schedule.reports.held(JobReports.NEVER_READY);
            close(schedule, true);
        } else if (isOpen(schedule)) {
            driver.on(new JobsEvent.Ready(schedule.name()));
        }
    }

    /** Whether this very schedule is open. It compares by identity, because the name may belong to a newer schedule. */
    private boolean isOpen(OpenSchedule schedule) {
        return open.get(schedule.name()) == schedule;
    }

    private boolean termIsOver() {
        return lastTerm == null || lastTerm.isOver();
    }

    /** Registers the work that runs in every term. From any thread. */
    void runInEveryTerm(TermAction work) {
        election.campaignEndlessly(new Round());
        election.keepJvmAliveUntil(ended);
        scheduler.execute(() -> {
            everyTerm = new EveryTermWork(
                    election,
                    event -> {
                        driver.on(event);
                        endIfClosed();
                    },
                    work);
            if (lastTerm != null && machine.keepsLeading()) {
                everyTerm.begin(lastTerm);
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
        open.values().forEach(schedule -> close(schedule, true));
        candidate
                .taskDrain()
                .frameworkStops()
                .ifPresent(stopped -> stopped.thenRun(
                        () -> scheduler.execute(() -> lastingRuns().forEach(ScheduledRun::abandon))));
        endIfClosed();
    }

    /**
     * Closes one schedule.
     *
     * @param drains true to interrupt a run after the drain timeout; false to let the run take any time, in which case
     *     the candidate leaves its election only when the schedule has stopped
     */
    private void close(OpenSchedule schedule, boolean drains) {
        if (isOpen(schedule)) {
            schedule.drains |= drains;
            Optional.ofNullable(lastRuns.get(schedule.name())).ifPresent(run -> run.makeWay(drains));
            driver.on(new JobsEvent.Closing(schedule.name(), drains));
            if (drains) {
                leaveLaterIfIdle();
            }
        }
    }

    private List<ScheduledRun> lastingRuns() {
        return lastRuns.values().stream()
                .filter(run -> run.lasts() && !run.hasReturned())
                .toList();
    }

    private void endIfClosed() {
        if (closing) {
            int lasting = lastingRuns().size();
            candidate
                    .taskDrain()
                    .leaveToFramework(
                            lasting > 0 && lasting == open.size() && (everyTerm == null || !everyTerm.isRunning()));
        }
        if (closing && open.isEmpty()) {
            ended.complete(null);
        }
    }

    private boolean hasWork() {
        return everyTerm != null || machine.needsTerms();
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

    /**
     * Leaves the election if the candidate has no work left. The check runs in a later task, so that the term is kept
     * if a new schedule replaces the closed schedule at once.
     */
    private void leaveLaterIfIdle() {
        scheduler.execute(() -> {
            if (candidate.campaign() instanceof Round round && !hasWork()) {
                candidate.abandon(round);
            }
        });
    }

    /** Begins to follow what operators change, if the candidate leads and has a job. */
    private void followChanges() {
        if (!termIsOver() && !open.isEmpty()) {
            changes().follow();
        }
    }

    private JobChanges changes() {
        if (changes == null) {
            // Take the election's name from the keys, and not from the candidate, because a spread schedule keeps its
            // records under the application's election.
            JobKeys any = open.values().iterator().next().settings.keys();
            changes = new JobChanges(
                    loop.lanes().polls(), scheduler, any.election(), job -> driver.on(new JobsEvent.Changed(job)));
        }
        return changes;
    }

    /**
     * One campaign, which spans one or more terms. It turns the candidate's changes of leadership into events for the
     * {@link JobsMachine}.
     */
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
        protected void waits() {
            arrival.waits();
        }

        @Override
        protected void began(HeldTerm begun) {
            lastTerm = begun;
            arrival.termBegan(begun.token());
            driver.on(new JobsEvent.TermBegan(new JobTerm(begun.candidate(), begun.token(), begun.origin())));
            if (everyTerm != null) {
                everyTerm.begin(begun);
            }
            scheduler.execute(JobsDriver.this::followChanges);
        }

        @Override
        protected void outranked(boolean outranked) {
            driver.on(new JobsEvent.Outranked(outranked));
        }

        @Override
        protected void askedToFinish() {
            driver.on(new JobsEvent.AskedToFinish());
            lastRuns.values().forEach(run -> run.makeWay(true));
        }

        @Override
        protected void ended() {
            driver.on(new JobsEvent.TermEnded());
            if (changes != null) {
                changes.stopFollowing();
            }
            if (everyTerm != null) {
                everyTerm.interrupt();
            }
        }

        @Override
        protected void drainOverdue() {
            if (everyTerm != null) {
                everyTerm.interrupt();
            }
            driver.on(new JobsEvent.DrainOverdue());
        }

        @Override
        protected void complete() {
            scheduler.execute(JobsDriver.this::campaignAgain);
        }
    }

    private void perform(JobsEffect effect) {
        switch (effect) {
            case JobsEffect.Read read -> requests.read(read);
            case JobsEffect.Write write -> requests.write(write);
            case JobsEffect.FindLeader find -> requests.findLeader(find);
            case JobsEffect.Offer offer -> requests.offer(keys(offer.job()), offer, schedule(offer.job()).reports);
            case JobsEffect.WriteListing(String job) -> requests.writeListing(keys(job));
            case JobsEffect.TouchListing(String job) -> requests.touchListing(keys(job));
            case JobsEffect.ReadListings _ -> readListings();
            case JobsEffect.Forgotten(String job) -> forgotten(schedule(job));
            case JobsEffect.StartWork start -> startWork(start);
            case JobsEffect.Plan plan -> plan(plan);
            case JobsEffect.Replaced(String job, long token) -> lastRun(job).replacedBy(token);
            case JobsEffect.Interrupt(String job, boolean isLate) -> interrupt(lastRun(job), isLate);
            case JobsEffect.Report report -> report.line().accept(schedule(report.job()).reports);
            case JobsEffect.Show(String job, JobHealth health) -> show(job, health);
            case JobsEffect.Stop(String job) -> stop(job);
            case JobsEffect.Campaign _ -> campaignAgain();
            case JobsEffect.RequestHandOver(boolean asks) -> candidate.requestHandOver(asks);
            case JobsEffect.EndTerm(Optional<Refusal> refusal) -> endTerm(refusal);
            case JobsEffect.Resign _ -> resign();
            case JobsEffect.Release _ -> candidate.workReturned(term(), false);
            case JobsEffect.Rethrow(Error error) -> throw error;
            case JobsEffect.Rethrow(Throwable defect) -> throw (RuntimeException) defect;
            case JobsEffect.WakeAt(Moment when) -> driver.wakeAt(when);
        }
    }

    private OpenSchedule schedule(String job) {
        return Objects.requireNonNull(open.get(job), "only an open job has effects");
    }

    private JobKeys keys(String job) {
        return schedule(job).settings.keys();
    }

    private HeldTerm term() {
        return Objects.requireNonNull(lastTerm, "only a leader has this effect");
    }

    private void forgotten(OpenSchedule partition) {
        if (!partition.isHandedOver()) {
            partition.reports.recordDeleted(partition.settings.keys().record());
            partition.settings.whole().ifPresent(whole -> scheduler.execute(whole.forgotten()));
        }
    }

    private void readListings() {
        if (!open.isEmpty()) {
            changes().read();
        }
    }

    private void startWork(JobsEffect.StartWork effect) {
        ScheduledRun run = new ScheduledRun(schedule(effect.job()), term(), effect, election, driver::on);
        lastRuns.put(effect.job(), run);
        // The hand-over may have begun while the slot was being claimed.
        if (!machine.keepsLeading() || schedule(effect.job()).drains) {
            run.drains();
        }
        run.start(effect.overrunAfter());
        if (run.lasts()) {
            planner(effect.job()).began(effect.run());
            if (schedule(effect.job()).drains) {
                run.makeWay(true);
            }
        }
    }

    private void plan(JobsEffect.Plan effect) {
        planner(effect.job())
                .plan(
                        effect.record(),
                        effect.formerToken(),
                        plan -> driver.on(new JobsEvent.Planned(effect.job(), effect.attempt(), plan)));
    }

    private SlotPlanner planner(String job) {
        return Objects.requireNonNull(planners.get(job), "only a job with a trigger is planned");
    }

    private ScheduledRun lastRun(String job) {
        return Objects.requireNonNull(lastRuns.get(job), "only work is interrupted");
    }

    private void interrupt(ScheduledRun run, boolean isLate) {
        if (isLate) {
            run.termEnded();
        } else if (!run.lasts() || candidate.taskDrain().frameworkStops().isEmpty()) {
            run.drainOverdue();
        }
    }

    private void show(String job, JobHealth health) {
        schedule(job).show(health.endsWithTerm() ? health.until(term().deadline()) : health);
    }

    private void stop(String job) {
        OpenSchedule schedule = schedule(job);
        open.remove(job);
        lastRuns.remove(job);
        if (planners.remove(job) != null) {
            arrival.closed(job);
        }
        schedule.stopped();
        if (candidate.campaign() instanceof Round round && !hasWork() && !machine.hasRun()) {
            // This was the last schedule, so its close completes only when the candidate has left the election.
            candidate.abandon(round);
            round.left().thenRun(schedule::end);
        } else {
            schedule.end();
        }
        endIfClosed();
    }

    private void endTerm(Optional<Refusal> refusal) {
        refusal.ifPresent(term()::refused);
        term().endHere(TermEnd.SUPERSEDED);
    }

    private void resign() {
        if (candidate.campaign() instanceof Round round) {
            candidate.abandon(round);
        }
    }
}
