package io.mandate.election.internal.partitions.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.partitions.plan.PlanProperties.Planning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints how many partitions 1,000 changes of the members move, how balanced the plans are, and how long they take. */
@Tag("long")
class PlanComparisonTest {
    private static final int CHANGES = 1_000;
    private static final int WARM_CALLS = 20;

    private static final Map<String, Planning> PLANNERS = new LinkedHashMap<>();

    static {
        PLANNERS.put("sticky plan", Planner::next);
        PLANNERS.put("rendezvous, bound 1.00", new BoundedRendezvous(0)::next);
        PLANNERS.put("rendezvous, bound 1.10", new BoundedRendezvous(0.1)::next);
        PLANNERS.put("rendezvous, bound 1.25", new BoundedRendezvous(0.25)::next);
        PLANNERS.put("rendezvous, no bound", new BoundedRendezvous(1_000_000)::next);
    }

    /** A random member leaves or joins; at least half of them are present. */
    private static List<Members> history(int members, SplittableRandom random) {
        List<String> there = new ArrayList<>(TestMembers.names(members));
        List<String> away = new ArrayList<>();
        for (int i = 0; i < members / 2; i++) {
            away.add("n" + i);
        }
        List<Members> history = new ArrayList<>(List.of(TestMembers.named(there)));
        for (int change = 0; change < CHANGES; change++) {
            boolean leaves = away.isEmpty() || (there.size() > members / 2 && random.nextBoolean());
            List<String> from = leaves ? there : away;
            (leaves ? away : there).add(from.remove(random.nextInt(from.size())));
            history.add(TestMembers.named(there));
        }
        return history;
    }

    @Test
    void theStickyPlanMovesFewerPartitionsThanOtherBalancedOnes() {
        System.out.println("| partitions × members | planner | moved a change | most over the mean | median µs |");
        System.out.println("|---|---|---|---|---|");
        for (int[] size : new int[][] {{256, 16}, {1_000, 10}, {10_000, 100}}) {
            List<Members> history = history(size[1], new SplittableRandom(1));
            Map<String, Double> moved = new LinkedHashMap<>();
            PLANNERS.forEach((name, planner) -> moved.put(name, compare(name, planner, size, history)));
            assertThat(moved.get("sticky plan")).isLessThan(moved.get("rendezvous, bound 1.00"));
        }
    }

    private static double compare(String name, Planning planner, int[] size, List<Members> history) {
        Plan plan = planner.next(Plan.empty(size[0]), history.get(0));
        double most = 0;
        int moved = 0;
        long[] nanos = new long[CHANGES];
        for (int change = 0; change < CHANGES; change++) {
            Members members = history.get(change + 1);
            long begin = System.nanoTime();
            Plan next = planner.next(plan, members);
            nanos[change] = System.nanoTime() - begin;
            moved += PlanProperties.moved(plan, next);
            int[] owned = new int[members.members().size()];
            for (int partition = 0; partition < size[0]; partition++) {
                owned[next.ownerAt(partition)]++;
            }
            double mean = (double) size[0] / owned.length;
            most = Math.max(most, Arrays.stream(owned).max().orElseThrow() / mean);
            plan = next;
        }
        Arrays.sort(nanos);
        System.out.printf(
                "| %,d × %d | %s | %.1f | %.2f | %,d |%n",
                size[0], size[1], name, (double) moved / CHANGES, most, nanos[CHANGES / 2] / 1_000);
        return moved;
    }

    /** Also prints how long each step takes. */
    @Test
    void aLargePlanSurvivesItsTextAndMovesOnlyWhatALeavingMemberOwned() {
        System.out.println("| partitions × members | what | first call ms | median ms |");
        System.out.println("|---|---|---|---|");
        for (int[] size : new int[][] {{10_000, 100}, {16_384, 1_000}}) {
            List<String> names = TestMembers.names(size[1]);
            Members all = TestMembers.named(names);
            Members without = TestMembers.without(all, "m0");
            Plan plan = time(size, "from nothing", () -> Planner.next(Plan.empty(size[0]), all));
            Plan afterLeaving = time(size, "one leaves", () -> Planner.next(plan, without));
            Plan unchanged = time(size, "nothing changes", () -> Planner.next(plan, all));
            Plan read = time(size, "text and back", () -> Plan.parse(plan.text()));
            time(size, "standbys of one", () -> Plan.parse(plan.text()).standbyOf("m1"));

            assertThat(PlanProperties.moved(plan, afterLeaving))
                    .isPositive()
                    .isEqualTo(plan.of("m0").size());
            assertThat(unchanged).isEqualTo(plan);
            assertThat(read).isEqualTo(plan);
        }
    }

    private static <T> T time(int[] size, String what, Supplier<T> call) {
        long[] nanos = new long[WARM_CALLS + 1];
        for (int i = 0; i < nanos.length; i++) {
            long begin = System.nanoTime();
            var _ = call.get();
            nanos[i] = System.nanoTime() - begin;
        }
        double first = nanos[0] / 1e6;
        long[] warm = Arrays.copyOfRange(nanos, 1, nanos.length);
        Arrays.sort(warm);
        System.out.printf(
                "| %,d × %d | %s | %.1f | %.1f |%n", size[0], size[1], what, first, warm[WARM_CALLS / 2] / 1e6);
        return call.get();
    }
}
