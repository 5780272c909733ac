package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jobs.machine.JobState.Beginning;
import io.mandate.election.internal.jobs.machine.JobState.CheckingHolder;
import io.mandate.election.internal.jobs.machine.JobState.Claiming;
import io.mandate.election.internal.jobs.machine.JobState.Held;
import io.mandate.election.internal.jobs.machine.JobState.Noting;
import io.mandate.election.internal.jobs.machine.JobState.Planning;
import io.mandate.election.internal.jobs.machine.JobState.Reading;
import io.mandate.election.internal.jobs.machine.JobState.RecordingCutOff;
import io.mandate.election.internal.jobs.machine.JobState.RecordingEnd;
import io.mandate.election.internal.jobs.machine.JobState.RecordingSlot;
import io.mandate.election.internal.jobs.machine.JobState.Refreshing;
import io.mandate.election.internal.jobs.machine.JobState.Retired;
import io.mandate.election.internal.jobs.machine.JobState.Running;
import io.mandate.election.internal.jobs.machine.JobState.Runs;
import io.mandate.election.internal.jobs.machine.JobState.Taking;
import io.mandate.election.internal.jobs.machine.JobState.Waiting;
import io.mandate.election.internal.jobs.machine.JobState.Yielding;
import io.mandate.election.internal.jobs.rules.Attempts;
import io.mandate.election.internal.jobs.rules.Attempts.Obstacle;
import io.mandate.election.internal.jobs.rules.JobRules;
import io.mandate.election.internal.jobs.rules.JobRuns;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The transitions of a scheduled job while its candidate leads. The methods follow the life of a slot (one due time of
 * the job), and each returns the next state.
 *
 * <p>A leader first writes its token into the job's record, so no earlier term can write there any more. Then it does
 * what {@link JobRules#step} says. A run takes up to four compare-and-set writes. The first marks the run as begun in
 * the {@link JobRecord}, and fails if an operator has paused the job. The second claims the slot in the
 * {@link SlotRecord}, which only one leader can do. After the work, two more writes store the run's end in both
 * records, in the same order. If another term has written in between, the leader reads both again.
 *
 * <p>A run on an operator's behalf also begins while the job is paused, and writes only the job's record.
 *
 * @param mayBegin tests whether the hand-over allows a run that became due at the given time
 */
record Leader(JobSpec spec, JobTerm term, Records records, JobRules rules, Step step, Predicate<Instant> mayBegin) {
    /** How often to check whether the term of another election still has the job. */
    private static final Duration OTHER_HOLDER_POLL = Duration.ofSeconds(2);

    private static final Duration FAILED_TRIGGER_PAUSE = Duration.ofMinutes(1);

    /**
     * Handles the store's answer. If an operator has written the job's record first, the leader repeats its own change.
     */
    JobState answered(JobState state, Records.Answer answer) {
        boolean written = answer.written();
        return switch (state) {
            case Reading _ -> records.isForgotten() ? new Retired() : checkHolder();
            case CheckingHolder _ -> holderChecked(answer.leader());
            case Taking _ -> written ? decide(now()) : read();
            case JobState _ when !isMine() -> lostJob();
            case Refreshing _ -> decide(now());
            case Noting noting -> written ? decide(noting.decidedAt()) : writeNote(noting);
            case Beginning beginning -> written ? claim(beginning) : writeBegin(beginning);
            case Claiming claiming -> written ? claimed(claiming) : lostSlot();
            case RecordingEnd recording -> written ? endSlot(recording) : writeEnd(recording);
            case RecordingSlot _ -> written ? decide(now()) : lostSlot();
            case RecordingCutOff recording -> written ? decide(now()) : writeCutOff(recording);
            default -> throw new AssertionError(state + " has sent no request");
        };
    }

    // 1. Take the job.

    JobState read() {
        records.readBoth();
        return new Reading();
    }

    private JobState checkHolder() {
        JobRecord.Holder holder = records.job().map(JobRecord::holder).orElse(null);
        if (holder == null || holder.token() == 0) {
            return take();
        } else if (!holder.election().equals(step.election)) {
            records.findLeader(holder.election());
            return new CheckingHolder();
        } else if (holder.token() <= term.token()) {
            return take();
        } else if (TermOrigin.counterOf(term.origin().writer()) == 0) {
            // This term began without knowing the store's moves, so end it: the next term may get a larger token. In
            // any other case a new term would not help.
            return endTerm(Optional.of(new Refusal(
                    "job " + spec.name(), term.token(), holder.token(), "a later move", true, StoreException.class)));
        }
        records.refuse("a term with the larger token " + holder.token() + " has the job; " + Refusal.REMEDY);
        return new Reading();
    }

    /**
     * Decides whether to leave the job to the other election that holds it. The job stays there while the holder still
     * leads that election. After a move, it also stays there while that election changes its leader, if the holder's
     * token is larger than this term's. The reason is that a move gives the larger tokens to the elections that should
     * run the jobs, and a resource that they have written refuses all other elections. This leader still takes the job
     * before a slot becomes too late, because a deployment without guards may have changed {@code spread} without a
     * move.
     */
    private JobState holderChecked(long itsLeader) {
        JobRecord.Holder holder = stored().holder();
        Instant tooLate = now().minus(spec.policy().lateTolerance().dividedBy(2));
        boolean awaitsSuccessor = term.token() != term.origin().creation()
                && holder.token() > term.token()
                && rules.dueAt(records.current(), now())
                        .filter(tooLate::isAfter)
                        .isEmpty();
        return itsLeader == holder.token() || awaitsSuccessor
                ? new Yielding(holder.election(), step.after(OTHER_HOLDER_POLL))
                : take();
    }

    private JobState take() {
        Instant now = now();
        Optional<SlotRecord> slot = records.slot();
        slot.ifPresent(claim -> reportIfAhead(claim.slot(), now));
        records.ownRun.lostFrom(slot).ifPresent(own -> records.report(log -> log.recordRolledBack(own.slot(), slot)));
        JobRecord found = records.current();
        JobRecord taken =
                rules.taken(Attempts.afterStart(found, records.started(), now), step.election, term.token(), now);
        if (rules.changesSchedule(found)) {
            records.report(log -> log.scheduleChanged(
                    found.holder().schedule(), taken.holder().schedule(), now));
        }
        records.ownRun.decided(taken);
        records.hasPlanned = false;
        records.write(taken);
        return new Taking();
    }

    // 2. Wait for a slot, and count those that do not run.

    private JobState decide(Instant at) {
        JobRecord job = stored();
        if (step.termIsOver()) {
            return new Retired();
        } else if (records.ownRun.isAheadOf(job)) {
            return read();
        }
        records.report(log -> log.found(job));
        reportIfAhead(job.progress().through(), at);
        if (rules.needsTrigger(job, records.hasPlanned, at)) {
            Planning planning = new Planning(step.nextAttempt());
            step.add(new JobsEffect.Plan(spec.name(), planning.attempt(), job, records.formerToken));
            return planning;
        }
        return follow(rules.step(job, at), at);
    }

    JobState planned(Optional<JobStep.Note> plan) {
        records.hasPlanned = plan.isPresent();
        return plan.map(note -> note(note, now()))
                .orElseGet(() -> rest(new JobStep.Rest(now().plus(FAILED_TRIGGER_PAUSE))));
    }

    private JobState follow(JobStep next, Instant decidedAt) {
        return switch (next) {
            case JobStep.Rest rest -> rest(rest);
            case JobStep.Note note -> note(note, decidedAt);
            case JobStep.Begin begin -> begin(begin, decidedAt);
        };
    }

    private JobState rest(JobStep.Rest rest) {
        if (records.mayBeOutdated()) {
            return refresh();
        }
        return new Waiting(
                rest.until(),
                step.afterRest(Duration.between(now(), rest.until())),
                stored().control().paused());
    }

    /**
     * Decides the next step when the timer fires. If the job is paused, the record is read again before slots are
     * skipped as paused, because the pause may have ended a moment ago.
     */
    JobState woke(Waiting state) {
        return state.paused() && !(rules.step(stored(), now()) instanceof JobStep.Rest) ? refresh() : decide(now());
    }

    JobState refresh() {
        records.setOutdated(false);
        records.readJob();
        return new Refreshing();
    }

    /**
     * Reports the note and then stores it, because reporting a slot twice does less harm than losing it silently. The
     * next decision reuses {@code decidedAt}; otherwise a slow store would make one slot after the other too late.
     */
    private JobState note(JobStep.Note note, Instant decidedAt) {
        records.report(log -> log.noted(note));
        records.ownRun.decided(note.changed());
        return writeNote(new Noting(note.changed(), stored(), decidedAt));
    }

    /**
     * Keeps an operator's new pause or request. After a dismissal or a resume the note may be wrong, so the leader
     * decides again.
     */
    private JobState writeNote(Noting state) {
        Control control = stored().control();
        Control before = state.before().control();
        boolean holds = stored().with(before).equals(state.before()) && (control.paused() || !before.paused());
        return holds
                        && writes(
                                control.equals(before)
                                        ? state.changed()
                                        : state.changed().with(control))
                ? state
                : decide(state.decidedAt());
    }

    // 3. Claim the slot.

    private JobState begin(JobStep.Begin begin, Instant decidedAt) {
        Instant due = begin.slot().isBefore(decidedAt) ? begin.slot() : decidedAt;
        return mayBegin.test(due)
                ? writeBegin(new Beginning(due, JobRuns.running(begin, term.candidate(), now())))
                : new Held(due);
    }

    private JobState writeBegin(Beginning state) {
        return writes(JobRules.begun(stored(), state.run())) ? state : claim(state);
    }

    private JobState claim(Beginning state) {
        JobRecord job = stored();
        records.report(log -> log.found(job));
        if (job.progress().running().isEmpty()) {
            return decide(now());
        } else if (job.isExtra(state.run())) {
            return run(state.due(), state.run());
        }
        records.write(slotOf(state.run()));
        return new Claiming(state.due(), state.run());
    }

    /** Handles a failed write of a claim. The write is retried, unless the run may not begin any more. */
    JobState claimFailed(Runs state) {
        if (mayBegin.test(state.due())) {
            return state;
        }
        records.abandon();
        return new Held(state.due());
    }

    private JobState claimed(Claiming state) {
        records.ownRun.began(slotOf(state.run()));
        return run(state.due(), state.run());
    }

    // 4. Run the work.

    /** Starts the work. The run's start time is set now, so that its duration excludes the claim. */
    private JobState run(Instant due, JobRun claimed) {
        JobStep.Begin begin = new JobStep.Begin(claimed.slot(), claimed.attempt(), claimed.requested());
        JobRun run = JobRuns.running(begin, term.candidate(), now());
        step.add(new JobsEffect.StartWork(spec.name(), run, stored().isExtra(run), rules.overrunAfter(run)));
        return new Running(due, claimed, false);
    }

    JobState returned(Running state, JobsEvent.Returned work) {
        JobRun run = work.run();
        if (run.result() == JobRun.Result.CUT_OFF) {
            uncounted(work, run.failure());
            RecordingCutOff cutOff =
                    new RecordingCutOff(state.due(), run, work.hasBegun(), work.continues(), work.report(), now());
            JobStep.Note note = noteOf(cutOff);
            records.report(log -> log.noted(note));
            return writeCutOff(cutOff);
        }
        Throwable thrown = work.thrown();
        Optional<Refusal> refusal = work.refusal().filter(last -> thrown != null && last.isKindOf(thrown));
        JobRun ended = refusal.map(by -> JobRuns.ended(run, run.ended(), run.result(), by.text()))
                .orElse(run);
        records.report(log -> log.returned(ended, thrown));
        boolean isExtra = stored().isExtra(run);
        if (!isExtra && (refusal.isPresent() || rules.attempts().mayRetry(stored(), run))) {
            // If the term ends before this is stored, the next term must not treat the slot as done.
            records.ownRun.undone();
        } else if (!isExtra) {
            records.ownRun.ended(slotOf(ended), ended);
        }
        Obstacle obstacle = refusal.isPresent() ? Obstacle.REFUSAL : Obstacle.of(thrown);
        RecordingEnd end =
                new RecordingEnd(state.due(), ended, isExtra, work.report(), obstacle, step.random.nextDouble(0.5, 1));
        noteOf(end).givenUp().ifPresent(slot -> records.report(log -> log.givenUp(slot)));
        return writeEnd(end);
    }

    // 5. Record its end.

    private JobStep.Note noteOf(RecordingEnd end) {
        JobRecord job = end.report().addedTo(stored(), end.run());
        return rules.attempts().returned(job, end.run(), end.obstacle(), end.jitter());
    }

    private JobState writeEnd(RecordingEnd state) {
        return stored().progress().running().isPresent() && writes(noteOf(state).changed()) ? state : endSlot(state);
    }

    /**
     * The slot record's end matters only if the job's record is lost, and only to a job that repeats an aborted run.
     */
    private JobState endSlot(RecordingEnd state) {
        if (state.isExtra() || spec.policy().missedRuns() == MissedRuns.SKIP) {
            return decide(now());
        }
        records.write(slotOf(state.run()));
        return new RecordingSlot(state.due(), state.run());
    }

    // The remaining methods handle runs that are cut off, and writes of other terms.

    private JobStep.Note noteOf(RecordingCutOff cut) {
        JobRecord job = cut.report().addedTo(stored(), cut.run());
        return cut.hasBegun() && !cut.continues()
                ? rules.attempts().drained(job, cut.run(), cut.end())
                : madeWay(job, cut.run(), cut.hasBegun(), cut.continues(), cut.end());
    }

    private JobStep.Note madeWay(JobRecord job, JobRun run, boolean hasBegun, boolean continues, Instant end) {
        return hasBegun
                ? rules.attempts().handedOver(job, run, end)
                : rules.attempts().withdrawn(job, run, end, continues);
    }

    private JobState writeCutOff(RecordingCutOff state) {
        return stored().progress().running().isPresent() && writes(noteOf(state).changed()) ? state : decide(now());
    }

    /**
     * Handles work that has returned after its term. The next leader counts the run, so this candidate records only
     * what no successor can know: that a guard refused the run, or that the work never began.
     */
    void returnedLate(JobsEvent.Returned work) {
        uncounted(work, "its term is over");
        if (!work.hasBegun() || work.continues()) {
            records.offer(madeWay(stored(), work.run(), work.hasBegun(), work.continues(), now()));
        } else if (work.thrown() != null && work.refusal().isPresent()) {
            String why = work.refusal().get().text();
            records.report(log -> log.refused(why));
            if (!stored().isExtra(work.run())) {
                records.ownRun.undone();
            }
            records.offer(rules.attempts().refused(stored(), work.run(), why, now()));
        }
    }

    private void uncounted(JobsEvent.Returned work, String why) {
        JobRun run = work.run();
        boolean done = work.hasBegun() && work.thrown() == null && run.result() != JobRun.Result.CUT_OFF;
        if (!done && !stored().isExtra(run) && spec.policy().missedRuns() == MissedRuns.CATCH_UP) {
            records.ownRun.undone();
        }
        records.report(work.continues() ? log -> log.handedOver(run) : log -> log.returnedUncounted(run, why));
    }

    boolean isMine() {
        return holderInThisElection() == term.token();
    }

    private long holderInThisElection() {
        return records.job()
                .map(JobRecord::holder)
                .filter(holder -> holder.election().equals(step.election))
                .map(JobRecord.Holder::token)
                .orElse(0L);
    }

    private JobState lostJob() {
        return lostTo(holderInThisElection());
    }

    /**
     * Handles a write of the slot record that found another value. For a spread job it ignores that value's token,
     * because the slot record does not say to which election the token belongs.
     */
    private JobState lostSlot() {
        return lostTo(spec.spread() ? 0 : records.slot().orElseThrow().token());
    }

    /**
     * Handles a record that the term with this token has written. If that term is later, this term ends. Otherwise it
     * was a delayed write of an earlier term, which is valid, so the records are read again.
     */
    private JobState lostTo(long token) {
        if (token <= term.token()) {
            return read();
        }
        records.report(log -> log.superseded(term.token(), token));
        return endTerm(Optional.empty());
    }

    private JobState endTerm(Optional<Refusal> refusal) {
        step.add(new JobsEffect.EndTerm(refusal));
        return new Retired();
    }

    /** Writes the job's record and returns true, or returns false if the record has this value already. */
    private boolean writes(JobRecord changed) {
        boolean differs = !changed.equals(stored());
        if (differs) {
            records.write(changed);
        }
        return differs;
    }

    private void reportIfAhead(Instant stored, Instant now) {
        if (rules.isAhead(stored, now)) {
            records.report(log -> log.ahead(stored, now, rules.isBelieved(stored, now)));
        }
    }

    private SlotRecord slotOf(JobRun run) {
        return new SlotRecord(run.slot(), term.token(), run.ended());
    }

    private JobRecord stored() {
        return records.job().orElseThrow();
    }

    private Instant now() {
        return step.now().wallTime();
    }
}
