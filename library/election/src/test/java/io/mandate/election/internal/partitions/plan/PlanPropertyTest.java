package io.mandate.election.internal.partitions.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.partitions.plan.PlanProperties.Planning;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Properties of plans for random histories of members, each from a seed; and faulty planners, which must be detected.
 */
class PlanPropertyTest {
    private static final int SEEDS = 1_500;
    private static final int CHANGES = 6;

    /** Makes the plans of a history and checks each one. */
    private static void assertHistoriesHold(Planning planning, int seeds) {
        for (int seed = 0; seed < seeds; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int partitions = random.nextInt(1, 60);
            Plan plan = Plan.empty(partitions);
            for (int change = 0; change < CHANGES; change++) {
                String at = "seed " + seed + " change " + change;
                Members members = TestMembers.random(random, partitions, 9);
                Plan next = planning.next(plan, members);
                PlanProperties.assertBalanced(next, members, at);
                PlanProperties.assertMovesLeast(plan, next, members, at);
                plan = random.nextInt(4) == 0 ? Planner.repaired(plan, members) : next;
            }
        }
    }

    /**
     * Restarts equal members, one after another in random order: from the first plan, or after members joined or left
     * for good.
     */
    private static void assertRestartsHold(Planning planning, int seeds) {
        for (int seed = 0; seed < seeds; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> names = TestMembers.names(random.nextInt(3, 13));
            Plan plan = planning.next(Plan.empty(random.nextInt(1, 80)), TestMembers.named(names));
            if (random.nextBoolean()) {
                names.add("new");
                plan = planning.next(plan, TestMembers.named(names));
            }
            if (random.nextBoolean()) {
                names.remove(random.nextInt(names.size()));
                plan = planning.next(plan, TestMembers.named(names));
            }
            Restarts restarts = new Restarts(planning, plan, TestMembers.named(names), random);
            assertThat(restarts.mostMoves())
                    .as("seed %d: moves of a partition", seed)
                    .isLessThanOrEqualTo(2);
        }
    }

    @Test
    @Tag("slow")
    void everyPlanOfEveryHistoryIsBalancedAndMovesLeast() {
        assertHistoriesHold(Planner::next, SEEDS);
    }

    @Test
    void thePlanForTheSameMembersDoesNotChange() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int partitions = random.nextInt(1, 60);
            Plan plan = Plan.empty(partitions);
            for (int change = 0; change < CHANGES; change++) {
                String at = "seed " + seed + " change " + change;
                Members members = TestMembers.random(random, partitions, 9);
                plan = Planner.next(plan, members);
                assertThat(Planner.fits(plan, members)).as(at).isTrue();
                assertThat(Planner.repaired(plan, members)).as(at).isEqualTo(plan);
                assertThat(Plan.parse(plan.text())).as(at).isEqualTo(plan);
                Members another = TestMembers.random(random, partitions, 9);
                plan = Planner.repaired(plan, another);
                assertThat(Planner.repaired(plan, another)).as(at + " paused").isEqualTo(plan);
            }
        }
    }

    @Test
    void noBalancedPlanMovesFewerPartitions() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int partitions = random.nextInt(1, 7);
            Plan plan = Planner.next(
                    Planner.next(Plan.empty(partitions), TestMembers.random(random, partitions, 4)),
                    TestMembers.random(random, partitions, 4));
            Members members = TestMembers.random(random, partitions, 4);
            int fewest = PlanProperties.fewestMovesOfAll(plan, members);
            assertThat(PlanProperties.moved(plan, Planner.next(plan, members)))
                    .as("seed %d", seed)
                    .isEqualTo(fewest);
            assertThat(PlanProperties.fewestMoves(plan, members))
                    .as("the formula, seed %d", seed)
                    .isEqualTo(fewest);
        }
    }

    @Test
    void restartsOneAfterAnotherMoveEachPartitionTwiceAtMost() {
        assertRestartsHold(Planner::next, SEEDS);
    }

    @Test
    void restartsOfMembersOfAllKindsSeldomMoveAPartitionMoreThanTwice() {
        int[] counts = new int[10];
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int partitions = random.nextInt(1, 60);
            Members members = TestMembers.random(random, partitions, 9);
            Plan plan = Planner.next(Plan.empty(partitions), members);
            counts[new Restarts(Planner::next, plan, members, random).mostMoves()]++;
        }
        assertThat(Arrays.stream(counts, 3, 10).sum())
                .as("of %s", Arrays.toString(counts))
                .isLessThan(SEEDS / 100);
    }

    @Test
    void aPlannerThatIgnoresThePreviousPlanIsDetected() {
        Planning fromNothing = (plan, members) -> Planner.next(Plan.empty(plan.partitions()), members);
        assertThatThrownBy(() -> assertHistoriesHold(fromNothing, 100)).hasMessageContaining("moves");
        assertThatThrownBy(() -> assertHistoriesHold(new BoundedRendezvous(0)::next, 100))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aPlannerThatNeverMovesAPartitionIsDetected() {
        assertThatThrownBy(() -> assertHistoriesHold(Planner::repaired, 100)).isInstanceOf(AssertionError.class);
    }

    @Test
    void aPlannerThatIgnoresPinsIsDetected() {
        Planning withoutPins = (plan, members) -> Planner.next(plan, TestMembers.of(members.members()));
        assertThatThrownBy(() -> assertHistoriesHold(withoutPins, 100)).hasMessageContaining("pin of");
    }

    @Test
    void aPlannerThatIgnoresWeightsIsDetected() {
        Planning unweighted = (plan, members) -> Planner.next(
                plan,
                new Members(
                        members.members().stream()
                                .map(m -> new PlanMember(m.name(), 1, m.capacity(), m.zone(), m.draining()))
                                .toList(),
                        members.pins()));
        assertThatThrownBy(() -> assertHistoriesHold(unweighted, 100)).hasMessageContaining("of a part of");
    }

    @Test
    void aPlannerThatIgnoresDrainingIsDetected() {
        Planning undrained = (plan, members) -> Planner.next(
                plan,
                new Members(
                        members.members().stream()
                                .map(m -> new PlanMember(m.name(), m.weight(), m.capacity(), m.zone(), false))
                                .toList(),
                        members.pins()));
        assertThatThrownBy(() -> assertHistoriesHold(undrained, 100)).isInstanceOf(AssertionError.class);
    }

    @Test
    void aPlannerThatForgetsPreviousOwnersIsDetected() {
        Planning unassigned = (plan, members) -> withoutPreviousOwners(Planner.next(plan, members));
        assertThatThrownBy(() -> assertRestartsHold(unassigned, 100)).hasMessageContaining("moves of a partition");
    }

    private static Plan withoutPreviousOwners(Plan plan) {
        int[] owners = new int[plan.partitions()];
        Arrays.setAll(owners, plan::ownerAt);
        int[] previousOwners = new int[plan.partitions()];
        Arrays.fill(previousOwners, Plan.NONE);
        return new Plan(plan.active(), List.of(), owners, previousOwners);
    }
}
