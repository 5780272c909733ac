package io.mandate.election.internal.partitions.plan;

import static io.mandate.election.internal.partitions.plan.Plan.NONE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Assigns the partitions of a workload to its members: computes the next {@link Plan} from the previous one and the
 * present members. The plan is sticky: an owner keeps its partitions unless balance, a capacity or a pin requires a
 * move.
 *
 * <p>A member is <em>active</em> unless it drains. A partition's <em>previous owner</em> is the member that owned it
 * before it left or drained; {@link PreviousOwners} says how long it is remembered.
 *
 * <ol>
 *   <li><b>Pins.</b> Each pinned partition goes to its member, if that is active and has capacity.
 *   <li><b>Shares.</b> {@link Quotas} computes how many partitions each member gets: its exact share, rounded down or
 *       up. Members that own more than the share rounded down are the first to get it rounded up.
 *   <li><b>Keep.</b> Each member keeps what it owns, up to its share. Of the excess it gives up first the partitions
 *       whose previous owner has capacity, then other partitions with a previous owner, then those for which its
 *       {@link Rendezvous} rank is lowest.
 *   <li><b>Return.</b> Partitions without an owner go to their previous owners, if these have capacity.
 *   <li><b>Spread.</b> The rest goes to members with capacity, by {@link Rendezvous} hashing; if the last owner left,
 *       to a member in another zone if there is one. The hash also decides which members get the remaining shares that
 *       are rounded up, so a partition mostly goes to its {@link Plan#standby}.
 * </ol>
 *
 * <p><b>No balanced plan moves fewer partitions.</b> Member i gets f(i) partitions, or f(i) + 1 if it is one of the s
 * members whose share is rounded up, and owns o(i) that are not pinned elsewhere. In every plan, i keeps at most the
 * smaller of o(i) and what it gets. One more partition for i lets it keep one more if o(i) > f(i), and otherwise none.
 * So most partitions are kept if the s are chosen from members with o(i) > f(i) as long as there are any, and if each
 * member keeps all it can: steps 2 and 3. All other partitions change their owner in every plan, except for those that
 * had none; these come last if there is not enough capacity for all.
 *
 * <p><b>Why not rendezvous hashing alone,</b> with bounded loads (V. Mirrokni, M. Thorup, M. Zadimoghaddam, 2018)? It
 * needs no previous plan, but when a member joins or leaves it also moves partitions between other members, the more
 * the tighter the bound. The previous plan is in the store anyway. PlanComparisonTest prints the figures of both.
 *
 * <p><b>Rolling restarts.</b> A member that restarts gets its own partitions back, or all but one: that one stays with
 * a member whose share was rounded up, and returns when that member restarts. So a rolling restart of equal members
 * moves each partition at most twice, also after members joined or left for good. With weights, capacities and pins, a
 * few sets of members in a thousand have a partition that moves three times. To keep moves this rare, shares are
 * rounded up first for the members that would otherwise have to give up a partition that has no previous owner.
 *
 * <p>Confined to one thread, and used once. The time grows with partitions × members when all partitions are spread,
 * and with their sum when few are.
 *
 * <p>Ties in the rounding of shares are decided last, by the hash. Deciding them by name would leave a returning member
 * short of partitions, and make standbys hard to predict.
 */
public final class Planner {
    private final PreviousPlan last;
    private final boolean keepOwners;
    private final List<PlanMember> active;
    private final Rendezvous rendezvous;

    /** For each active member, how many partitions are pinned to it. These partitions are already in {@code owners}. */
    private final int[] pinned;

    private final int[] owners;
    private final Quotas shares;

    /** For each active member, the previous owner of one of the member's partitions, or {@code NONE}. */
    private final int[] donor;

    /** Returns the plan that follows this one, for these members. */
    public static Plan next(Plan before, Members members) {
        return new Planner(before, members, false).plan();
    }

    /**
     * Returns the next plan while rebalancing is paused: active members keep their partitions, in spite of pins and
     * capacities. Partitions without an owner are assigned as in the {@link #next} plan.
     */
    public static Plan repaired(Plan before, Members members) {
        return new Planner(before, members, true).plan();
    }

    /** Returns whether a plan is up to date for these members, so that the {@link #next} plan would be equal. */
    public static boolean fits(Plan plan, Members members) {
        return next(plan, members).equals(plan);
    }

    /** @param keepOwners whether active members keep what they own, even above their share and in spite of pins */
    private Planner(Plan before, Members members, boolean keepOwners) {
        this.keepOwners = keepOwners;
        this.active =
                members.members().stream().filter(member -> !member.draining()).toList();
        this.last = new PreviousPlan(before, active);
        this.rendezvous = Rendezvous.of(
                active.stream().map(PlanMember::name).toArray(String[]::new),
                active.stream().mapToInt(PlanMember::weight).toArray());
        this.owners = none(before.partitions());
        this.donor = none(active.size());
        this.pinned = new int[active.size()];
        Map<String, Integer> memberAt = new HashMap<>();
        for (int i = 0; i < pinned.length; i++) {
            memberAt.put(active.get(i).name(), i);
        }
        members.pins().forEach((partition, name) -> pin(partition, memberAt.getOrDefault(name, NONE)));
        this.shares = new Quotas(active, pinned, owners.length);
    }

    private static int[] none(int length) {
        int[] none = new int[length];
        Arrays.fill(none, NONE);
        return none;
    }

    /**
     * Pins a partition to a member that has capacity. Calls come in the order of the partitions, so if the capacity is
     * not enough, the partitions with lower numbers are pinned.
     */
    private void pin(int partition, int member) {
        if (member == NONE || partition < 0 || partition >= owners.length) {
            return;
        }
        int present = last.owner(partition);
        boolean waits = keepOwners && present != NONE && present != member;
        if (!waits && pinned[member] < active.get(member).capacity()) {
            owners[partition] = member;
            pinned[member]++;
        }
    }

    private Plan plan() {
        List<List<Integer>> own = new ArrayList<>();
        active.forEach(member -> own.add(new ArrayList<>()));
        List<Integer> left = new ArrayList<>();
        List<Integer> unowned = new ArrayList<>();
        for (int partition = 0; partition < owners.length; partition++) {
            if (owners[partition] != NONE) {
                continue;
            }
            int present = last.owner(partition);
            if (present != NONE) {
                own.get(present).add(partition);
            } else {
                (last.hadOwner(partition) ? left : unowned).add(partition);
            }
        }
        int[] excess = new int[pinned.length];
        Capacity capacity = capacity(own, excess);
        List<Integer> unassigned = returnToPreviousOwners(left, left.size(), capacity);
        for (int member = 0; member < excess.length; member++) {
            keep(own.get(member), member, excess[member], capacity, unassigned);
        }
        int ofUnowned = Math.clamp(capacity.all() - unassigned.size(), 0, unowned.size());
        unassigned.addAll(returnToPreviousOwners(unowned, ofUnowned, capacity));
        spread(unassigned, capacity);
        return new PreviousOwners(last, active, owners).plan();
    }

    /**
     * How many more partitions each member gets.
     *
     * @param own the partitions that each member owns, without pinned ones
     * @param excess receives how many each member must give up
     */
    private Capacity capacity(List<List<Integer>> own, int[] excess) {
        int[] due = new int[pinned.length];
        boolean[] mayHaveOneMore = new boolean[pinned.length];
        List<Integer> wantOneMore = new ArrayList<>();
        for (int i = 0; i < pinned.length; i++) {
            int above = own.get(i).size() + pinned[i] - shares.floor(i);
            due[i] = Math.max(0, -above);
            excess[i] = Math.max(0, above);
            mayHaveOneMore[i] = shares.mayHaveOneMore(i) && above <= 0;
            if (shares.mayHaveOneMore(i) && above > 0) {
                wantOneMore.add(i);
            }
        }
        int[] notReturning = notReturning(own, due);
        wantOneMore.sort(Comparator.comparing(i -> notReturning[i] <= shares.floor(i)));
        int keepOneMore = Math.min(shares.spare(), wantOneMore.size());
        wantOneMore.subList(0, keepOneMore).forEach(i -> excess[i]--);
        if (keepOwners) {
            Arrays.fill(excess, 0);
        }
        return new Capacity(due, mayHaveOneMore, shares.spare() - keepOneMore);
    }

    /**
     * Counts for each member the partitions that would not return to a previous owner if the member gave them up. It
     * also fills {@link #donor}.
     */
    private int[] notReturning(List<List<Integer>> own, int[] due) {
        int[] counts = pinned.clone();
        for (int i = 0; i < counts.length; i++) {
            for (int partition : own.get(i)) {
                int previousOwner = last.previousOwner(partition);
                counts[i] += previousOwner != NONE && due[previousOwner] > 0 ? 0 : 1;
                donor[i] = previousOwner != NONE ? previousOwner : donor[i];
            }
        }
        return counts;
    }

    /**
     * Assigns partitions without an owner to their previous owners, where these have capacity.
     *
     * @param countMax how many of these partitions can get an owner at all, given the total capacity
     * @return the partitions that are still unassigned, limited to the rest of {@code countMax}
     */
    private List<Integer> returnToPreviousOwners(List<Integer> partitions, int countMax, Capacity capacity) {
        List<Integer> unassigned = new ArrayList<>();
        int returned = 0;
        for (int partition : partitions) {
            if (returned < countMax && assign(partition, previousOwnerOrDonor(partition, capacity), capacity)) {
                returned++;
            } else {
                unassigned.add(partition);
            }
        }
        return unassigned.subList(0, Math.min(unassigned.size(), countMax - returned));
    }

    private boolean assign(int partition, int to, Capacity capacity) {
        if (to == NONE || !capacity.has(to)) {
            return false;
        }
        capacity.take(to);
        owners[partition] = to;
        return true;
    }

    /**
     * Returns the member that should get a partition back, which is normally its previous owner. If that member has no
     * capacity because it owns partitions of another previous owner, that other previous owner is tried, and so on.
     */
    private int previousOwnerOrDonor(int partition, Capacity capacity) {
        int to = last.previousOwner(partition);
        for (int steps = 0; to != NONE && !capacity.has(to) && steps < donor.length; steps++) {
            to = donor[to];
        }
        return to;
    }

    /** Lets a member keep what it owns, except for its excess. */
    private void keep(List<Integer> own, int member, int excess, Capacity capacity, List<Integer> unassigned) {
        for (int partition : own) {
            owners[partition] = member;
        }
        if (excess == 0) {
            return;
        }
        List<Integer> leastSuitedFirst = new ArrayList<>(own);
        leastSuitedFirst.sort(Comparator.<Integer, Boolean>comparing(partition -> last.previousOwner(partition) == NONE)
                .thenComparingDouble(partition -> -rendezvous.distance(Rendezvous.ofPartition(partition), member)));
        int left = excess;
        List<Integer> rest = new ArrayList<>();
        for (int partition : leastSuitedFirst) {
            if (left > 0 && assign(partition, last.previousOwner(partition), capacity)) {
                left--;
            } else {
                rest.add(partition);
            }
        }
        for (int partition : rest.subList(0, left)) {
            owners[partition] = NONE;
            unassigned.add(partition);
        }
    }

    private void spread(List<Integer> unassigned, Capacity capacity) {
        int[] open = IntStream.range(0, pinned.length).filter(capacity::has).toArray();
        for (int partition : unassigned) {
            if (capacity.all() == 0) {
                return;
            }
            String zone = last.zoneLeft(partition);
            int member = rendezvous.nearest(
                    partition,
                    open,
                    capacity::has,
                    i -> zone.isEmpty() || !active.get(i).zone().equals(zone));
            capacity.take(member);
            owners[partition] = member;
            if (!capacity.has(member)) {
                open = Arrays.stream(open).filter(capacity::has).toArray();
            }
        }
    }
}
