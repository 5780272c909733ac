package io.mandate.election.internal.jobs.driver;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.MissedRuns;
import io.mandate.election.SkippedSlots;
import io.mandate.election.internal.elections.loop.Monitors;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.machine.JobLog;
import io.mandate.election.internal.jobs.rules.Undone;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.PieceNotes;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.jobs.stored.Unfinished;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Seldom;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the events of one scheduled job to the log and to the {@link ElectionMonitor}s, and remembers its last
 * failures for the health report. Runs on the loop.
 */
public final class JobReports implements JobLog {
    private static final Logger LOG = LoggerFactory.getLogger(JobReports.class);

    /** The "waits for" text of a job whose {@code notBefore} stage has failed. */
    static final String NEVER_READY = "nothing: what it had to wait for has failed, so it is closed";

    private final ElectionMonitor.Job job;
    /** Completes on the loop when the job is first found paused. */
    final CompletableFuture<Void> foundPaused = new CompletableFuture<>();

    private final String fields;
    private final boolean catchesUp;

    /** Whether a framework's error handler gets the exceptions of the work, and so logs them. */
    private final boolean hasErrorHandler;

    private final Monitors monitors;
    private final Seldom handOverWarnings = new Seldom();
    private volatile String storeFailure = "";
    private volatile String runFailure = "";
    private @Nullable Instant loggedAhead;
    private @Nullable JobStatus reported;
    private @Nullable JobProgress reportedProgress;
    private @Nullable JobRecord lastFound;

    JobReports(ScheduleSettings settings, Monitors monitors) {
        JobKeys keys = settings.keys();
        this.catchesUp = settings.policy().missedRuns() == MissedRuns.CATCH_UP;
        this.job = new ElectionMonitor.Job(keys.election(), keys.name());
        this.fields = keys.logFields();
        this.hasErrorHandler = settings.policy().runsLast();
        this.monitors = monitors;
    }

    /** Returns the last failure of the store; empty if the store has answered since. Any thread may call this. */
    public String storeFailure() {
        return storeFailure;
    }

    /** Returns the failure of this candidate's last run; empty if that run succeeded. Any thread may call this. */
    public String runFailure() {
        return runFailure;
    }

    @Override
    public void storeFailed(Throwable cause) {
        boolean first = storeFailure.isEmpty();
        storeFailure = String.valueOf(cause.getMessage());
        if (first && cause instanceof StoreException) {
            LOG.warn("schedule-waits-for-store {} cause=\"{}\"", fields, LogText.escaped(storeFailure));
        } else if (first) {
            LOG.error("schedule-waits-for-store {}", fields, cause);
        }
    }

    @Override
    public void storeAnswered() {
        if (!storeFailure.isEmpty()) {
            LOG.info("schedule-goes-on {}", fields);
            storeFailure = "";
        }
    }

    @Override
    public void recordDeleted(String key) {
        LOG.warn("schedule-record-deleted {} key={}", fields, LogText.word(key));
    }

    @Override
    public void recordRolledBack(Instant ran, Optional<SlotRecord> stored) {
        LOG.warn(
                "schedule-record-went-back {} ran={} stored={} cause=\"{}\" consequence=\"{}\"",
                fields,
                ran,
                stored.map(slot -> slot.slot().toString()).orElse("none"),
                "the store has lost acknowledged writes, as after a restore or an asynchronous failover",
                "this candidate goes on after its own run; others may repeat slots");
    }

    @Override
    public void found(JobRecord record) {
        JobStatus status = record.status(job.name());
        if (!status.equals(reported)) {
            if (status.paused() != (reported != null && reported.paused())) {
                LOG.info(status.paused() ? "schedule-paused {}" : "schedule-resumed {}", fields);
            }
            reported = status;
            monitors.report(monitor -> monitor.jobChanged(job, status));
        }
        if (!monitors.isEmpty()) {
            reportProgress(Undone.of(Map.of(job.name(), record), catchesUp));
        }
        lastFound = record;
        if (status.paused()) {
            foundPaused.complete(null);
        }
    }

    private void reportProgress(JobProgress progress) {
        if (!progress.equals(reportedProgress)) {
            reportedProgress = progress;
            monitors.report(monitor -> monitor.jobProgressed(job, progress));
        }
    }

    /** Returns the record that was reported last. When a run begins, that is the record with this run. */
    JobRecord lastFound() {
        return Objects.requireNonNull(lastFound, "a run has a record");
    }

    @Override
    public void ahead(Instant stored, Instant now, boolean believed) {
        if (!stored.equals(loggedAhead)) {
            loggedAhead = stored;
            LOG.warn(
                    "schedule-slot-ahead {} stored={} clock={} believed={} remedy=\"{}\"",
                    fields,
                    stored,
                    now,
                    believed,
                    "compare the clocks of the candidates");
        }
    }

    @Override
    public void superseded(long token, long by) {
        LOG.warn("schedule-superseded {} token={} by={}", fields, token, by);
    }

    public void held(String waitsFor) {
        LOG.info("schedule-not-started {} waits-for=\"{}\"", fields, LogText.escaped(waitsFor));
    }

    public void hasOtherPartitions(String why) {
        LOG.error("schedule-has-other-partitions {} cause=\"{}\"", fields, LogText.escaped(why));
    }

    @Override
    public void scheduleChanged(String from, String to, Instant since) {
        LOG.info(
                "schedule-changed {} from=\"{}\" to=\"{}\" since={}",
                fields,
                LogText.escaped(from),
                LogText.escaped(to),
                since);
    }

    @Override
    public void requestsHandOver(Instant due, Moment now) {
        if (handOverWarnings.allows(now)) {
            LOG.warn(
                    "schedule-asks-for-turn {} due={} cause=\"the leader does not run this job\" remedy=\"{}\"",
                    fields,
                    due,
                    "unless this is a rollout, spread the job, with a move if it uses a guard");
        }
    }

    @Override
    public void skipped(SkippedSlots slots) {
        String line = "schedule-skipped {} slots={} first={} last={} reason={}";
        if (slots.reason() == SkippedSlots.Reason.PAUSED) {
            LOG.info(line, fields, slots.count(), slots.first(), slots.last(), slots.reason());
        } else {
            LOG.warn(line, fields, slots.count(), slots.first(), slots.last(), slots.reason());
        }
        monitors.report(monitor -> monitor.slotsSkipped(job, slots));
    }

    @Override
    public void givenUp(Unfinished.GivenUp slot) {
        LOG.warn(
                "schedule-slot-given-up {} slot={} attempts={} remedy=\"{}\"",
                fields,
                slot.slot(),
                slot.attempts(),
                "to run it again, choose Retry in the console, or use mandate jobs --retry; only an exactly-once job"
                        + " then skips its committed run or pieces");
        monitors.report(monitor -> monitor.slotGivenUp(job, slot.slot()));
    }

    public void waits() {
        monitors.report(monitor -> monitor.runWaits(job));
    }

    public void waited(Duration took) {
        monitors.report(monitor -> monitor.runWaited(job, took));
    }

    public void began(JobRun run) {
        LOG.debug("scheduled-run-began {} slot={} attempt={}", fields, run.slot(), run.attempt());
        monitors.report(monitor -> monitor.runBegan(job, run));
    }

    @Override
    public void returned(JobRun run, @Nullable Throwable thrown) {
        runFailure = run.result() == JobRun.Result.SUCCEEDED ? "" : run.failure();
        if (run.result() != JobRun.Result.SUCCEEDED) {
            LOG.error(
                    "scheduled-run-failed {} slot={} attempt={} result={}",
                    fields,
                    run.slot(),
                    run.attempt(),
                    run.result(),
                    hasErrorHandler ? null : thrown);
        }
        monitors.report(monitor -> monitor.runEnded(job, run));
    }

    @Override
    public void returnedUncounted(JobRun run, String cause) {
        LOG.warn("scheduled-run-cut-off {} slot={} cause=\"{}\"", fields, run.slot(), cause);
    }

    @Override
    public void handedOver(JobRun run) {
        LOG.info("scheduled-run-handed-over {} slot={}", fields, run.slot());
    }

    @Override
    public void refused(String why) {
        runFailure = why;
    }

    @Override
    public void cutOff(JobRun run) {
        LOG.warn(
                "scheduled-run-unfinished {} slot={} attempt={} candidate={}",
                fields,
                run.slot(),
                run.attempt(),
                LogText.word(run.candidate()));
        monitors.report(monitor -> monitor.runEnded(job, run));
    }

    public void timedOut(JobRun run, Duration limit) {
        LOG.warn("scheduled-run-interrupted {} slot={} time-limit={}", fields, run.slot(), limit);
    }

    /** Logs that a run does not return. {@code where} is the top of the stack of the run's thread. */
    public void stuck(JobRun run, String cause, String where) {
        LOG.warn(
                "scheduled-run-stuck {} slot={} began={} cause=\"{}\" consequence=\"{}\" at=\"{}\"",
                fields,
                run.slot(),
                run.began(),
                LogText.escaped(cause),
                "this candidate begins no other run of this job until it returns",
                LogText.escaped(where));
    }

    /** Logs a run that takes far longer than usual. {@code where} is as for {@link #stuck}. */
    void slow(JobRun run, PieceNotes.Position at, String where) {
        LOG.warn(
                "scheduled-run-slow {} slot={} began={} pieces-done={} piece={} at=\"{}\"",
                fields,
                run.slot(),
                run.began(),
                at.done(),
                LogText.word(at.piece()),
                LogText.escaped(where));
    }

    void waitsForThread(JobRun run) {
        LOG.warn(
                "scheduled-run-waits-for-thread {} slot={} consequence=\"it runs on no instance\" remedy=\"{}\"",
                fields,
                run.slot(),
                "find the task that occupies the scheduler, or give the scheduler more threads");
    }

    void pieceLost() {
        monitors.report(monitor -> monitor.pieceLost(job));
    }

    public void closed() {
        monitors.report(monitor -> monitor.jobClosed(job));
    }
}
