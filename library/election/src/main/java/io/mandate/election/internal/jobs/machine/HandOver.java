package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.time.Moment;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine by which a leader with scheduled jobs hands over gracefully. It decides which runs may still begin,
 * and when the term can be given up.
 *
 * <p>The leader is <em>outranked</em> if another candidate waits for it to become idle, such as one that requests a
 * hand-over or has a larger weight. Being outranked interrupts no run. (A candidate with the same weight and a higher
 * priority is different: its claim is urgent, and can interrupt runs.) Each job finishes one run that was due when the
 * hand-over began, and leaves any backlog to the successor. Until all jobs have finished that run, the other jobs
 * continue as usual. Then the candidate resigns.
 *
 * <p>Once the candidate resigns, no run begins. But a run that ignores its interruption keeps the term from being
 * released. That run must not stop all other jobs, so they may begin runs while it is stuck.
 *
 * <table>
 *   <caption>Transitions, and the runs that may begin in each state</caption>
 *   <tr><th>state</th><th>runs</th><th>event</th><th>next</th><th>effects</th></tr>
 *   <tr><td>Following</td><td>none</td><td>term began</td><td>Leading</td><td></td></tr>
 *   <tr><td>Leading</td><td>all</td><td>outranked</td><td>Outranked</td><td></td></tr>
 *   <tr><td>Outranked</td><td>all</td><td>tick: the term has its minimum length</td><td>Finishing</td><td></td></tr>
 *   <tr><td>Finishing</td><td>one of each job that was due; all while another job has yet to finish that run</td>
 *   <td>tick: no job reads or runs</td><td>Resigning</td><td>resign</td></tr>
 *   <tr><td>Outranked, Finishing</td><td></td><td>no longer outranked</td><td>Leading</td><td></td></tr>
 *   <tr><td>Leading, Outranked, Finishing</td><td></td><td>asked to finish</td><td>Resigning</td><td></td></tr>
 *   <tr><td>Resigning</td><td>none; all while a run of this term is stuck</td><td>tick: no work keeps the term</td>
 *   <td>Following</td><td>release</td></tr>
 *   <tr><td>Leading, Outranked, Finishing, Resigning</td><td></td><td>term ended</td><td>Draining</td><td></td></tr>
 *   <tr><td>Draining</td><td>none</td><td>tick: no work keeps the term</td><td>Following</td><td>release</td></tr>
 *   <tr><td>Draining</td><td></td><td>term began, after a defect on the loop</td><td>Leading</td><td></td></tr>
 * </table>
 */
final class HandOver {
    /** Minimum length of a term with jobs, so that followers with the same jobs can withdraw their requests. */
    private static final long TERM_NANOS_MIN = 3_000_000_000L;

    private sealed interface State {
        /** The candidate has no term, and no work of an earlier term delays the next one. */
        record Following() implements State {}

        record Leading(Moment began) implements State {}

        /** Another candidate waits, and the term is too young to be handed over. */
        record Outranked(Moment began, Moment until) implements State {}

        /**
         * Each job finishes one run that was due by {@code since}.
         *
         * @param served the jobs whose work has returned since then
         */
        record Finishing(Moment began, Instant since, Set<String> served) implements State {}

        /** The term ends as soon as its work has returned. */
        record Resigning() implements State {}

        /** The term is over, and its work has not returned. */
        record Draining() implements State {}
    }

    private static final Map<Class<? extends State>, Set<Class<? extends State>>> TRANSITIONS = Map.of(
            State.Following.class, Set.of(State.Leading.class),
            State.Leading.class, Set.of(State.Outranked.class, State.Resigning.class, State.Draining.class),
            State.Outranked.class,
                    Set.of(State.Leading.class, State.Finishing.class, State.Resigning.class, State.Draining.class),
            State.Finishing.class, Set.of(State.Leading.class, State.Resigning.class, State.Draining.class),
            State.Resigning.class, Set.of(State.Following.class, State.Draining.class),
            State.Draining.class, Set.of(State.Following.class, State.Leading.class));

    private final Collection<Job> jobs;
    private final Step step;
    private State state = new State.Following();

    /** @param jobs a view of the open jobs */
    HandOver(Collection<Job> jobs, Step step) {
        this.jobs = jobs;
        this.step = step;
    }

    /**
     * Returns whether a job may begin a run that became due at this time. During a hand-over, a job may begin further
     * runs only while another job delays the hand-over anyway.
     */
    boolean allows(String job, Instant due) {
        Stream<Job> others = jobs.stream().filter(other -> !other.spec.name().equals(job));
        return switch (state) {
            case State.Leading _, State.Outranked _ -> true;
            case State.Finishing(Moment _, Instant since, Set<String> served) ->
                (!due.isAfter(since) && !served.contains(job))
                        || others.anyMatch(other -> !served.contains(other.spec.name()) && other.owes(since));
            case State.Resigning _ -> others.anyMatch(other -> other.activity() == Activity.STUCK);
            case State.Following _, State.Draining _ -> false;
        };
    }

    /** Returns whether the candidate has a term from which it has not resigned. */
    boolean keepsLeading() {
        return state instanceof State.Leading || state instanceof State.Outranked || state instanceof State.Finishing;
    }

    /** Returns whether the candidate leads, and no hand-over has been asked for. */
    boolean isAtRest() {
        return state instanceof State.Leading;
    }

    void termBegan() {
        transition(new State.Leading(step.now()));
    }

    void outranked(boolean isOutranked) {
        switch (state) {
            case State.Leading(Moment began)
            when isOutranked ->
                transition(new State.Outranked(began, jobs.isEmpty() ? step.now() : began.plusNanos(TERM_NANOS_MIN)));
            case State.Outranked outranked when !isOutranked -> transition(new State.Leading(outranked.began));
            case State.Finishing finishing when !isOutranked -> transition(new State.Leading(finishing.began));
            default -> {}
        }
    }

    void workReturned(String job) {
        if (state instanceof State.Finishing finishing) {
            finishing.served.add(job);
        }
    }

    void askedToFinish() {
        if (keepsLeading()) {
            transition(new State.Resigning());
        }
    }

    void termEnded() {
        if (keepsLeading() || state instanceof State.Resigning) {
            transition(new State.Draining());
        }
    }

    @Nullable
    Moment wakeAt() {
        return state instanceof State.Outranked outranked ? outranked.until : null;
    }

    /** Makes every transition that the running work allows, and returns whether the term is to be released. */
    boolean advance(boolean termWorkRuns) {
        if (state instanceof State.Outranked outranked && step.isDue(outranked.until)) {
            transition(new State.Finishing(outranked.began, step.now().wallTime(), new HashSet<>()));
        }
        if (state instanceof State.Finishing && !any(job -> job == Activity.READING || job.runsInTerm())) {
            transition(new State.Resigning());
            step.add(new JobsEffect.Resign());
        }
        boolean ends = state instanceof State.Resigning || state instanceof State.Draining;
        if (!ends || termWorkRuns || any(Activity::keepsTerm)) {
            return false;
        }
        transition(new State.Following());
        return true;
    }

    boolean any(Predicate<Activity> wanted) {
        return jobs.stream().map(Job::activity).anyMatch(wanted);
    }

    private void transition(State next) {
        if (!TRANSITIONS.getOrDefault(state.getClass(), Set.of()).contains(next.getClass())) {
            throw new AssertionError("a hand-over cannot go from " + state + " to " + next);
        }
        state = next;
    }
}
