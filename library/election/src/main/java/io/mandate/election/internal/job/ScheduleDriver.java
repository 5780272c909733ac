package io.mandate.election.internal.job;

import io.mandate.election.RunWork;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.ScheduleHealth.State;
import io.mandate.election.internal.candidate.ElectionDriver;
import io.mandate.election.internal.candidate.HeldTerm;
import io.mandate.election.internal.handover.HandOverEvent;
import io.mandate.election.internal.handover.JobActivity;
import io.mandate.election.internal.handover.JobActivity.Kind;
import io.mandate.election.internal.job.Job.Shown;
import io.mandate.election.internal.loop.StoreLoop;
import io.mandate.election.internal.schedule.JobRules;
import io.mandate.election.internal.time.Scheduler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One schedule of a candidate, from its start until it is closed. Once it is ready, it has one of two roles: a
 * {@link JobLeader} runs the job in a term, and stays until a run that outlasts the term has returned; otherwise a
 * {@link Standby} watches the job. Everything runs on the loop unless a method says otherwise.
 */
public final class ScheduleDriver {
    /**
     * What the schedule tells its owner, on the loop.
     *
     * @param ready it needs terms from now on
     * @param closing it needs no further term
     * @param stopped it does nothing any more, and does not count as closed yet
     */
    record Callbacks(Runnable ready, Runnable closing, Runnable stopped) {}

    private final ElectionDriver election;
    private final HandOverDriver handOver;
    private final ScheduleSettings settings;
    private final Callbacks callbacks;
    private final Scheduler scheduler;
    private final JobReports reports;
    private final Job job;
    private final CompletableFuture<Void> closed;

    // Confined to the loop.
    private boolean ready;
    private boolean closing;
    private @Nullable HeldTerm term;
    private @Nullable JobLeader leader;
    private @Nullable Standby standby;
    private Scheduler.@Nullable Timer timer;

    ScheduleDriver(
            ElectionDriver election,
            HandOverDriver handOver,
            ScheduleSettings settings,
            RunWork work,
            Callbacks callbacks) {
        StoreLoop loop = election.loop();
        this.election = election;
        this.handOver = handOver;
        this.settings = settings;
        this.callbacks = callbacks;
        this.scheduler = loop.scheduler();
        this.reports = new JobReports(settings.keys(), election.monitors()::report);
        JobRules rules = new JobRules(settings.policy());
        JobRecords records = new JobRecords(loop, settings.keys(), rules, reports, this::retryChanged);
        Shown atFirst = new Shown(State.CAMPAIGNING, waitsForAtFirst(), Optional.empty());
        this.job = new Job(settings, work, rules, reports, records, new AtomicReference<>(atFirst));
        this.closed = election.candidate().threads().afterWork();
    }

    private String waitsForAtFirst() {
        if (!settings.enabled()) {
            return "nothing: it is switched off";
        }
        return settings.isReadyAtOnce()
                ? leadership()
                : "the application to be ready, and then its initial delay of " + settings.initialDelay();
    }

    private String leadership() {
        return "leadership of election " + election.options().name();
    }

    /** The name that distinguishes it from the other schedules of its election; empty by default. */
    public String name() {
        return settings.name();
    }

    /** The state, and the last failures. From any thread. */
    public ScheduleHealth health() {
        Shown now = closed.isDone() || election.isClosed()
                ? new Shown(State.CLOSED, "nothing: it is closed", Optional.empty())
                : job.state();
        String storeFailure = reports.storeFailure();
        if (now.state() == State.CAMPAIGNING && storeFailure.isEmpty()) {
            storeFailure = election.loop().lastFailure();
        }
        return new ScheduleHealth(now.state(), now.waitsFor(), now.slot(), storeFailure, reports.runFailure());
    }

    /**
     * Begins no other run, and completes when the present one has returned. From any thread.
     *
     * @return completes when no run is under way. If no other schedule of the election is open, the candidate has left
     *     by then
     */
    public CompletableFuture<Void> closeAsync() {
        if (election.isClosed()) {
            return election.closeAsync();
        }
        scheduler.execute(this::close);
        return whenClosed();
    }

    CompletableFuture<Void> whenClosed() {
        return closed.copy();
    }

    /**
     * Returns unless the work of this candidate calls it.
     *
     * @param call which would wait, for the message
     * @throws IllegalStateException if the work of this candidate calls it
     */
    public void requireOtherThread(String call) {
        election.candidate().threads().requireOtherThread(call);
    }

    JobKeys keys() {
        return settings.keys();
    }

    /** @param present the candidate's term; null if it does not lead */
    void open(@Nullable HeldTerm present) {
        term = present;
        report(Kind.IDLE);
        if (settings.isReadyAtOnce()) {
            becomeReady();
            return;
        }
        reports.held(job.state().waitsFor());
        if (settings.enabled()) {
            settings.ready()
                    .whenComplete((unused, failure) -> scheduler.execute(() -> {
                        if (failure != null) {
                            reports.held("nothing: what it had to wait for has failed, so it is closed");
                            close();
                        } else if (!closing) {
                            timer = scheduler.schedule(settings.initialDelay().toNanos(), this::becomeReady);
                        }
                    }));
        }
    }

    private void becomeReady() {
        ready = true;
        job.records().start();
        takeRole();
        callbacks.ready().run();
    }

    /** Whether the candidate has to campaign for this schedule. */
    boolean isActive() {
        return ready && !closing;
    }

    /** Whether a run is being claimed, executed or recorded, in this term or an earlier one. */
    boolean hasRun() {
        return leader != null && leader.isBusy();
    }

    void termBegan(HeldTerm begun) {
        term = begun;
        takeRole();
    }

    void termEnded() {
        term = null;
        if (leader != null) {
            leader.termEnded();
        }
        takeRole();
    }

    /** Ends the present role, and takes the one that fits the candidate's term, unless work is still running. */
    private void takeRole() {
        if (leader != null && leader.isAtWork()) {
            return;
        }
        endRole();
        if (isActive() && term != null) {
            leader = new JobLeader(job, term, election, handOver, this::takeRole);
            leader.read();
            return;
        }
        if (isActive()) {
            job.show(State.CAMPAIGNING, leadership(), Optional.empty());
            standby = new Standby(job, scheduler, election.options().name(), election.ttl(), this::standbyChanged);
        }
        report(Kind.IDLE);
    }

    private void endRole() {
        if (leader != null) {
            leader.stop();
            leader = null;
        }
        if (standby != null) {
            standby.stop();
            standby = null;
        }
    }

    /** A leader reports its own activity. */
    private void report(Kind kind) {
        handOver.report(name(), JobActivity.of(kind));
    }

    private void standbyChanged() {
        report(standby != null && standby.asksForTurn() ? Kind.ASKING_FOR_TURN : Kind.IDLE);
    }

    private void retryChanged() {
        toLeader(JobLeader::retryChanged);
    }

    /** An operator may have changed the job's record. */
    void recordChanged() {
        toLeader(JobLeader::recordChanged);
    }

    /** The run that was held may begin. */
    void resume() {
        toLeader(JobLeader::resume);
    }

    /** The term is about to be given up, so the schedule sends no more requests under it. */
    void termReleased() {
        toLeader(JobLeader::stop);
    }

    private void toLeader(Consumer<JobLeader> call) {
        if (leader != null) {
            call.accept(leader);
        }
    }

    /** Interrupts the work, or gives up claiming or recording a run: the next leader then counts it as cut off. */
    void drainOverdue() {
        if (leader != null && leader.isAtWork()) {
            leader.drainOverdue();
        } else if (hasRun()) {
            endRole();
            // To the other candidates the run seems to be under way for as long as this term lasts.
            handOver.on(new HandOverEvent.Outranked(true));
            report(Kind.IDLE);
        }
    }

    /** Begins no other run. The hand-over says when to {@link #stop}. */
    void close() {
        if (closing) {
            return;
        }
        closing = true;
        cancelTimer();
        if (hasRun()) {
            timer = scheduler.schedule(election.options().drainTimeout().toNanos(), this::drainOverdue);
        }
        handOver.on(new HandOverEvent.JobClosing(name()));
        callbacks.closing().run();
    }

    /** Stops everything that the schedule does. It has no run. */
    void stop() {
        endRole();
        cancelTimer();
        reports.closed();
        callbacks.stopped().run();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** It has stopped, and the candidate has left if it had to. From any thread. */
    void end() {
        election.candidate().workers().execute(() -> closed.complete(null));
    }

    @Override
    public String toString() {
        return "schedule " + (name().isEmpty() ? "" : name() + " ") + "of election "
                + election.options().name() + ", which waits for " + health().waitsFor();
    }
}
