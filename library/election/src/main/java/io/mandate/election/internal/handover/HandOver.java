package io.mandate.election.internal.handover;

import io.mandate.election.internal.handover.JobActivity.Kind;
import io.mandate.election.internal.time.Moment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which runs of a candidate's jobs may begin, and when the candidate gives up its term. Pure: events in,
 * effects out, no clock, thread or store of its own. Confined to one thread at a time.
 *
 * <p>A hand-over to a candidate that asks for a turn, or has a larger weight, interrupts nothing. The jobs finish what
 * was due when the hand-over began. For as long as that takes, the other jobs go on; then the candidate resigns.
 *
 * <p>Once the candidate resigns, no run begins. But a run that ignores its interruption keeps the term, and must not
 * stop all other jobs with it: they go on while it is stuck.
 *
 * <table>
 *   <caption>Transitions, and the runs that may begin in each state</caption>
 *   <tr><th>state</th><th>runs</th><th>event</th><th>next</th><th>effects</th></tr>
 *   <tr><td>Following</td><td>none</td><td>term began</td><td>Leading</td><td></td></tr>
 *   <tr><td>Leading</td><td>all</td><td>outranked</td><td>Outranked</td><td></td></tr>
 *   <tr><td>Outranked</td><td>all</td><td>tick: the term has its minimum length</td><td>Finishing</td><td></td></tr>
 *   <tr><td>Finishing</td><td>those that were due; all while another job owes one of those</td>
 *   <td>tick: no job reads or runs</td><td>Resigning</td><td>resign</td></tr>
 *   <tr><td>Outranked, Finishing</td><td></td><td>no longer outranked</td><td>Leading</td><td></td></tr>
 *   <tr><td>Leading, Outranked, Finishing</td><td></td><td>asked to finish</td><td>Resigning</td><td></td></tr>
 *   <tr><td>Resigning</td><td>none; all while a run of this term is stuck</td><td>tick: no work keeps the term</td>
 *   <td>Following</td><td>release</td></tr>
 *   <tr><td>Leading, Outranked, Finishing, Resigning</td><td></td><td>term ended</td><td>Draining</td><td></td></tr>
 *   <tr><td>Draining</td><td>none</td><td>tick: no work keeps the term</td><td>Following</td><td>release</td></tr>
 *   <tr><td>Draining</td><td></td><td>term began, after a defect on the loop</td><td>Leading</td><td></td></tr>
 * </table>
 *
 * In every state, a tick also stops each closing job that has no run, resumes each held job whose run may begin, and
 * asks for a turn for as long as a job wants one. Other events change no state.
 *
 * <p>Only a tick has effects on jobs. A job reports in the middle of its own step, where it must not be stopped or
 * resumed. So the other events only record what has happened, and ask for a tick.
 */
public final class HandOver {
    /** Minimum length of a term with jobs, so that followers with the same jobs can withdraw their requests. */
    private static final long TERM_NANOS_MIN = 3_000_000_000L;

    private sealed interface State {
        /** No work belongs to a term. */
        record Following() implements State {}

        record Leading(Moment began) implements State {}

        /** Another candidate waits, and the term is too young to be handed over. */
        record Outranked(Moment began, Moment until) implements State {}

        /** The jobs finish the runs that were due by {@code since}. */
        record Finishing(Moment began, Instant since) implements State {}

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

    /** The open jobs by name, in the order of their opening. */
    private final Map<String, JobActivity> jobs = new LinkedHashMap<>();

    private final Set<String> closing = new HashSet<>();
    private State state = new State.Following();
    private boolean termWorkRuns;
    private boolean asksForTurn;
    /** Whether a tick was requested for now, and has not come yet. */
    private boolean tickIsDue;

    /** Returns the effects of an event at this moment. */
    public List<HandOverEffect> on(HandOverEvent event, Moment now) {
        Step step = new Step(now);
        event.accept(step);
        return step.effects;
    }

    /** Returns whether a job may begin a run that became due at this time. */
    public boolean allows(String job, Instant due) {
        if (closing.contains(job)) {
            return false;
        } else if (state instanceof State.Finishing finishing) {
            // A job that asks has often just read or written its record, and must not count as a reason for itself.
            return !due.isAfter(finishing.since)
                    || jobs.entrySet().stream()
                            .anyMatch(other -> !other.getKey().equals(job)
                                    && other.getValue().owes(finishing.since));
        } else if (state instanceof State.Resigning) {
            return any(activity -> activity.kind() == Kind.STUCK);
        }
        return keepsLeading();
    }

    /** Returns whether the candidate has a term from which it has not resigned. */
    public boolean keepsLeading() {
        return state instanceof State.Leading || state instanceof State.Outranked || state instanceof State.Finishing;
    }

    private boolean any(Predicate<JobActivity> wanted) {
        return jobs.values().stream().anyMatch(wanted);
    }

    private void transition(State next) {
        if (!TRANSITIONS.getOrDefault(state.getClass(), Set.of()).contains(next.getClass())) {
            throw new AssertionError("a hand-over cannot go from " + state + " to " + next);
        }
        state = next;
    }

    /** Handles one event. */
    private final class Step implements HandOverEvent.Handler {
        private final List<HandOverEffect> effects = new ArrayList<>();
        private final Moment now;

        Step(Moment now) {
            this.now = now;
        }

        @Override
        public void termBegan(HandOverEvent.TermBegan event) {
            transition(new State.Leading(now));
            requestTick();
        }

        @Override
        public void outranked(HandOverEvent.Outranked event) {
            if (event.outranked() && state instanceof State.Leading leading) {
                Moment until = jobs.isEmpty() ? now : leading.began.plusNanos(TERM_NANOS_MIN);
                transition(new State.Outranked(leading.began, until));
            } else if (!event.outranked() && state instanceof State.Outranked outranked) {
                transition(new State.Leading(outranked.began));
            } else if (!event.outranked() && state instanceof State.Finishing finishing) {
                transition(new State.Leading(finishing.began));
            }
            requestTick();
        }

        @Override
        public void askedToFinish(HandOverEvent.AskedToFinish event) {
            if (keepsLeading()) {
                transition(new State.Resigning());
            }
            requestTick();
        }

        @Override
        public void termEnded(HandOverEvent.TermEnded event) {
            if (keepsLeading() || state instanceof State.Resigning) {
                transition(new State.Draining());
            }
            requestTick();
        }

        @Override
        public void jobChanged(HandOverEvent.JobChanged event) {
            jobs.put(event.job(), event.activity());
            // A job that takes up work ends no wait, and may finish storing which slots it has skipped.
            Kind kind = event.activity().kind();
            if (kind != Kind.READING && kind != Kind.RUNNING) {
                requestTick();
            }
        }

        @Override
        public void jobClosing(HandOverEvent.JobClosing event) {
            closing.add(event.job());
            requestTick();
        }

        @Override
        public void termWorkChanged(HandOverEvent.TermWorkChanged event) {
            termWorkRuns = event.running();
            requestTick();
        }

        private void requestTick() {
            if (!tickIsDue) {
                tickIsDue = true;
                effects.add(new HandOverEffect.WakeAt(now));
            }
        }

        @Override
        public void tick(HandOverEvent.Tick event) {
            tickIsDue = false;
            stopClosingJobs();
            advance();
            jobs.forEach((job, activity) -> {
                if (activity.kind() == Kind.HELD && allows(job, activity.due())) {
                    effects.add(new HandOverEffect.Resume(job));
                }
            });
            if (asksForTurn != any(activity -> activity.kind() == Kind.ASKING_FOR_TURN)) {
                asksForTurn = !asksForTurn;
                effects.add(new HandOverEffect.AskForTurn(asksForTurn));
            }
            if (state instanceof State.Outranked outranked) {
                effects.add(new HandOverEffect.WakeAt(outranked.until));
            }
        }

        private void stopClosingJobs() {
            List<String> stopped = jobs.entrySet().stream()
                    .filter(job ->
                            closing.contains(job.getKey()) && !job.getValue().hasRun())
                    .map(Map.Entry::getKey)
                    .toList();
            for (String job : stopped) {
                jobs.remove(job);
                closing.remove(job);
                effects.add(new HandOverEffect.Stop(job));
            }
        }

        /** Takes as many steps towards the release of the term as the jobs permit. */
        private void advance() {
            if (state instanceof State.Outranked outranked && now.nanosSince(outranked.until) >= 0) {
                transition(new State.Finishing(outranked.began, now.wallTime()));
            }
            if (state instanceof State.Finishing && !any(job -> job.kind() == Kind.READING || job.runsInTerm())) {
                transition(new State.Resigning());
                effects.add(new HandOverEffect.Resign());
            }
            boolean ends = state instanceof State.Resigning || state instanceof State.Draining;
            if (ends && !termWorkRuns && !any(JobActivity::keepsTerm)) {
                transition(new State.Following());
                effects.add(new HandOverEffect.Release());
            }
        }
    }
}
