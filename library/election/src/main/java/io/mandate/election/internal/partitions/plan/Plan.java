package io.mandate.election.internal.partitions.plan;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which member should own which partition. A plan also remembers previous owners, so that members that return get their
 * partitions back. Each plan follows from the previous one and the present members, by {@link Planner}. Immutable.
 */
public final class Plan {
    /**
     * The limit of partitions. With two letters for each owner, a plan of this size fits into one value of the store.
     */
    public static final int PARTITIONS_MAX = 16_384;

    /** The index that stands for no member. */
    static final int NONE = Rendezvous.NONE;

    /**
     * A member that is not draining, and so may own partitions.
     *
     * @param full whether it has no capacity for more partitions
     */
    record ActiveMember(String name, String zone, int weight, boolean full) {}

    private final List<ActiveMember> active;
    private final List<String> remembered;
    private final int[] owners;
    private final int[] previousOwners;

    /** The index of each partition's standby; null until first used. */
    private volatile int @Nullable [] standbys;

    /**
     * Creates a plan. The arrays must not be used by the caller any more.
     *
     * @param active in the order of their names
     * @param remembered names of previous owners that are not active, starting with the owner that left most recently
     * @param owners an index in {@code active} for each partition, or {@link #NONE}
     * @param previousOwners an index in {@code active} followed by {@code remembered} for each partition, or
     *     {@link #NONE}
     */
    Plan(List<ActiveMember> active, List<String> remembered, int[] owners, int[] previousOwners) {
        this.active = List.copyOf(active);
        this.remembered = List.copyOf(remembered);
        this.owners = owners;
        this.previousOwners = previousOwners;
    }

    /**
     * The plan before the first member joins: no partition has an owner.
     *
     * @param partitions 1 to {@value #PARTITIONS_MAX}
     * @throws IllegalArgumentException if it is out of its bounds
     */
    public static Plan empty(int partitions) {
        if (partitions < 1 || partitions > PARTITIONS_MAX) {
            throw new IllegalArgumentException(partitions + " partitions are not between 1 and " + PARTITIONS_MAX
                    + ": use about ten for each member");
        }
        int[] none = new int[partitions];
        Arrays.fill(none, NONE);
        return new Plan(List.of(), List.of(), none, none.clone());
    }

    public int partitions() {
        return owners.length;
    }

    /** The member that should own a partition; empty if no member has capacity. */
    public Optional<String> owner(int partition) {
        return nameOf(owners[partition]);
    }

    /**
     * The member that would most likely get a partition if its owner left: of the other members with capacity, the one
     * that {@link Rendezvous} ranks highest for the partition, from another zone if possible. Empty if there is none,
     * or if the partition has no owner.
     */
    public Optional<String> standby(int partition) {
        return nameOf(standbys()[partition]);
    }

    /** The partitions that a member should own, in ascending order. */
    public List<Integer> of(String member) {
        return partitionsWith(owners, member);
    }

    /** The partitions for which a member is the {@link #standby}, in ascending order. */
    public List<Integer> standbyOf(String member) {
        return partitionsWith(standbys(), member);
    }

    /**
     * The plan as text for the store, of at most {@value PlanText#BYTES_MAX} bytes of UTF-8. That is enough for
     * {@value #PARTITIONS_MAX} partitions and {@value Members#MEMBERS_MAX} members with names and zones of 20 random
     * bytes together, or of twice that and more if the names resemble one another. If the text would be longer, the
     * previous owners are left out: members that return then get their share, but not the same partitions.
     *
     * @throws IllegalStateException if the text would still be too long; the message names the remedy
     */
    public String text() {
        return PlanText.write(this);
    }

    /**
     * Reads the {@link #text} of a plan.
     *
     * @throws IllegalArgumentException if it is not in the format of this version; the message names the fault
     */
    public static Plan parse(String text) {
        return PlanText.read(text);
    }

    /** How many partitions the plan in a text has, without parsing the rest; 0 if it does not begin as a plan. */
    public static int partitionsOf(String text) {
        return PlanText.partitionsOf(text);
    }

    List<ActiveMember> active() {
        return active;
    }

    ActiveMember memberAt(int index) {
        return active.get(index);
    }

    List<String> remembered() {
        return remembered;
    }

    /** Returns the number of names in the plan. The active members come first, and then the remembered names. */
    int names() {
        return active.size() + remembered.size();
    }

    String nameAt(int index) {
        return index < active.size() ? active.get(index).name() : remembered.get(index - active.size());
    }

    int ownerAt(int partition) {
        return owners[partition];
    }

    int previousOwnerAt(int partition) {
        return previousOwners[partition];
    }

    private Optional<String> nameOf(int member) {
        return member == NONE
                ? Optional.empty()
                : Optional.of(active.get(member).name());
    }

    private List<Integer> partitionsWith(int[] indices, String member) {
        int index = indexOf(member);
        return index == NONE
                ? List.of()
                : IntStream.range(0, indices.length)
                        .filter(partition -> indices[partition] == index)
                        .boxed()
                        .toList();
    }

    private int indexOf(String member) {
        for (int i = 0; i < active.size(); i++) {
            if (active.get(i).name().equals(member)) {
                return i;
            }
        }
        return NONE;
    }

    private int[] standbys() {
        int[] known = standbys;
        if (known == null) {
            Rendezvous rendezvous = Rendezvous.of(
                    active.stream().map(ActiveMember::name).toArray(String[]::new),
                    active.stream().mapToInt(ActiveMember::weight).toArray());
            int[] all = IntStream.range(0, active.size()).toArray();
            known = IntStream.range(0, owners.length)
                    .map(partition -> standbyAt(partition, rendezvous, all))
                    .toArray();
            standbys = known;
        }
        return known;
    }

    private int standbyAt(int partition, Rendezvous rendezvous, int[] all) {
        int owner = owners[partition];
        if (owner == NONE) {
            return NONE;
        }
        String zone = active.get(owner).zone();
        return rendezvous.nearest(
                partition,
                all,
                i -> i != owner && !active.get(i).full(),
                i -> zone.isEmpty() || !active.get(i).zone().equals(zone));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Plan plan
                && active.equals(plan.active)
                && remembered.equals(plan.remembered)
                && Arrays.equals(owners, plan.owners)
                && Arrays.equals(previousOwners, plan.previousOwners);
    }

    @Override
    public int hashCode() {
        return Objects.hash(active, remembered, Arrays.hashCode(owners), Arrays.hashCode(previousOwners));
    }

    @Override
    public String toString() {
        return "plan of " + owners.length + " partitions for " + active.size() + " members";
    }
}
