package io.mandate.election.internal.job;

import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.candidate.ElectionDriver;
import io.mandate.election.internal.candidate.HeldTerm;
import io.mandate.election.internal.handover.JobActivity;
import io.mandate.election.internal.handover.JobActivity.Kind;
import io.mandate.election.internal.schedule.JobRecord;
import io.mandate.election.internal.schedule.JobRules;
import io.mandate.election.internal.schedule.JobRules.Obstacle;
import io.mandate.election.internal.schedule.JobStep;
import io.mandate.election.internal.schedule.SlotRecord;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs one job for one term. Runs on the loop.
 *
 * <pre>
 * READING ─→ WAITING ─→ CLAIMING ─→ RUNNING ─→ RECORDING ─→ WAITING …
 *    ↑          ↓                      ↓
 *    └─────── HELD                    LATE
 * </pre>
 *
 * <p>It first writes its token into the job's record, so no earlier term can write there any more. Then it does what
 * {@link JobRules#step} says. A run has four writes: its begin in the job's record, which fails if an operator has
 * paused the job; the claim in the slot record, which only one leader of any release can win; and after the work, its
 * end in both, in the same order. If another term has written in between, it reads both again.
 *
 * <p>It reports each stage to the candidate's hand-over, which says whether a run may begin.
 *
 * <p>A run that an operator requests also begins while the job is paused, and writes only the job's record. A leader
 * whose term a guard ends records the refusal itself, because the next leader would not know why the run was cut off.
 */
final class JobLeader implements JobStep.Handler, ScheduledRun.Listener {
    /** The longest timer: the wall clock may be set while a timer waits, and word of a change may be lost. */
    private static final Duration LOOK_MAX = Duration.ofSeconds(30);

    /** How often to look whether the term of another election still has the job. */
    private static final long OTHER_HOLDER_NANOS = 2_000_000_000;

    private static final Backoff RETRIES = Backoff.between(Duration.ofSeconds(1), JobRules.RETRY_PAUSE_MAX);

    private enum Stage {
        READING,
        WAITING,
        /** A run is due, but the candidate hands over, or the schedule is being closed. */
        HELD,
        CLAIMING,
        RUNNING,
        RECORDING,
        /** The term is over, and the work has not returned. */
        LATE
    }

    private final Job job;
    private final HeldTerm term;
    private final ElectionDriver election;
    private final HandOverDriver handOver;
    private final Runnable retired;
    private final JobRecords records;
    private final OwnRun ownRun;
    private final JobRules rules;
    private final JobReports reports;
    private final Scheduler scheduler;
    private Stage stage = Stage.READING;
    private Scheduler.@Nullable Timer timer;
    private @Nullable ScheduledRun work;
    /** The time at which the present step was decided. */
    private Instant now;
    /** When the present run became due. */
    private Instant due = Instant.EPOCH;
    /** An operator may have changed the job since it was read. */
    private boolean outdated;

    /** @param retired called when work has returned after the end of the term; this leader does nothing afterwards */
    JobLeader(Job job, HeldTerm term, ElectionDriver election, HandOverDriver handOver, Runnable retired) {
        this.job = job;
        this.term = term;
        this.election = election;
        this.handOver = handOver;
        this.retired = retired;
        this.records = job.records();
        this.ownRun = records.ownRun();
        this.rules = job.rules();
        this.reports = job.reports();
        this.scheduler = election.loop().scheduler();
        this.now = scheduler.now().wallTime();
    }

    void read() {
        enter(Stage.READING, "the store, to read which slot was run last");
        records.read(this::take);
    }

    private void take() {
        JobRecord.Holder holder = records.job().map(JobRecord::holder).orElse(null);
        if (holder == null || holder.token() == 0) {
            adopt();
        } else if (!holder.election().equals(term.election())) {
            // The job is spread on some candidates, and not on others.
            records.leaderOf(holder.election(), leader -> {
                if (leader == holder.token() || awaitsSuccessorOf(holder)) {
                    enter(Stage.WAITING, "the leader of election " + holder.election() + " to give up the job");
                    timer = scheduler.schedule(OTHER_HOLDER_NANOS, this::read);
                } else {
                    adopt();
                }
            });
        } else if (holder.token() > term.token()) {
            refuse(holder.token());
        } else {
            adopt();
        }
    }

    /**
     * After a move, the elections that are to run the jobs have the larger tokens, and a resource that they have
     * written refuses the others. So a job stays with them through a change of their leader. It is taken before a slot
     * is too late, because a deployment without guards may have changed the spreading without a move.
     */
    private boolean awaitsSuccessorOf(JobRecord.Holder holder) {
        boolean moved = term.token() != term.origin().creation();
        Instant clock = scheduler.now().wallTime();
        Duration patience = job.settings().policy().lateTolerance().dividedBy(2);
        return moved
                && holder.token() > term.token()
                && rules.dueAt(records.current(clock), clock)
                        .filter(since -> since.plus(patience).isBefore(clock))
                        .isEmpty();
    }

    /** Another term helps only if this one has begun without knowing the store's moves. */
    private void refuse(long larger) {
        if (TermOrigin.counterOf(term.origin().writer()) == 0) {
            term.refused(new Refusal("job " + job.name(), term.token(), larger, "a later move", StoreException.class));
            term.endHere(TermEnd.SUPERSEDED);
            hold();
        } else {
            records.refuse("a term with the larger token " + larger + " has the job; " + Refusal.REMEDY, this::read);
        }
    }

    private void adopt() {
        now = scheduler.now().wallTime();
        records.slot().ifPresent(claim -> logIfAhead(claim.slot()));
        ownRun.lostFrom(records.slot()).ifPresent(own -> reports.recordWentBack(own.slot(), records.slot()));
        JobRecord found = records.current(now);
        JobRecord taken = rules.taken(found, term.election(), term.token(), now);
        if (rules.changesSchedule(found)) {
            reports.scheduleChanged(found.holder().schedule(), taken.holder().schedule(), now);
        }
        ownRun.decided(taken);
        records.write(taken, written -> {
            if (!written) {
                read();
            } else if (job.settings().dropsLateSlots()) {
                rules.withoutLateSlots(stored(), now).ifPresentOrElse(first -> first.accept(this), this::step);
            } else {
                step();
            }
        });
    }

    private void logIfAhead(Instant stored) {
        if (rules.isAhead(stored, now)) {
            reports.ahead(stored, now, rules.isBelieved(stored, now));
        }
    }

    private JobRecord stored() {
        return records.job().orElseThrow();
    }

    private void step() {
        now = scheduler.now().wallTime();
        decide();
    }

    private void decide() {
        if (term.isOver()) {
            enter(Stage.HELD, "the end of its term");
            return;
        }
        if (ownRun.isAheadOf(stored())) {
            read();
            return;
        }
        reports.found(stored());
        logIfAhead(stored().progress().through());
        rules.step(stored(), now).accept(this);
    }

    @Override
    public void rest(JobStep.Rest step) {
        if (outdated) {
            refresh();
            return;
        }
        if (stored().control().paused()) {
            enter(Stage.WAITING, "an operator to resume it");
        } else if (stored().progress().repeat().isPresent()) {
            enter(Stage.WAITING, "the time to run its work again, at " + step.until());
        } else {
            enter(Stage.WAITING, "the slot at " + step.until());
        }
        Duration left = Duration.between(scheduler.now().wallTime(), step.until());
        timer = left.compareTo(LOOK_MAX) <= 0 && !stored().control().paused()
                ? scheduler.schedule(left.isNegative() ? 0 : left.toNanos(), this::step)
                : scheduler.schedule(LOOK_MAX.toNanos(), this::refresh);
    }

    private void refresh() {
        outdated = false;
        enter(Stage.READING, "the store, to read whether the job was changed");
        records.readJob(() -> unlessLost(this::step));
    }

    /** Reports first: a slot that is reported twice does less harm than one that is lost in silence. */
    @Override
    public void note(JobStep.Note step) {
        report(step);
        ownRun.decided(step.changed());
        enter(Stage.READING, "the store, to record which slots do not run");
        JobRecord before = stored();
        // The time stays, or a slow store would make each next slot too late in turn.
        update(
                record -> record.control().equals(before.control())
                        ? step.changed()
                        : step.changed().with(record.control()),
                this::decide);
    }

    private void report(JobStep.Note step) {
        step.cutOff().ifPresent(reports::cutOff);
        step.skipped().ifPresent(reports::skipped);
    }

    @Override
    public void begin(JobStep.Begin step) {
        due = step.slot().isBefore(now) ? step.slot() : now;
        if (!mayBegin()) {
            hold();
            return;
        }
        enter(Stage.CLAIMING, "the store, to claim the slot at " + step.slot());
        JobRun run = JobRules.running(step, term.candidate(), scheduler.now().wallTime());
        update(record -> JobRules.begun(record, run), () -> {
            reports.found(stored());
            if (stored().progress().running().isEmpty()) {
                step();
            } else if (run.requested()) {
                run(step);
            } else {
                SlotRecord claim = new SlotRecord(run.slot(), term.token(), Optional.empty());
                writeSlot(claim, () -> {
                    ownRun.began(claim);
                    run(step);
                });
            }
        });
    }

    /** Asks the hand-over, whose answer also depends on what this job is doing. */
    private boolean mayBegin() {
        report();
        return handOver.allows(job.name(), due);
    }

    private void hold() {
        enter(Stage.HELD, "the hand-over of election " + term.election());
    }

    /** The time that the claim has taken is no part of the run. */
    private void run(JobStep.Begin step) {
        enter(Stage.RUNNING, "its work to return");
        JobRun run = JobRules.running(step, term.candidate(), scheduler.now().wallTime());
        work = new ScheduledRun(job, term, run, election, this);
        work.start();
    }

    @Override
    public void stuck() {
        report();
    }

    @Override
    public void returned(JobRun run, @Nullable Throwable thrown) {
        boolean done = thrown == null && run.result() != JobRun.Result.CUT_OFF && work != null && work.hasBegun();
        work = null;
        boolean cutOff = term.isOver() || run.result() == JobRun.Result.CUT_OFF;
        if (cutOff && !done && !run.requested() && job.settings().policy().missedRuns() == MissedRuns.CATCH_UP) {
            ownRun.undone();
        }
        if (term.isOver()) {
            reports.returnedUncounted(run, "its term is over");
            term.refusal().filter(last -> thrown != null).ifPresent(refusal -> cutOffBy(refusal, run));
            retired.run();
        } else if (cutOff) {
            recordDrained(run);
        } else {
            Optional<Refusal> refusal = term.refusal().filter(last -> thrown != null && last.isKindOf(thrown));
            JobRun ended = refusal.map(by -> JobRules.ended(run, run.ended(), run.result(), by.text()))
                    .orElse(run);
            reports.returned(ended, thrown);
            Obstacle other = thrown instanceof DatabaseOutageException ? Obstacle.OUTAGE : Obstacle.NONE;
            record(ended, refusal.isPresent() ? Obstacle.REFUSAL : other);
        }
    }

    /** The slot record keeps the claim without an end, as after a crash. */
    private void recordDrained(JobRun run) {
        reports.returnedUncounted(run, run.failure());
        Instant end = scheduler.now().wallTime();
        report(rules.drained(stored(), run, end));
        enter(Stage.RECORDING, "the store, to record that the run of " + run.slot() + " was cut off");
        update(
                record -> record.progress().running().isEmpty()
                        ? record
                        : rules.drained(record, run, end).changed(),
                this::step);
    }

    /** The next leader would count the run too, but does not know why it was cut off. */
    private void cutOffBy(Refusal refusal, JobRun run) {
        reports.refused(refusal.text());
        if (!run.requested()) {
            ownRun.undone();
        }
        JobStep.Note cutOff =
                rules.refused(stored(), run, refusal.text(), scheduler.now().wallTime());
        records.offer(cutOff.changed(), () -> report(cutOff));
    }

    private void record(JobRun run, Obstacle obstacle) {
        enter(Stage.RECORDING, "the store, to record that the slot at " + run.slot() + " was run");
        SlotRecord end = new SlotRecord(run.slot(), term.token(), run.ended());
        if (!run.requested() && (obstacle == Obstacle.REFUSAL || rules.mayRetry(run))) {
            // If the term ends before this is stored, the next one must not take the slot for done.
            ownRun.undone();
        } else if (!run.requested()) {
            ownRun.ended(end, run);
        }
        Duration retryPause = RETRIES.pause(run.attempt() - 1, election.loop().random());
        update(record -> rules.returned(record, run, retryPause, obstacle), () -> {
            if (run.requested()) {
                step();
            } else {
                writeSlot(end, this::step);
            }
        });
    }

    /** @param change is applied again if an operator was faster, or if it is unknown whether it was stored */
    private void update(UnaryOperator<JobRecord> change, Runnable then) {
        JobRecord changed = change.apply(stored());
        if (changed.equals(stored())) {
            then.run();
        } else {
            records.write(changed, written -> unlessLost(written ? then : () -> update(change, then)));
        }
    }

    private boolean isMine() {
        return records.job()
                .map(JobRecord::holder)
                .filter(holder ->
                        holder.token() == term.token() && holder.election().equals(term.election()))
                .isPresent();
    }

    private void unlessLost(Runnable then) {
        if (isMine()) {
            then.run();
        } else {
            lostTo(records.job()
                    .map(JobRecord::holder)
                    .filter(holder -> holder.election().equals(term.election()))
                    .map(JobRecord.Holder::token)
                    .orElse(0L));
        }
    }

    private void writeSlot(SlotRecord slot, Runnable then) {
        records.write(slot, written -> {
            if (written) {
                then.run();
            } else {
                // The record does not say of which election its token is.
                lostTo(
                        job.settings().spread()
                                ? 0
                                : records.slot().orElseThrow().token());
            }
        });
    }

    /** A late write of an earlier leader counts, and this leader continues after it. */
    private void lostTo(long token) {
        if (token > term.token()) {
            reports.superseded(term.token(), token);
            term.endHere(TermEnd.SUPERSEDED);
            hold();
        } else {
            read();
        }
    }

    /** A request has failed, or is sent again. A claim is not repeated if its run may not begin any more. */
    void retryChanged() {
        if (isAnswered()) {
            report();
        } else if (stage == Stage.CLAIMING && !mayBegin()) {
            stop();
            hold();
        } else {
            show("the store, which it asks again at " + records.retryAt().orElseThrow()
                    + " for as long as its term lives, now until " + term.deadline());
            report();
        }
    }

    /** An operator may have changed the job. */
    void recordChanged() {
        outdated = true;
        if (stage == Stage.WAITING && isMine()) {
            refresh();
        }
    }

    /** The run that was held may begin. */
    void resume() {
        if (stage == Stage.HELD && !term.isOver()) {
            read();
        }
    }

    /** Whether the user's work has begun, and has not returned. */
    boolean isAtWork() {
        return work != null;
    }

    /** Whether a run is being claimed, executed or recorded. A claim that fails is not waited for. */
    boolean isBusy() {
        return switch (stage) {
            case READING, WAITING, HELD -> false;
            case CLAIMING -> isAnswered();
            case RUNNING, RECORDING, LATE -> true;
        };
    }

    private boolean isAnswered() {
        return records.retryAt().isEmpty();
    }

    /** Interrupts the work, if it runs. */
    void drainOverdue() {
        if (work != null) {
            work.drainOverdue();
        }
    }

    /** Interrupts the work, if it runs. Also called at the end of later terms. */
    void termEnded() {
        if (work != null) {
            Instant slot = work.slot();
            work.interrupt("its term is over");
            stop();
            enter(Stage.LATE, "its run of " + slot + " to return, whose term is over");
        }
    }

    /** Sends no more requests. */
    void stop() {
        records.abandon();
        cancelTimer();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void enter(Stage entered, String waitsFor) {
        cancelTimer();
        stage = entered;
        show(waitsFor);
        report();
    }

    private void report() {
        boolean stuck = work != null && work.isStuck();
        Kind kind = switch (stage) {
            case WAITING -> Kind.IDLE;
            case HELD -> Kind.HELD;
            case READING -> isAnswered() ? Kind.READING : Kind.IDLE;
            case CLAIMING, RUNNING, RECORDING -> !isBusy() ? Kind.IDLE : stuck ? Kind.STUCK : Kind.RUNNING;
            case LATE -> stuck ? Kind.LATE_AND_STUCK : Kind.LATE;
        };
        handOver.report(job.name(), new JobActivity(kind, due));
    }

    private void show(String waitsFor) {
        Optional<JobRecord.Progress> progress =
                records.job().filter(record -> isMine()).map(JobRecord::progress);
        Optional<Instant> repeated =
                progress.flatMap(JobRecord.Progress::repeat).map(JobRecord.Repeat::slot);
        ScheduleHealth.State state = switch (stage) {
            case HELD -> ScheduleHealth.State.CAMPAIGNING;
            case READING, CLAIMING, RECORDING -> ScheduleHealth.State.ASKING_STORE;
            case WAITING -> repeated.isPresent() ? ScheduleHealth.State.RUNNING : ScheduleHealth.State.WAITING;
            case RUNNING, LATE -> ScheduleHealth.State.RUNNING;
        };
        Optional<Instant> slot = progress.flatMap(JobRecord.Progress::running)
                .map(JobRun::slot)
                .or(() -> repeated)
                .or(() -> progress.flatMap(JobRecord.Progress::next));
        job.show(state, waitsFor, slot);
    }
}
