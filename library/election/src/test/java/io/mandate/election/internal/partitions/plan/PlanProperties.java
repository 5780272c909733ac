package io.mandate.election.internal.partitions.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The properties of plans, computed without the planner: shares by bisection, and the fewest moves by a formula and by
 * trying all plans.
 */
final class PlanProperties {
    private static final double TOLERANCE = 1e-6;

    /** Makes the next plan: the planner, or a faulty one. */
    interface Planning {
        Plan next(Plan plan, Members members);
    }

    private PlanProperties() {}

    static int moved(Plan from, Plan to) {
        return (int) IntStream.range(0, from.partitions())
                .filter(i -> !from.owner(i).equals(to.owner(i)))
                .count();
    }

    /**
     * Each active member has its share, rounded up or down; as many partitions have owners as there is capacity for;
     * and every valid pin is obeyed.
     */
    static void assertBalanced(Plan plan, Members members, String seed) {
        List<PlanMember> active = TestMembers.active(members);
        Map<Integer, String> pins = pinsThatHold(members, plan.partitions());
        pins.forEach((partition, name) -> assertThat(plan.owner(partition))
                .as("%s: pin of %d", seed, partition)
                .contains(name));
        double[] parts = parts(active, pins, plan.partitions());
        int owned = 0;
        for (int i = 0; i < parts.length; i++) {
            int has = plan.of(active.get(i).name()).size();
            owned += has;
            assertThat(has)
                    .as("%s: what %s has of a part of %f", seed, active.get(i), parts[i])
                    .isBetween(down(parts[i]), up(parts[i]));
        }
        assertThat(owned).as("%s: what is owned", seed).isEqualTo(ownedInAll(active, plan.partitions()));
        assertThat(IntStream.range(0, plan.partitions())
                        .filter(i -> plan.owner(i).isPresent()))
                .as("%s: what active own", seed)
                .hasSize(owned);
    }

    static void assertMovesLeast(Plan before, Plan next, Members members, String seed) {
        assertThat(moved(before, next)).as("%s: moves", seed).isEqualTo(fewestMoves(before, members));
    }

    /** The fewest moves, by the formula in the planner's Javadoc. */
    static int fewestMoves(Plan before, Members members) {
        List<PlanMember> active = TestMembers.active(members);
        Map<Integer, String> pins = pinsThatHold(members, before.partitions());
        double[] parts = parts(active, pins, before.partitions());
        int kept = 0;
        int wantOneMore = 0;
        int floors = 0;
        for (int i = 0; i < parts.length; i++) {
            String name = active.get(i).name();
            int pinned = (int) pins.values().stream().filter(name::equals).count();
            int pinnedAndThere = (int) before.of(name).stream()
                    .filter(partition -> name.equals(pins.get(partition)))
                    .count();
            int own = (int) before.of(name).stream()
                    .filter(partition -> !pins.containsKey(partition))
                    .count();
            kept += pinnedAndThere + Math.min(own, down(parts[i]) - pinned);
            wantOneMore += up(parts[i]) > down(parts[i]) && own + pinned > down(parts[i]) ? 1 : 0;
            floors += down(parts[i]);
        }
        int owned = ownedInAll(active, before.partitions());
        kept += Math.min(wantOneMore, owned - floors);
        int unowned = (int) IntStream.range(0, before.partitions())
                .filter(i -> before.owner(i).isEmpty())
                .filter(i -> !pins.containsKey(i))
                .count();
        return before.partitions() - kept - Math.min(before.partitions() - owned, unowned);
    }

    /** The fewest moves, by trying all plans. */
    static int fewestMovesOfAll(Plan before, Members members) {
        List<PlanMember> active = TestMembers.active(members);
        Map<Integer, String> pins = pinsThatHold(members, before.partitions());
        double[] parts = parts(active, pins, before.partitions());
        List<Optional<String>> choices = new ArrayList<>();
        active.forEach(member -> choices.add(Optional.of(member.name())));
        choices.add(Optional.empty());
        int[] counts = new int[choices.size()];
        return fewestMovesFrom(0, before, pins, parts, choices, counts, ownedInAll(active, before.partitions()));
    }

    private static int fewestMovesFrom(
            int partition,
            Plan before,
            Map<Integer, String> pins,
            double[] parts,
            List<Optional<String>> choices,
            int[] counts,
            int owned) {
        if (partition == before.partitions()) {
            boolean balanced = before.partitions() - counts[parts.length] == owned;
            for (int i = 0; i < parts.length; i++) {
                balanced &= counts[i] >= down(parts[i]) && counts[i] <= up(parts[i]);
            }
            return balanced ? 0 : before.partitions() + 1;
        }
        int fewest = before.partitions() + 1;
        for (int i = 0; i < counts.length; i++) {
            Optional<String> choice = choices.get(i);
            if (pins.containsKey(partition) && !choice.equals(Optional.of(pins.get(partition)))) {
                continue;
            }
            counts[i]++;
            int moves = before.owner(partition).equals(choice) ? 0 : 1;
            fewest = Math.min(
                    fewest, moves + fewestMovesFrom(partition + 1, before, pins, parts, choices, counts, owned));
            counts[i]--;
        }
        return fewest;
    }

    /** The valid pins: to active members, the lower partitions first, within the capacities. */
    private static Map<Integer, String> pinsThatHold(Members members, int partitions) {
        Map<String, Integer> capacity = new HashMap<>();
        TestMembers.active(members).forEach(member -> capacity.put(member.name(), member.capacity()));
        Map<Integer, String> pins = new HashMap<>();
        members.pins().forEach((partition, name) -> {
            if (partition < partitions && capacity.getOrDefault(name, 0) > 0) {
                capacity.merge(name, -1, Integer::sum);
                pins.put(partition, name);
            }
        });
        return pins;
    }

    private static int ownedInAll(List<PlanMember> active, int partitions) {
        return (int) Math.min(
                partitions, active.stream().mapToLong(PlanMember::capacity).sum());
    }

    private static double[] parts(List<PlanMember> active, Map<Integer, String> pins, int partitions) {
        double low = 0;
        double high = partitions;
        for (int i = 0; i < 100; i++) {
            double level = (low + high) / 2;
            double sum = Arrays.stream(partsAt(level, active, pins)).sum();
            if (sum < partitions) {
                low = level;
            } else {
                high = level;
            }
        }
        return partsAt(high, active, pins);
    }

    private static double[] partsAt(double level, List<PlanMember> active, Map<Integer, String> pins) {
        return active.stream()
                .mapToDouble(member -> {
                    double pinned = (double)
                            pins.values().stream().filter(member.name()::equals).count();
                    return Math.max(pinned, Math.min(member.capacity(), level * member.weight()));
                })
                .toArray();
    }

    private static int down(double part) {
        return (int) Math.floor(part + TOLERANCE);
    }

    private static int up(double part) {
        return (int) Math.ceil(part - TOLERANCE);
    }
}
