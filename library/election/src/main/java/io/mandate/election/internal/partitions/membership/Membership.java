package io.mandate.election.internal.partitions.membership;

import io.mandate.election.internal.partitions.plan.Members;
import io.mandate.election.internal.partitions.plan.PlanMember;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one member of a partitioned workload: it maintains the plan, which assigns partitions to
 * members, and campaigns for its own partitions. Pure: events go in and effects come out; it has no clock, thread or
 * store of its own. Confined to one thread at a time.
 *
 * <p>It does three things side by side, each by what it last read from the store:
 *
 * <ol>
 *   <li><b>Plan.</b> When the members differ from the plan's members, and have been the same for the rebalance delay,
 *       the plan is replaced, by compare-and-set on the version that was read <em>before</em> the members were. So each
 *       plan is made for members that were read after the previous plan was written. All members compute the same plan.
 *       The member that joined first writes it; the others wait longer, in the order of their joining, and write it
 *       only if that member fails to. If a member has lost its lease and is still in the plan, it waits before writing
 *       a plan, so that the other members have time to register again too.
 *   <li><b>Own.</b> The member campaigns for the partitions that the plan gives to it, in an election for each. It
 *       resigns from the others, after their work has finished. The next owner queues up meanwhile, and leads when the
 *       previous owner's key is deleted. So a partition never has two owners, however old a member's plan is.
 *   <li><b>Join and leave.</b> A member that is not registered owns nothing. A member that leaves announces it, and
 *       releases its partitions when the plan gives them to others, so that each moves only once.
 * </ol>
 *
 * <table>
 *   <caption>What a member does about one partition</caption>
 *   <tr><th>state here</th><th>by the plan</th><th>action</th></tr>
 *   <tr><td>none</td><td>this member's</td><td>campaign; after work that returned early, with a pause</td></tr>
 *   <tr><td>campaigning or owned</td><td>this member's</td><td>none</td></tr>
 *   <tr><td>campaigning or owned</td><td>another's, or unregistered, or leaving and overdue</td><td>resign</td></tr>
 *   <tr><td>resigning</td><td>anyone's</td><td>none until the partition is released</td></tr>
 * </table>
 */
public final class Membership {
    /** The most rebalance delays by which a new plan is postponed, even if members join and leave all the time. */
    private static final int REBALANCE_DELAYS_MAX = 5;

    /** The largest rank that lengthens a member's wait before it writes a plan. Higher ranks wait just as long. */
    private static final int RANK_MAX = 10;

    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(20), Duration.ofMillis(1_280));

    /** The timeout of a request grows to this multiple of the first timeout. */
    private static final int TIMEOUT_GROWTH_MAX = 8;

    private sealed interface State {
        /** @param registered whether the other members see this member */
        record Joined(boolean registered) implements State {}

        /**
         * The member is leaving, and waits until the plan gives its partitions to others.
         *
         * @param registered whether the other members see this member
         * @param overdueAt when it releases them without such a plan
         */
        record Leaving(boolean registered, Moment overdueAt) implements State {}

        record Left() implements State {}
    }

    private static final Map<Class<? extends State>, Set<Class<? extends State>>> TRANSITIONS = Map.of(
            State.Joined.class, Set.of(State.Joined.class, State.Leaving.class),
            State.Leaving.class, Set.of(State.Leaving.class, State.Left.class),
            State.Left.class, Set.of());

    /** A partition that this member campaigns for, or owns. */
    private enum Held {
        CAMPAIGNING,
        RESIGNING
    }

    /**
     * A plan that must be replaced.
     *
     * @param members for which the next plan is made
     * @param since when the plan was first seen to be outdated
     * @param membersSince when these members were first seen
     */
    private record Outdated(Members members, Moment since, Moment membersSince) {}

    private final MembershipOptions options;
    private final RandomGenerator random;
    private final Map<Integer, Held> held = new TreeMap<>();
    /** Partitions whose work returned early, each with the end of its pause. */
    private final Map<Integer, Moment> pausedUntil = new HashMap<>();

    private State state = new State.Joined(false);
    private @Nullable WorkloadView view;
    /** The partitions that the plan in view gives to this member. */
    private Set<Integer> planned = Set.of();
    /** The partitions for which the plan in view makes this member the standby. */
    private List<Integer> plannedStandby = List.of();

    private List<Integer> announcedStandby = List.of();
    private @Nullable Outdated outdated;
    /** Whether this member has ever lost its registration. */
    private boolean wasLost;
    /**
     * When the members that lost their leases together with this member should be back; null if this member has never
     * lost its lease.
     */
    private @Nullable Moment othersBackAt;

    private long attempts;
    /** The attempt number of the request in flight; 0 if there is none. */
    private long awaited;

    private boolean changedMeanwhile;
    private int failuresInARow;
    private int timeoutsInARow;
    /** When to read the workload next, or to send the request under way again. */
    private @Nullable Moment due;

    public Membership(MembershipOptions options, RandomGenerator random) {
        this.options = options;
        this.random = random;
    }

    /**
     * Returns the effects of an event at this moment. The last one is a {@link MembershipEffect.WakeAt}, unless the
     * member has left.
     */
    public List<MembershipEffect> on(MembershipEvent event, Moment now) {
        Step step = new Step(now);
        step.handle(event);
        step.reconcile();
        step.sendDueRequest();
        return step.effects;
    }

    private void become(State next) {
        if (!TRANSITIONS.getOrDefault(state.getClass(), Set.of()).contains(next.getClass())) {
            throw new AssertionError(
                    "a membership cannot go from " + state.getClass().getSimpleName() + " to "
                            + next.getClass().getSimpleName());
        }
        state = next;
    }

    private boolean isRegistered() {
        return switch (state) {
            case State.Joined(boolean registered) -> registered;
            case State.Leaving(boolean registered, Moment _) -> registered;
            case State.Left _ -> false;
        };
    }

    private void register(boolean registered) {
        switch (state) {
            case State.Joined _ -> become(new State.Joined(registered));
            case State.Leaving(boolean _, Moment overdueAt) -> become(new State.Leaving(registered, overdueAt));
            case State.Left _ -> {}
        }
    }

    /** Handles one event at one moment, and collects its effects. */
    private final class Step {
        private final Moment now;
        private final List<MembershipEffect> effects = new ArrayList<>();

        Step(Moment now) {
            this.now = now;
        }

        void handle(MembershipEvent event) {
            switch (event) {
                case MembershipEvent.Registered _ -> registered();
                case MembershipEvent.Unregistered _ -> unregistered();
                case MembershipEvent.WorkloadChanged _ -> workloadChanged();
                case MembershipEvent.WorkloadRead(long attempt, WorkloadView found) -> workloadRead(attempt, found);
                case MembershipEvent.PlanAnswered(long attempt) -> planAnswered(attempt);
                case MembershipEvent.RequestFailed(long attempt) -> requestFailed(attempt);
                case MembershipEvent.PartitionReleased(int partition, boolean early) -> released(partition, early);
                case MembershipEvent.LeaveRequested _ -> leaveRequested();
                case MembershipEvent.Tick _ -> {} // sendDueRequest runs after every event
            }
        }

        private void registered() {
            register(true);
            othersBackAt = wasLost ? now.plusNanos(options.answerNanosMax()) : null;
            if (state instanceof State.Leaving) {
                effects.add(new MembershipEffect.AnnounceLeaving());
            }
            readAt(now);
        }

        private void unregistered() {
            register(false);
            wasLost = true;
        }

        private void workloadChanged() {
            if (awaited == 0) {
                readAt(now);
            } else {
                changedMeanwhile = true;
            }
        }

        private void workloadRead(long attempt, WorkloadView found) {
            if (attempt != awaited) {
                return;
            }
            answered();
            update(found);
            readAt(now.plusNanos(spread(options.pollNanos())));
            if (found.isPlanCurrent()) {
                outdated = null;
            } else if (isRegistered()) {
                replacePlan(found);
            }
            if (changedMeanwhile && awaited == 0) {
                changedMeanwhile = false;
                readAt(now);
            }
        }

        private void replacePlan(WorkloadView found) {
            Outdated plan = outdated;
            if (plan == null) {
                plan = new Outdated(found.members(), now, now);
            } else if (!plan.members().equals(found.members())) {
                plan = new Outdated(found.members(), plan.since(), now);
            }
            outdated = plan;
            Moment when = replaceAt(plan, found.joinOrder().indexOf(options.member()));
            if (when.nanosSince(now) > 0) {
                readAt(when);
                return;
            }
            attempts++;
            awaited = attempts;
            due = now.plusNanos(options.answerNanosMax());
            effects.add(new MembershipEffect.WritePlan(attempts, found.planVersion(), found.nextPlan()));
        }

        private void planAnswered(long attempt) {
            if (attempt == awaited) {
                answered();
                changedMeanwhile = false;
                readAt(now);
            }
        }

        private void requestFailed(long attempt) {
            if (attempt == awaited) {
                awaited = 0;
                changedMeanwhile = false;
                readAt(now.plusNanos(
                        RETRIES.pauseAroundBound(failuresInARow++, random).toNanos()));
            }
        }

        private void released(int partition, boolean early) {
            held.remove(partition);
            if (early) {
                pausedUntil.put(partition, now.plusNanos(options.earlyReturnPauseNanos()));
            }
        }

        private void leaveRequested() {
            if (state instanceof State.Joined joined) {
                become(new State.Leaving(joined.registered, now.plusNanos(options.handOverNanosMax())));
                if (joined.registered) {
                    effects.add(new MembershipEffect.AnnounceLeaving());
                }
            }
        }

        /** Campaigns for the partitions that the plan gives to this member, and resigns the others. */
        void reconcile() {
            Set<Integer> desired = desired();
            pausedUntil.keySet().retainAll(desired);
            pausedUntil.values().removeIf(until -> until.nanosSince(now) <= 0);
            List<Integer> campaigned = new ArrayList<>();
            for (int partition : desired) {
                if (!held.containsKey(partition) && !pausedUntil.containsKey(partition)) {
                    held.put(partition, Held.CAMPAIGNING);
                    campaigned.add(partition);
                }
            }
            List<Integer> resigned = held.entrySet().stream()
                    .filter(here -> here.getValue() == Held.CAMPAIGNING && !desired.contains(here.getKey()))
                    .map(Map.Entry::getKey)
                    .toList();
            resigned.forEach(partition -> held.put(partition, Held.RESIGNING));
            if (!resigned.isEmpty()) {
                effects.add(new MembershipEffect.Resign(resigned));
            }
            if (!campaigned.isEmpty()) {
                effects.add(new MembershipEffect.Campaign(campaigned));
            }
            standBy();
            if (state instanceof State.Leaving && desired.isEmpty() && held.isEmpty()) {
                become(new State.Left());
                effects.add(new MembershipEffect.Deregister());
            }
        }

        private Set<Integer> desired() {
            WorkloadView found = view;
            boolean releases = state instanceof State.Leaving leaving && found != null && releasesAll(leaving, found);
            return found == null || !isRegistered() || releases ? Set.of() : planned;
        }

        /** Whether a leaving member releases its partitions without waiting for another plan. */
        private boolean releasesAll(State.Leaving leaving, WorkloadView found) {
            boolean overdue = leaving.overdueAt.nanosSince(now) <= 0;
            return overdue
                    || planned.isEmpty()
                    || found.members().members().stream().noneMatch(Membership.this::takesOver);
        }

        private void standBy() {
            List<Integer> next = state instanceof State.Joined joined && joined.registered ? plannedStandby : List.of();
            if (!next.equals(announcedStandby)) {
                announcedStandby = next;
                effects.add(new MembershipEffect.StandBy(next));
            }
        }

        /** Sends the request that is due, and plans the next event. */
        void sendDueRequest() {
            if (state instanceof State.Left) {
                return;
            }
            Moment next = due;
            if (next != null && next.nanosSince(now) <= 0) {
                // A request that is not answered in time is sent again. The answer to the old request is ignored, so
                // the timeout must grow until a slow store can meet it.
                long timeoutNanos = options.answerNanosMax();
                if (awaited != 0) {
                    timeoutsInARow++;
                    timeoutNanos = Backoff.ofNanos(timeoutNanos, TIMEOUT_GROWTH_MAX * timeoutNanos)
                            .pauseAroundBound(timeoutsInARow, random)
                            .toNanos();
                }
                attempts++;
                awaited = attempts;
                next = now.plusNanos(timeoutNanos);
                due = next;
                effects.add(new MembershipEffect.ReadWorkload(attempts));
            }
            for (Moment until : pausedUntil.values()) {
                next = earlier(next, until);
            }
            if (state instanceof State.Leaving leaving && leaving.overdueAt.nanosSince(now) > 0) {
                next = earlier(next, leaving.overdueAt);
            }
            if (next != null) {
                effects.add(new MembershipEffect.WakeAt(next));
            }
        }
    }

    private void update(WorkloadView found) {
        if (view == null || !view.plan().equals(found.plan())) {
            planned = new TreeSet<>(found.plan().of(options.member()));
            plannedStandby = found.plan().standbyOf(options.member());
        }
        view = found;
    }

    /**
     * When this member writes the next plan.
     *
     * @param rank its position in the order of joining; negative if it was not found
     */
    private Moment replaceAt(Outdated plan, int rank) {
        long delayNanos = options.rebalanceDelayNanos();
        Moment unchanged = plan.membersSince().plusNanos(delayNanos);
        Moment latest = plan.since().plusNanos(REBALANCE_DELAYS_MAX * delayNanos);
        Moment first = unchanged.nanosSince(latest) < 0 ? unchanged : latest;
        if (othersBackAt != null && !planned.isEmpty() && othersBackAt.nanosSince(first) > 0) {
            // Wait for the others after an outage. Otherwise the first member to be back would take all partitions,
            // only to hand them over again.
            first = othersBackAt;
        }
        int position = rank < 0 ? RANK_MAX : Math.min(rank, RANK_MAX);
        return first.plusNanos(position * (delayNanos / 2));
    }

    private void answered() {
        awaited = 0;
        failuresInARow = 0;
        timeoutsInARow = 0;
    }

    private boolean takesOver(PlanMember other) {
        return !other.name().equals(options.member()) && !other.draining();
    }

    private void readAt(Moment when) {
        if (awaited == 0) {
            due = when;
        }
    }

    private static Moment earlier(@Nullable Moment one, Moment other) {
        return one == null || other.nanosSince(one) < 0 ? other : one;
    }

    /** Varies a time by up to a quarter, so that many processes do not send their requests at the same moment. */
    private long spread(long nanos) {
        return (long) (nanos * random.nextDouble(0.75, 1.25));
    }
}
