package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that schedules all jobs of one candidate. Pure: events in, effects out, no clock, thread or store
 * of its own. Confined to one thread at a time.
 *
 * <p>Each {@link Job} has a {@link JobState}, which changes as {@link Transitions} lists. In a term its {@link Leader}
 * runs the slots, and otherwise its {@link Follower} watches them. The {@link HandOver} and the {@link Sweep} read
 * those states.
 *
 * <p>Decisions that depend on all jobs, such as releasing the term, are deferred to an immediate tick. Many jobs that
 * end together then need only one pass, and closing a job and starting its replacement does not end the term.
 */
public final class JobsMachine {
    /** When a term begins, the jobs that may be due within this time get a head start at the store. */
    private static final Duration DUE_SOON = Duration.ofSeconds(15);

    private static final Duration HEAD_START = Duration.ofMillis(500);

    /** The open jobs by name, in the order of their opening. */
    private final Map<String, Job> jobs = new LinkedHashMap<>();

    private final Step step;
    private final HandOver handOver;
    private final Sweep sweep;
    private final Duration drainTimeout;
    private @Nullable JobTerm term;
    private boolean termWorkRuns;
    private boolean requestsHandOver;
    private boolean unsettled;

    /** The time of the tick that the driver was asked for; null if none is pending. Nothing is due before that time. */
    private @Nullable Moment wakeAt;

    public JobsMachine(String election, Duration ttl, Duration drainTimeout, RandomGenerator random) {
        this.step = new Step(election, ttl, random);
        this.handOver = new HandOver(jobs.values(), step);
        this.sweep = new Sweep(jobs.values(), step);
        this.drainTimeout = drainTimeout;
    }

    /**
     * Returns the effects of an event at this moment.
     *
     * @param termIsOver whether the clocks or a guard have ended the term, even if {@code TermEnded} has not arrived
     *     yet
     */
    public List<JobsEffect> on(JobsEvent event, Moment now, boolean termIsOver) {
        List<JobsEffect> effects = step.begin(now, termIsOver);
        if (event instanceof JobsEvent.Tick) {
            wakeAt = null;
        }
        Moment planned = wakeAt;
        handle(event);
        wakeBy(unsettled ? now : handOver.wakeAt());
        wakeBy(sweep.plan());
        if (wakeAt != null && !wakeAt.equals(planned)) {
            effects.add(new JobsEffect.WakeAt(wakeAt));
        }
        return effects;
    }

    private void handle(JobsEvent event) {
        switch (event) {
            case JobsEvent.TermBegan(JobTerm begun) -> termBegan(begun);
            case JobsEvent.Outranked(boolean outranked) -> outranked(outranked);
            case JobsEvent.AskedToFinish _ -> askedToFinish();
            case JobsEvent.DrainOverdue _ -> changeAll(this::drain);
            case JobsEvent.TermEnded _ -> termEnded();
            case JobsEvent.TermWorkChanged(boolean running) -> termWorkChanged(running);
            case JobsEvent.Opened(JobSpec spec, boolean isReady) -> opened(spec, isReady);
            case JobsEvent.Ready(String name) -> change(jobs.get(name), Job::ready);
            case JobsEvent.Closing(String name, boolean drains) -> closing(name, drains);
            case JobsEvent.Changed(String name) -> change(jobs.get(name), Job::changed);
            case JobsEvent.Answered answered -> answered(answered);
            case JobsEvent.LeaderFound found -> leaderFound(found);
            case JobsEvent.Failed failed -> failed(failed);
            case JobsEvent.ListingFailed(String name) -> change(jobs.get(name), job -> job.records.listingFailed());
            case JobsEvent.Planned planned -> change(jobs.get(planned.job()), job -> job.planned(planned));
            case JobsEvent.Stuck(String name) -> change(jobs.get(name), Job::stuck);
            case JobsEvent.Returned work -> returned(work);
            case JobsEvent.Tick _ -> tick();
        }
    }

    /** Returns whether the candidate has a term from which it has not resigned. */
    public boolean keepsLeading() {
        return handOver.keepsLeading();
    }

    /** Returns whether the candidate has to campaign for a job. */
    public boolean needsTerms() {
        return jobs.values().stream().anyMatch(job -> job.hasStarted() && !job.isClosing());
    }

    /** Returns whether a run is being claimed, executed or recorded, in this term or an earlier one. */
    public boolean hasRun() {
        return handOver.any(Activity::hasRun);
    }

    Optional<JobState> stateOf(String job) {
        return Optional.ofNullable(jobs.get(job)).map(Job::state);
    }

    private void wakeBy(@Nullable Moment when) {
        if (when != null && (wakeAt == null || when.nanosSince(wakeAt) < 0)) {
            wakeAt = when;
        }
    }

    /**
     * Applies a transition to a job, and asks for a tick if a hand-over or a close may be waiting for the change. A
     * change to {@code READING} asks for no tick: it lets neither a hand-over nor a close proceed, and without a tick
     * the job can finish storing its skipped slots.
     */
    private void change(@Nullable Job job, Consumer<Job> transition) {
        if (job == null) {
            return;
        }
        Activity before = job.activity();
        try {
            transition.accept(job);
        } catch (RuntimeException | Error defect) {
            // Rethrow later, so that the effects of this event for the other jobs are not lost.
            job.retire();
            step.add(new JobsEffect.Rethrow(defect));
        }
        job.summarize();
        boolean isAwaited = !handOver.isAtRest() || job.isClosing() || requestsHandOver;
        unsettled |= isAwaited && job.activity() != before && job.activity() != Activity.READING;
        step.add(new JobsEffect.Show(job.spec.name(), job.health()));
        wakeBy(job.wakeAt());
    }

    private void changeAll(Consumer<Job> transition) {
        jobs.values().forEach(job -> change(job, transition));
    }

    /**
     * Takes over the jobs in a new term, first the jobs that may be due soon. Each take-over is a write, and a run that
     * the previous leader has left unfinished must not wait behind hundreds of writes.
     */
    private void takeJobs(JobTerm begun) {
        Moment soon = step.after(DUE_SOON);
        boolean anyIsDue = jobs.values().stream().anyMatch(job -> job.hasStarted() && !job.followsUntil(soon));
        changeAll(job -> {
            if (anyIsDue && job.followsUntil(soon)) {
                job.defer(begun, HEAD_START);
            } else {
                job.termChanged(begun);
            }
        });
    }

    private List<Job> jobsThat(Predicate<Job> wanted) {
        return jobs.values().stream().filter(wanted).toList();
    }

    private @Nullable Job awaiting(String name, long attempt) {
        Job job = jobs.get(name);
        return job != null && job.records.awaits(attempt) ? job : null;
    }

    private void drain(Job job) {
        if (job.drainOverdue()) {
            // The run's write was abandoned. Hand over, because the other candidates see the run as in progress for as
            // long as this term lasts.
            handOver.outranked(true);
        }
    }

    private void settle() {
        unsettled = false;
        for (Job closed : jobsThat(job -> job.isClosing() && !job.activity().hasRun())) {
            jobs.remove(closed.spec.name());
            step.add(new JobsEffect.Stop(closed.spec.name()));
        }
        if (handOver.advance(termWorkRuns)) {
            changeAll(Job::termReleased);
            step.add(new JobsEffect.Release());
        }
        jobsThat(Job::mayResume).forEach(held -> change(held, Job::resume));
        if (requestsHandOver != handOver.any(Activity.REQUESTING_HAND_OVER::equals)) {
            requestsHandOver = !requestsHandOver;
            step.add(new JobsEffect.RequestHandOver(requestsHandOver));
        }
    }

    private void termBegan(JobTerm begun) {
        handOver.termBegan();
        sweep.termChanged(true);
        term = begun;
        takeJobs(begun);
        unsettled = true;
    }

    private void outranked(boolean outranked) {
        handOver.outranked(outranked);
        unsettled = true;
    }

    private void askedToFinish() {
        handOver.askedToFinish();
        unsettled = true;
    }

    private void termEnded() {
        handOver.termEnded();
        sweep.termChanged(false);
        term = null;
        changeAll(job -> job.termChanged(null));
        unsettled = true;
    }

    private void termWorkChanged(boolean running) {
        termWorkRuns = running;
        unsettled = true;
    }

    private void opened(JobSpec spec, boolean isReady) {
        String name = spec.name();
        Job opened = new Job(spec, step, due -> handOver.allows(name, due));
        jobs.put(name, opened);
        if (isReady) {
            change(opened, job -> job.start(term));
        }
    }

    private void closing(String name, boolean drains) {
        change(jobs.get(name), job -> job.close(drains ? drainTimeout : null));
        unsettled = true;
    }

    private void answered(JobsEvent.Answered event) {
        change(awaiting(event.job(), event.attempt()), job -> job.answered(job.records.answered(event.entry()), term));
    }

    private void leaderFound(JobsEvent.LeaderFound event) {
        change(
                awaiting(event.job(), event.attempt()),
                job -> job.answered(Optional.of(job.records.leaderFound(event.token())), term));
    }

    private void failed(JobsEvent.Failed event) {
        change(awaiting(event.job(), event.attempt()), job -> {
            job.records.failed(event.cause());
            job.answered(Optional.empty(), term);
        });
    }

    private void returned(JobsEvent.Returned event) {
        if (!event.isLate()) {
            handOver.workReturned(event.job());
        }
        change(jobs.get(event.job()), job -> job.returned(event, term));
    }

    private void tick() {
        for (Job job : jobs.values()) {
            if (step.isDue(job.wakeAt())) {
                change(job, due -> due.woke(term));
            }
            if (step.isDue(job.drainAt())) {
                change(job, this::drain);
            }
        }
        sweep.advance().forEach(outdated -> change(outdated, Job::changed));
        if (unsettled || step.isDue(handOver.wakeAt())) {
            settle();
        }
        wakeAt = null;
        for (Job job : jobs.values()) {
            wakeBy(job.wakeAt());
            wakeBy(job.drainAt());
        }
    }
}
