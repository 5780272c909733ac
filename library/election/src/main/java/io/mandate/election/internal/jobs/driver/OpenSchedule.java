package io.mandate.election.internal.jobs.driver;

import io.mandate.election.RunWork;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.jobs.machine.JobHealth;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * A started job, or one partition of it, with its settings and work. Through it the application reads the job's health
 * and closes it. Thread-safe unless noted.
 */
final class OpenSchedule implements StartedSchedule {
    final ScheduleSettings settings;
    final RunWork work;

    /** The job's log and monitors. Confined to the loop, except that any thread may read the last failures. */
    final JobReports reports;

    /** Whether the schedule is being closed, and interrupts its run at the drain timeout. Confined to the loop. */
    boolean drains;

    private final ElectionDriver election;
    private final BiConsumer<OpenSchedule, Boolean> close;
    private final Runnable stopped;
    private final CompletableFuture<Void> closed;
    private volatile JobHealth shown;
    private volatile boolean isHandedOver;

    /**
     * @param close runs on the loop, and is told whether the drain timeout applies
     * @param stopped called before the schedule counts as closed
     */
    OpenSchedule(
            ElectionDriver election,
            ScheduleSettings settings,
            RunWork work,
            BiConsumer<OpenSchedule, Boolean> close,
            Runnable stopped) {
        this.election = election;
        this.settings = settings;
        this.work = work;
        this.close = close;
        this.stopped = stopped;
        this.reports = new JobReports(settings, election.monitors());
        this.shown = JobHealth.beforeTerm(settings.spec(), election.options().name(), settings.isReadyAtOnce());
        this.closed = election.candidate().threads().afterWork();
    }

    @Override
    public String name() {
        return settings.name();
    }

    @Override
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

    @Override
    public CompletableFuture<Void> closeAsync() {
        if (election.isClosed()) {
            return election.closeAsync();
        }
        election.loop()
                .scheduler()
                .execute(() -> close.accept(this, !settings.policy().runsLast()));
        return whenClosed();
    }

    /**
     * Closes a partition that goes to another instance. Its run stops before the next piece, and is not interrupted.
     */
    void handOver() {
        if (!isHandedOver) {
            isHandedOver = true;
            election.loop().scheduler().execute(() -> close.accept(this, false));
        }
    }

    boolean isHandedOver() {
        return isHandedOver;
    }

    CompletableFuture<Void> whenClosed() {
        return closed.copy();
    }

    @Override
    public void requireOtherThread(String call) {
        election.candidate().threads().requireOtherThread(call);
    }

    void show(JobHealth health) {
        shown = health;
    }

    /** Reports that the schedule has stopped. Runs on the loop. */
    void stopped() {
        reports.closed();
        stopped.run();
    }

    /**
     * Completes the future of the close. Called once the schedule has stopped and, if it was the last schedule, the
     * candidate has left the election.
     */
    void end() {
        election.candidate().workers().execute(() -> closed.complete(null));
    }

    @Override
    public String toString() {
        return "schedule " + (name().isEmpty() ? "" : name() + " ") + "of election "
                + election.options().name() + ", which waits for " + health().waitsFor();
    }
}
