package io.mandate.election.internal.partitions.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.partitions.plan.Members;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.partitions.plan.PlanMember;
import io.mandate.election.internal.partitions.plan.Planner;
import io.mandate.election.internal.time.Moment;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MembershipTest {
    private static final long MILLI = 1_000_000;
    private static final Moment START = new Moment(5_000_000_000L, 1_700_000_000_000_000_000L);
    private static final int PARTITIONS = 4;
    private static final List<Integer> ALL =
            IntStream.range(0, PARTITIONS).boxed().toList();

    private final Membership membership = new Membership(
            new MembershipOptions("b", 500 * MILLI, 10_000 * MILLI, 1_000 * MILLI, 1_000 * MILLI, 3_000 * MILLI),
            new SplittableRandom(1));

    private static Moment after(long millis) {
        return START.plusNanos(millis * MILLI);
    }

    private static Members members(String... names) {
        List<PlanMember> members = Arrays.stream(names)
                .map(name -> name.startsWith("-")
                        ? new PlanMember(name.substring(1), 1, Integer.MAX_VALUE, "", true)
                        : new PlanMember(name, 1, Integer.MAX_VALUE, "", false))
                .toList();
        return new Members(members, new TreeMap<>());
    }

    private static Plan planFor(String... names) {
        return Planner.next(Plan.empty(PARTITIONS), members(names));
    }

    /** Names of draining members begin with a dash; the members joined in this order. */
    private static WorkloadView view(long planVersion, Plan plan, String... names) {
        List<String> joinOrder =
                Arrays.stream(names).map(name -> name.replace("-", "")).toList();
        return new WorkloadView(planVersion, plan, members(names), joinOrder, false);
    }

    private static MembershipEvent workloadRead(long attempt, WorkloadView view) {
        return new MembershipEvent.WorkloadRead(attempt, view);
    }

    /** The effects, without the next wake-up. */
    private List<MembershipEffect> on(MembershipEvent event, long millis) {
        return effects(event, millis).stream()
                .filter(effect ->
                        !(effect instanceof MembershipEffect.WakeAt) && !(effect instanceof MembershipEffect.StandBy))
                .toList();
    }

    private List<MembershipEffect> effects(MembershipEvent event, long millis) {
        return membership.on(event, after(millis));
    }

    /** The member owns all partitions, by plan 7. */
    private void ownEverything() {
        assertThat(on(new MembershipEvent.Registered(), 0)).containsExactly(new MembershipEffect.ReadWorkload(1));
        assertThat(on(workloadRead(1, view(7, planFor("b"), "b")), 10))
                .containsExactly(new MembershipEffect.Campaign(ALL));
    }

    @Test
    void aRegisteredMemberCampaignsForItsPlannedPartitions() {
        ownEverything();
        assertThat(on(new MembershipEvent.Tick(), 20)).isEmpty();
    }

    @Test
    void anUnregisteredMemberOwnsNothingWhateverThePlan() {
        on(new MembershipEvent.WorkloadChanged(), 0);
        assertThat(on(workloadRead(1, view(7, planFor("b"), "b")), 10)).isEmpty();
    }

    @Test
    void aMemberThatLosesItsRegistrationResignsAllPartitions() {
        ownEverything();
        assertThat(on(new MembershipEvent.Unregistered(), 20)).containsExactly(new MembershipEffect.Resign(ALL));
        on(new MembershipEvent.PartitionReleased(0, false), 30);
        assertThat(on(new MembershipEvent.Registered(), 40))
                .contains(new MembershipEffect.Campaign(List.of(0)), new MembershipEffect.ReadWorkload(2));
    }

    @Test
    void theFirstMemberToBeBackAfterAnOutageWaitsForTheOthersBeforeItTakesTheirPartitions() {
        Plan both = planFor("a", "b");
        on(new MembershipEvent.Registered(), 0);
        on(workloadRead(1, view(7, both, "a", "b")), 0);
        on(new MembershipEvent.Unregistered(), 1_000);
        on(new MembershipEvent.Registered(), 5_000);
        on(workloadRead(2, view(7, both, "b")), 5_000);
        assertThat(on(new MembershipEvent.Tick(), 5_999)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 6_000)).containsExactly(new MembershipEffect.ReadWorkload(3));
        assertThat(on(workloadRead(3, view(7, both, "b")), 6_000))
                .containsExactly(new MembershipEffect.WritePlan(4, 7, Planner.next(both, members("b"))));
    }

    @Test
    void aPlanIsMadeWhenTheMembersHaveBeenTheSameForTheRebalanceDelay() {
        on(new MembershipEvent.Registered(), 0);
        Plan none = Plan.empty(PARTITIONS);
        assertThat(on(workloadRead(1, view(0, none, "b")), 0)).isEmpty();
        assertThat(on(new MembershipEvent.WorkloadChanged(), 300))
                .containsExactly(new MembershipEffect.ReadWorkload(2));
        assertThat(on(workloadRead(2, view(0, none, "b", "c")), 300)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 799)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 800)).containsExactly(new MembershipEffect.ReadWorkload(3));
        assertThat(on(workloadRead(3, view(0, none, "b", "c")), 810))
                .containsExactly(new MembershipEffect.WritePlan(4, 0, planFor("b", "c")));
    }

    @Test
    void constantlyChangingMembersDelayThePlanOnlyUpToABound() {
        on(new MembershipEvent.Registered(), 0);
        Plan none = Plan.empty(PARTITIONS);
        on(workloadRead(1, view(0, none, "b")), 0);
        long attempt = 1;
        for (long millis = 400; millis < 2_500; millis += 400) {
            attempt++;
            assertThat(on(new MembershipEvent.WorkloadChanged(), millis))
                    .containsExactly(new MembershipEffect.ReadWorkload(attempt));
            assertThat(on(workloadRead(attempt, view(0, none, "b", "c" + millis)), millis))
                    .isEmpty();
        }
        attempt++;
        on(new MembershipEvent.WorkloadChanged(), 2_500);
        assertThat(on(workloadRead(attempt, view(0, none, "b", "d")), 2_500))
                .containsExactly(new MembershipEffect.WritePlan(attempt + 1, 0, planFor("b", "d")));
    }

    @Test
    void theSeniorMemberPlansFirstAndTheOthersWaitLonger() {
        on(new MembershipEvent.Registered(), 0);
        Plan none = Plan.empty(PARTITIONS);
        on(workloadRead(1, view(0, none, "a", "b")), 0);
        assertThat(on(new MembershipEvent.Tick(), 749)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 750)).containsExactly(new MembershipEffect.ReadWorkload(2));
        assertThat(on(workloadRead(2, view(0, none, "a", "b")), 760))
                .containsExactly(new MembershipEffect.WritePlan(3, 0, planFor("a", "b")));
    }

    @Test
    void aMemberReadsThePlanAgainBeforeItWritesOne() {
        on(new MembershipEvent.Registered(), 0);
        on(workloadRead(1, view(0, Plan.empty(PARTITIONS), "a", "b")), 0);
        assertThat(on(new MembershipEvent.Tick(), 750)).containsExactly(new MembershipEffect.ReadWorkload(2));
        Plan written = planFor("a", "b");
        assertThat(on(workloadRead(2, view(9, written, "a", "b")), 760))
                .containsExactly(new MembershipEffect.Campaign(written.of("b")));
    }

    @Test
    void afterWritingAPlanTheWorkloadIsReadAgain() {
        on(new MembershipEvent.Registered(), 0);
        on(workloadRead(1, view(0, Plan.empty(PARTITIONS), "b")), 0);
        on(new MembershipEvent.Tick(), 500);
        assertThat(on(workloadRead(2, view(0, Plan.empty(PARTITIONS), "b")), 510))
                .containsExactly(new MembershipEffect.WritePlan(3, 0, planFor("b")));
        assertThat(on(new MembershipEvent.PlanAnswered(3), 520)).containsExactly(new MembershipEffect.ReadWorkload(4));
    }

    @Test
    void partitionsPlannedForOthersAreResignedAndNotTakenAgainBeforeTheirRelease() {
        ownEverything();
        on(new MembershipEvent.WorkloadChanged(), 100);
        Plan shared = Planner.next(planFor("b"), members("a", "b"));
        List<Integer> moved = shared.of("a");
        assertThat(on(workloadRead(2, view(8, shared, "b", "a")), 110))
                .containsExactly(new MembershipEffect.Resign(moved));
        on(new MembershipEvent.WorkloadChanged(), 200);
        assertThat(on(workloadRead(3, view(9, planFor("b"), "b")), 210)).isEmpty();
        int first = moved.get(0);
        assertThat(on(new MembershipEvent.PartitionReleased(first, false), 300))
                .containsExactly(new MembershipEffect.Campaign(List.of(first)));
    }

    @Test
    void aStoreThatIsSlowerThanTheTimeoutIsReadInTheEnd() {
        on(new MembershipEvent.Registered(), 0);
        assertThat(on(new MembershipEvent.Tick(), 1_000)).containsExactly(new MembershipEffect.ReadWorkload(2));
        assertThat(on(new MembershipEvent.Tick(), 2_400)).isEmpty();
        assertThat(on(workloadRead(2, view(7, planFor("b"), "b")), 2_400))
                .containsExactly(new MembershipEffect.Campaign(ALL));
    }

    @Test
    void aPartitionWhoseWorkReturnedEarlyIsTakenAgainAfterAPause() {
        ownEverything();
        assertThat(on(new MembershipEvent.PartitionReleased(2, true), 1_000)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 1_999)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 2_000)).containsExactly(new MembershipEffect.Campaign(List.of(2)));
    }

    @Test
    void aLeavingMemberAnnouncesItAndReleasesWhatThePlanGivesToOthers() {
        ownEverything();
        on(new MembershipEvent.WorkloadChanged(), 50);
        Plan shared = Planner.next(planFor("b"), members("a", "b"));
        on(workloadRead(2, view(8, shared, "b", "a")), 60);
        shared.of("a").forEach(partition -> on(new MembershipEvent.PartitionReleased(partition, false), 70));
        assertThat(on(new MembershipEvent.LeaveRequested(), 100))
                .containsExactly(new MembershipEffect.AnnounceLeaving());
        on(new MembershipEvent.WorkloadChanged(), 200);
        assertThat(on(workloadRead(3, view(8, shared, "-b", "a")), 210)).isEmpty();
        on(new MembershipEvent.WorkloadChanged(), 800);
        Plan without = Planner.next(shared, members("a", "-b"));
        assertThat(on(workloadRead(4, view(9, without, "-b", "a")), 810))
                .containsExactly(new MembershipEffect.Resign(shared.of("b")));
        List<Integer> last = shared.of("b");
        last.subList(1, last.size())
                .forEach(partition -> on(new MembershipEvent.PartitionReleased(partition, false), 820));
        assertThat(on(new MembershipEvent.PartitionReleased(last.get(0), false), 900))
                .containsExactly(new MembershipEffect.Deregister());
    }

    @Test
    void aLeavingMemberDoesNotWaitIfNoOtherMemberTakesPartitions() {
        ownEverything();
        assertThat(on(new MembershipEvent.LeaveRequested(), 100))
                .containsExactly(new MembershipEffect.AnnounceLeaving(), new MembershipEffect.Resign(ALL));
    }

    @Test
    void anOverdueLeavingMemberReleasesItsPartitionsWithoutAPlan() {
        ownEverything();
        on(new MembershipEvent.WorkloadChanged(), 50);
        on(workloadRead(2, view(7, planFor("b"), "b", "a")), 60);
        assertThat(on(new MembershipEvent.LeaveRequested(), 100))
                .containsExactly(new MembershipEffect.AnnounceLeaving());
        assertThat(on(new MembershipEvent.Tick(), 3_100)).contains(new MembershipEffect.Resign(ALL));
    }

    @Test
    void aMemberThatHasLeftIgnoresLaterPlans() {
        on(new MembershipEvent.Registered(), 0);
        on(workloadRead(1, view(0, Plan.empty(PARTITIONS), "b", "c")), 10);
        assertThat(on(new MembershipEvent.Tick(), 600)).containsExactly(new MembershipEffect.ReadWorkload(2));
        assertThat(on(new MembershipEvent.LeaveRequested(), 601))
                .containsExactly(new MembershipEffect.AnnounceLeaving(), new MembershipEffect.Deregister());
        assertThat(on(workloadRead(2, view(7, planFor("b", "c"), "b", "c")), 610))
                .isEmpty();
    }

    @Test
    void anUnansweredRequestIsRepeatedAndItsLateAnswerIsIgnored() {
        on(new MembershipEvent.Registered(), 0);
        assertThat(on(new MembershipEvent.Tick(), 999)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 1_000)).containsExactly(new MembershipEffect.ReadWorkload(2));
        assertThat(on(workloadRead(1, view(7, planFor("b"), "b")), 1_010)).isEmpty();
        assertThat(on(workloadRead(2, view(7, planFor("b"), "b")), 1_020))
                .containsExactly(new MembershipEffect.Campaign(ALL));
    }

    @Test
    void failedReadsAreRepeatedWithIncreasingDelays() {
        on(new MembershipEvent.Registered(), 0);
        assertThat(on(new MembershipEvent.RequestFailed(1), 10)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 40)).containsExactly(new MembershipEffect.ReadWorkload(2));
        assertThat(on(new MembershipEvent.RequestFailed(2), 50)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 70)).isEmpty();
        assertThat(on(new MembershipEvent.Tick(), 101)).containsExactly(new MembershipEffect.ReadWorkload(3));
    }

    @Test
    void aChangeDuringARequestIsReadByTheNextOne() {
        on(new MembershipEvent.Registered(), 0);
        assertThat(on(new MembershipEvent.WorkloadChanged(), 5)).isEmpty();
        assertThat(on(workloadRead(1, view(7, planFor("b"), "b")), 10)).contains(new MembershipEffect.ReadWorkload(2));
    }

    @Test
    void aStalledWatchOnlyDelays() {
        ownEverything();
        assertThat(on(new MembershipEvent.Tick(), 12_520)).containsExactly(new MembershipEffect.ReadWorkload(2));
    }
}
