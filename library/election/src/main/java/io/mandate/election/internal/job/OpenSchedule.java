package io.mandate.election.internal.job;

import io.mandate.election.RunWork;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.internal.candidate.ElectionDriver;
import io.mandate.election.internal.jobmachine.JobHealth;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The implementation behind a public {@code LeaderSchedule}: a started job with its settings and work, through which
 * the application reads the job's health and closes it. Thread-safe unless noted.
 */
public final class OpenSchedule {
    final ScheduleSettings settings;
    final RunWork work;

    /** Confined to the loop, but for its last failures. */
    final JobReports reports;

    private final ElectionDriver election;
    private final Consumer<OpenSchedule> close;
    private final Runnable stopped;
    private final CompletableFuture<Void> closed;
    private volatile JobHealth shown;

    /**
     * @param close runs on the loop
     * @param stopped called before the schedule counts as closed
     */
    OpenSchedule(
            ElectionDriver election,
            ScheduleSettings settings,
            RunWork work,
            Consumer<OpenSchedule> close,
            Runnable stopped) {
        this.election = election;
        this.settings = settings;
        this.work = work;
        this.close = close;
        this.stopped = stopped;
        this.reports = new JobReports(settings.keys(), election.monitors()::report);
        this.shown = JobHealth.beforeTerm(settings.spec(), election.options().name(), settings.isReadyAtOnce());
        this.closed = election.candidate().threads().afterWork();
    }

    /** The name that distinguishes it from the other schedules of its election; empty by default. */
    public String name() {
        return settings.name();
    }

    /** The state, and the last failures. */
    public ScheduleHealth health() {
        JobHealth now = closed.isDone() || election.isClosed()
                ? new JobHealth(ScheduleHealth.State.CLOSED, "nothing: it is closed", Optional.empty(), false)
                : shown;
        String storeFailure = reports.storeFailure();
        if (now.state() == ScheduleHealth.State.CAMPAIGNING && storeFailure.isEmpty()) {
            storeFailure = election.loop().lastFailure();
        }
        return new ScheduleHealth(now.state(), now.waitsFor(), now.slot(), storeFailure, reports.runFailure());
    }

    /**
     * Begins no other run, and completes when the present one has returned.
     *
     * @return completes when no run is under way. If no other schedule of the election is open, the candidate has left
     *     by then
     */
    public CompletableFuture<Void> closeAsync() {
        if (election.isClosed()) {
            return election.closeAsync();
        }
        election.loop().scheduler().execute(() -> close.accept(this));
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

    void show(JobHealth health) {
        shown = health;
    }

    /** The schedule does nothing any more. Runs on the loop. */
    void stopped() {
        reports.closed();
        stopped.run();
    }

    /** It has stopped, and the candidate has left if it had to. */
    void end() {
        election.candidate().workers().execute(() -> closed.complete(null));
    }

    @Override
    public String toString() {
        return "schedule " + (name().isEmpty() ? "" : name() + " ") + "of election "
                + election.options().name() + ", which waits for " + health().waitsFor();
    }
}
