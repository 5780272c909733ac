package io.mandate.verify.simulation.load;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * What a seed of the {@link LoadSimulation} consists of.
 *
 * @param emulated whether the store has no leases
 * @param pooled whether each member has a pool of connections to a database that is never busy; otherwise all share a
 *     node
 * @param headroom the capacity, as a multiple of the steady demand
 * @param refuses whether requests fail at once in the outage, or wait
 * @param keepsLeases whether the store gives all leases their TTL again after the outage
 */
record LoadPlan(
        int members,
        int partitions,
        int historyLength,
        boolean emulated,
        boolean pooled,
        ServiceQueue.Model queue,
        double headroom,
        Duration outage,
        boolean refuses,
        boolean keepsLeases) {
    /** The least that the library must recover with. */
    static final double HEADROOM_MIN = 1.5;

    /** One in so many seeds has thousands of partitions, and costs as much as a hundred others. */
    private static final int SEEDS_PER_LARGE = 1_000;

    private static final int SEEDS_PER_MEDIUM = 20;

    static LoadPlan random(RandomGenerator random) {
        boolean large = random.nextInt(SEEDS_PER_LARGE) == 0;
        boolean medium = random.nextInt(SEEDS_PER_MEDIUM) == 0;
        int members = large ? random.nextInt(1, 11) : random.nextInt(1, 4);
        int partitions = large
                ? random.nextInt(1_000, 2_001)
                : medium ? random.nextInt(100, 400) : members * random.nextInt(8, 33);
        boolean emulated = random.nextInt(3) == 0;
        boolean pooled = emulated && random.nextBoolean();
        return new LoadPlan(
                members,
                partitions,
                random.nextInt(3) == 0 ? 8 : 0,
                emulated,
                pooled,
                pooled ? pool(random) : node(random, emulated),
                random.nextBoolean() ? HEADROOM_MIN : random.nextDouble(HEADROOM_MIN, 6),
                Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(200, 20_000) : random.nextInt(1_500, 5_000)),
                random.nextInt(3) == 0,
                random.nextBoolean());
    }

    /** As the JDBC store has it. A statement that reads many records costs little more than one that reads one. */
    private static ServiceQueue.Model pool(RandomGenerator random) {
        return new ServiceQueue.Model(
                4,
                random.nextBoolean() ? 1_000 : 50,
                Duration.ofSeconds(1),
                true,
                random.nextBoolean() ? ServiceQueue.Leases.FIRST : ServiceQueue.Leases.IN_ORDER,
                0.01);
    }

    /** As etcd's clients have it. Only a store that has leases can serve them apart. */
    private static ServiceQueue.Model node(RandomGenerator random, boolean emulated) {
        ServiceQueue.Leases[] leases = ServiceQueue.Leases.values();
        return new ServiceQueue.Model(
                1,
                Integer.MAX_VALUE,
                Duration.ofSeconds(2),
                random.nextBoolean(),
                leases[random.nextInt(emulated ? 1 : 0, leases.length)],
                1);
    }

    /**
     * The least capacity of a queue, in units a second, however little the members demand.
     *
     * <p>A member always has some five requests under way while it recovers: for its lease, its registration, the plan,
     * a campaign and a poll. If the store takes half a TTL for those of all members, no window can keep a lease. So a
     * node has 15 units a second for each member, which is 1.5 times the demand of one with 80 partitions, and twice
     * that without leases. A statement in a pool takes 25 ms at most.
     */
    double capacityMin() {
        return pooled ? queue.servers() * 40.0 : members * (emulated ? 30.0 : 15.0);
    }

    /** Whether the requests of the whole outage are worked on after it. */
    boolean leavesBacklog() {
        return !refuses && !queue.dropsOverdue();
    }

    /**
     * The least work, in units, with which all members get their partitions back.
     *
     * <p>For each partition, a write enters its queue and a read shows that the key is the first. Without leases the
     * write is a request of its own, and both read the records of the key and of its lease. Each member revokes its
     * lease, gets another, registers and reads the plan, and reads the members again when another one is back.
     *
     * <p>An outage shorter than the TTL costs only some members their leases. Their partitions are taken by the others,
     * released, and taken back: three times the work.
     */
    double recoveryUnits(Duration ttl) {
        double perKey = queue.unitsPerKey();
        double perPartition = emulated ? 1 + 4 * perKey : 2 * perKey;
        double perMember = (emulated ? 2 : 1) * (6 + 3.0 * members);
        return (outage.compareTo(ttl) < 0 ? 3 : 1) * partitions * perPartition + members * perMember;
    }
}
