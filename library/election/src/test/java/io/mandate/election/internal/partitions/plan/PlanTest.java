package io.mandate.election.internal.partitions.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static Map<String, Long> counts(Plan plan, List<Integer> partitions) {
        return partitions.stream()
                .flatMap(partition -> plan.owner(partition).stream())
                .collect(Collectors.groupingBy(owner -> owner, Collectors.counting()));
    }

    private static List<PlanMember> inZones(int members, int zones) {
        return IntStream.range(0, members)
                .mapToObj(i -> TestMembers.in("zone-" + i % zones, "m" + i))
                .toList();
    }

    @Test
    void theSharesOfEqualMembersDifferByAtMostOne() {
        Plan plan = Planner.next(Plan.empty(10), TestMembers.named("a", "b", "c"));
        assertThat(counts(plan, IntStream.range(0, 10).boxed().toList()).values())
                .containsExactlyInAnyOrder(3L, 3L, 4L);
    }

    @Test
    void membersShareByWeightWithinTheirCapacities() {
        Plan plan = Planner.next(
                Plan.empty(100),
                TestMembers.of(
                        TestMembers.weighing("a", 1),
                        TestMembers.weighing("b", 3),
                        new PlanMember("c", 6, 20, "", false)));
        assertThat(plan.of("a")).hasSize(20);
        assertThat(plan.of("b")).hasSize(60);
        assertThat(plan.of("c")).hasSize(20);
    }

    @Test
    void theOrderOfTheMembersDoesNotMatter() {
        List<PlanMember> members = new ArrayList<>(inZones(9, 3));
        Plan plan = Planner.next(Plan.empty(100), TestMembers.of(members));
        Collections.reverse(members);
        assertThat(Planner.next(Plan.empty(100), TestMembers.of(members)))
                .isEqualTo(plan)
                .hasSameHashCodeAs(plan);
    }

    @Test
    void partitionsBeyondTheCapacitiesHaveNoOwnerAndTheOthersStay() {
        Plan plan = Planner.next(Plan.empty(10), TestMembers.of(TestMembers.capped("a", 4)));
        assertThat(plan.of("a")).hasSize(4);
        Plan next = Planner.next(plan, TestMembers.of(TestMembers.capped("a", 4), TestMembers.capped("b", 3)));
        assertThat(next.of("a")).isEqualTo(plan.of("a"));
        assertThat(next.of("b")).hasSize(3);
        assertThat(IntStream.range(0, 10).filter(i -> next.owner(i).isEmpty())).hasSize(3);
    }

    @Test
    void withoutCapacityForAllPartitionsWithAnOwnerComeFirst() {
        PlanMember b = TestMembers.capped("b", 30);
        Plan plan = Planner.next(
                Planner.next(Plan.empty(100), TestMembers.of(TestMembers.capped("a", 70), b)), TestMembers.of(b));
        Plan next = Planner.next(plan, TestMembers.of(TestMembers.capped("c", 30)));
        assertThat(plan.of("b")).hasSize(30);
        assertThat(next.of("c")).isEqualTo(plan.of("b"));
    }

    @Test
    void aPinnedPartitionIsOwnedByItsMemberWheneverThatIsPresent() {
        Members both = new Members(
                TestMembers.named("a", "b").members(), new TreeMap<>(Map.of(0, "b", 1, "b", 2, "b", 99, "a", -1, "a")));
        Plan plan = Planner.next(Plan.empty(6), both);
        assertThat(plan.of("b")).containsExactly(0, 1, 2);
        Plan without = Planner.next(plan, TestMembers.without(both, "b"));
        assertThat(without.of("a")).hasSize(6);
        assertThat(Planner.next(without, both).of("b")).containsExactly(0, 1, 2);
    }

    @Test
    void pinsBeyondAShareWinAndTheOthersShareTheRest() {
        TreeMap<Integer, String> pins = new TreeMap<>();
        IntStream.range(0, 8).forEach(i -> pins.put(i, "a"));
        Plan plan = Planner.next(
                Plan.empty(12), new Members(TestMembers.named("a", "b", "c").members(), pins));
        assertThat(plan.of("a")).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
        assertThat(plan.of("b")).hasSize(2);
        assertThat(plan.of("c")).hasSize(2);
    }

    @Test
    void withMorePinsThanCapacityTheLowerPartitionsWin() {
        TreeMap<Integer, String> pins = new TreeMap<>(Map.of(3, "a", 5, "a", 7, "a"));
        Plan plan = Planner.next(
                Plan.empty(12), new Members(List.of(TestMembers.capped("a", 2), TestMembers.member("b")), pins));
        assertThat(plan.of("a")).containsExactly(3, 5);
    }

    @Test
    void aReturningMemberGetsItsPartitionsBack() {
        Plan plan = Planner.next(Plan.empty(100), TestMembers.named("a", "b", "c", "d"));
        Plan without = Planner.next(plan, TestMembers.named("a", "b", "d"));
        assertThat(without.of("c")).isEmpty();
        assertThat(Planner.next(without, TestMembers.named("a", "b", "c", "d"))).isEqualTo(plan);
    }

    @Test
    void aDrainedMemberGivesAllPartitionsAwayAndGetsThemBack() {
        Members all = TestMembers.named("a", "b", "c", "d");
        List<PlanMember> members = new ArrayList<>(all.members());
        members.set(1, TestMembers.draining(members.get(1)));
        Plan plan = Planner.next(Plan.empty(100), all);
        Plan drained = Planner.next(plan, TestMembers.of(members));
        assertThat(drained.of("b")).isEmpty();
        assertThat(drained.standbyOf("b")).isEmpty();
        assertThat(PlanProperties.moved(plan, drained)).isEqualTo(25);
        assertThat(Planner.next(drained, all)).isEqualTo(plan);
    }

    @Test
    void thePartitionsOfAFailedZoneSpreadEvenlyAndReturn() {
        List<PlanMember> members = inZones(30, 3);
        Plan plan = Planner.next(Plan.empty(3_000), TestMembers.of(members));
        List<PlanMember> rest = members.stream()
                .filter(member -> !member.zone().equals("zone-0"))
                .toList();
        Plan without = Planner.next(plan, TestMembers.of(rest));
        assertThat(PlanProperties.moved(plan, without)).isEqualTo(1_000);
        rest.forEach(
                member -> assertThat(without.of(member.name())).hasSize(150).containsAll(plan.of(member.name())));
        assertThat(Planner.next(without, TestMembers.of(members))).isEqualTo(plan);
    }

    @Test
    void thePartitionsOfALeavingMemberSpreadOverAllOthers() {
        List<String> names = TestMembers.names(11);
        Plan plan = Planner.next(Plan.empty(1_100), TestMembers.named(names));
        Plan without = Planner.next(plan, TestMembers.named(names.subList(1, 11)));
        assertThat(counts(without, plan.of("m0")).values()).containsOnly(10L).hasSize(10);
    }

    @Test
    void thePartitionsOfALeavingMemberGoToOtherZonesFirst() {
        List<PlanMember> members = inZones(9, 3);
        Plan plan = Planner.next(Plan.empty(900), TestMembers.of(members));
        Plan without = Planner.next(plan, TestMembers.of(members.subList(1, 9)));
        Map<String, Long> to = counts(without, plan.of("m0"));
        assertThat(to.getOrDefault("m3", 0L) + to.getOrDefault("m6", 0L)).isEqualTo(24);
        assertThat(to.values()).allMatch(count -> count == 12 || count == 13);
    }

    @Test
    void aStandbyMostlyGetsThePartition() {
        List<String> names = TestMembers.names(20);
        Plan plan = Planner.next(Plan.empty(1_000), TestMembers.named(names));
        long asTold = 0;
        for (String name : names) {
            Plan without = Planner.next(plan, TestMembers.without(TestMembers.named(names), name));
            asTold += plan.of(name).stream()
                    .filter(partition -> without.owner(partition).equals(plan.standby(partition)))
                    .count();
        }
        assertThat(asTold).isGreaterThan(700);
    }

    @Test
    void aStandbyIsInAnotherZoneAndHasCapacity() {
        List<PlanMember> members = new ArrayList<>(inZones(9, 3));
        members.set(4, new PlanMember("m4", 1, 10, "zone-1", false));
        Plan plan = Planner.next(Plan.empty(900), TestMembers.of(members));
        for (int partition = 0; partition < plan.partitions(); partition++) {
            int owner = Integer.parseInt(plan.owner(partition).orElseThrow().substring(1));
            int standby = Integer.parseInt(plan.standby(partition).orElseThrow().substring(1));
            assertThat((standby - owner) % 3).isNotZero();
            assertThat(standby).isNotEqualTo(4);
        }
        assertThat(members.stream()
                        .mapToInt(member -> plan.standbyOf(member.name()).size())
                        .sum())
                .isEqualTo(900);
    }

    @Test
    void aPartitionHasNoStandbyWithoutAnOwnerOrAnotherMember() {
        assertThat(Planner.next(Plan.empty(3), TestMembers.named("a")).standby(0))
                .isEmpty();
        assertThat(Plan.empty(3).standby(0)).isEmpty();
        assertThat(Planner.next(Plan.empty(2), TestMembers.of(TestMembers.capped("a", 1), TestMembers.capped("b", 1)))
                        .standby(0))
                .isEmpty();
    }

    @Test
    void whileRebalancingIsPausedOnlyUnownedPartitionsAreAssigned() {
        Plan plan = Planner.next(Plan.empty(12), TestMembers.named("a", "b", "c"));
        Members joined = new Members(TestMembers.named("a", "b", "c", "d").members(), new TreeMap<>(Map.of(0, "d")));
        assertThat(PlanProperties.moved(plan, Planner.repaired(plan, joined))).isZero();
        Plan without = Planner.repaired(plan, TestMembers.without(joined, "c"));
        assertThat(without.of("a")).containsAll(plan.of("a"));
        assertThat(without.of("b")).containsAll(plan.of("b"));
        assertThat(without.of("d").size()).isGreaterThanOrEqualTo(3);
        assertThat(PlanProperties.moved(plan, without)).isEqualTo(plan.of("c").size());
    }

    @Test
    void aMemberThatReturnsDuringAPauseGetsItsPartitionsAfterIt() {
        Members all = TestMembers.named("a", "b", "c");
        Plan plan = Planner.next(Plan.empty(12), all);
        Plan without = Planner.next(plan, TestMembers.without(all, "c"));
        Plan paused = Planner.repaired(without, all);
        assertThat(paused.of("c")).isEmpty();
        assertThat(Planner.next(paused, all)).isEqualTo(plan);
    }

    @Test
    void withoutMembersPartitionsHaveNoOwnerAndPreviousOwnersAreRemembered() {
        Members all = TestMembers.named("a", "b", "c");
        Plan plan = Planner.next(Plan.empty(12), all);
        Plan none = Planner.next(plan, TestMembers.of());
        assertThat(IntStream.range(0, 12).mapToObj(none::owner)).containsOnly(Optional.empty());
        assertThat(Planner.next(none, all)).isEqualTo(plan);
    }

    @Test
    void membersThatNeverReturnAreForgotten() {
        Plan plan = Plan.empty(2_000);
        for (int generation = 0; generation < 600; generation++) {
            plan = Planner.next(plan, TestMembers.named("stays", "pod-" + generation, "pod-" + (generation + 1)));
            assertThat(plan.remembered()).hasSizeLessThanOrEqualTo(PreviousOwners.REMEMBERED_MAX);
        }
    }

    @Test
    void settingsOutOfBoundsAreRefusedWithTheBound() {
        assertThatThrownBy(() -> Plan.empty(0)).hasMessageContaining("0 partitions are not between 1 and 16384");
        assertThatThrownBy(() -> Plan.empty(16_385)).hasMessageContaining("between 1 and 16384");
        assertThatThrownBy(() -> TestMembers.named(TestMembers.names(1_001)))
                .hasMessageContaining("1001 members are more than 1000");
        assertThatThrownBy(() -> TestMembers.named("a", "a")).hasMessageContaining("two members are named 'a'");
        assertThatThrownBy(() -> TestMembers.weighing("a", 0)).hasMessageContaining("not between 1 and 1000");
        assertThatThrownBy(() -> TestMembers.capped("a", 0)).hasMessageContaining("drain it");
        assertThatThrownBy(() -> TestMembers.member("a\nb")).hasMessageContaining("control character");
    }
}
