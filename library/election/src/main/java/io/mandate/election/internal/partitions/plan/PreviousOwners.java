package io.mandate.election.internal.partitions.plan;

import static io.mandate.election.internal.partitions.plan.Plan.NONE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Computes the previous owner of each partition for the next {@link Plan}, so that a member that restarts gets its
 * partitions back.
 *
 * <p>When the owner of a partition leaves, it becomes the partition's previous owner. The exception is a partition
 * whose previous owner is active: that member stays the previous owner, and mostly gets the partition. So a member that
 * has returned keeps its claim to a partition that it did not get back because shares are rounded. And partitions of
 * the remaining members do not stay reserved for a member that never returns. A previous owner is forgotten when it
 * owns the partition again, when the partition moves for balance or a pin, and when more than {@value #REMEMBERED_MAX}
 * previous owners are absent: then those that left first are forgotten.
 *
 * <p>Keeping the first owner for ever would move the partition at every restart if that owner never returns. Forgetting
 * a previous owner as soon as it has its share would make restarts move more partitions.
 */
final class PreviousOwners {
    /**
     * The limit of absent previous owners that a plan remembers. It is enough for a zone of a large workload that fails
     * and returns. Without a limit, names that never return, such as those of containers, would fill the plan.
     */
    static final int REMEMBERED_MAX = 256;

    private final PreviousPlan last;
    private final List<PlanMember> active;
    private final int[] owners;

    /** Each partition's previous owner for the next plan, as the index of a name in the last plan, or {@code NONE}. */
    private final int[] previousOwners;

    /** @param owners each partition's owner in the next plan: an index in {@code active}, or {@link Plan#NONE} */
    PreviousOwners(PreviousPlan last, List<PlanMember> active, int[] owners) {
        this.last = last;
        this.active = active;
        this.owners = owners;
        this.previousOwners = IntStream.range(0, owners.length).map(this::after).toArray();
    }

    /** Builds the next plan from the owners and the previous owners. */
    Plan plan() {
        int[] owned = new int[active.size()];
        Arrays.stream(owners).filter(owner -> owner != NONE).forEach(owner -> owned[owner]++);
        List<Plan.ActiveMember> all = new ArrayList<>();
        for (int i = 0; i < owned.length; i++) {
            PlanMember member = active.get(i);
            all.add(new Plan.ActiveMember(
                    member.name(), member.zone(), member.weight(), owned[i] >= member.capacity()));
        }
        List<String> remembered = new ArrayList<>();
        int[] numbers = remember(remembered);
        int[] renumbered = Arrays.stream(previousOwners)
                .map(previousOwner -> previousOwner == NONE ? NONE : numbers[previousOwner])
                .toArray();
        return new Plan(all, remembered, owners, renumbered);
    }

    private int after(int partition) {
        if (last.owner(partition) != NONE) {
            return owners[partition] == last.owner(partition) ? last.previousOwnerIfKept(partition) : NONE;
        }
        int previousOwner = last.previousOwnerIfReleased(partition);
        boolean there = last.nowAt(previousOwner) != NONE && last.nowAt(previousOwner) == owners[partition];
        return there ? NONE : previousOwner;
    }

    /**
     * Chooses the names to remember.
     *
     * @param remembered receives the chosen names
     * @return for each name of the last plan its index in the next plan, or {@code NONE}
     */
    private int[] remember(List<String> remembered) {
        boolean[] needed = new boolean[last.names()];
        Arrays.stream(previousOwners)
                .filter(previousOwner -> previousOwner != NONE)
                .forEach(previousOwner -> needed[previousOwner] = true);
        int[] numbers = IntStream.range(0, needed.length).map(last::nowAt).toArray();
        for (int name = 0; name < numbers.length && remembered.size() < REMEMBERED_MAX; name++) {
            if (numbers[name] == NONE && needed[name]) {
                numbers[name] = active.size() + remembered.size();
                remembered.add(last.nameAt(name));
            }
        }
        return numbers;
    }
}
