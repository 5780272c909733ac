package io.mandate.raft;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The members of a group. A member uses the latest configuration in its log, committed or not (Raft thesis §4.1).
 *
 * @param voters the members that elect leaders and commit entries, in ascending order
 * @param learners the members that only receive the log (§4.2.1), in ascending order
 * @param details what the caller keeps with the members
 */
public record Configuration(List<Long> voters, List<Long> learners, Details details) implements Content {
    /** The maximum number of members. It is small because the leader sends every entry to each member. */
    public static final int MEMBERS_MAX = 32;

    /** What the caller keeps with the members, such as their addresses. The core replicates it. */
    @FunctionalInterface
    public interface Details {
        /** Whether the next change may make this learner a voter. */
        default boolean mayPromote(long learner) {
            return true;
        }

        Details NONE = () -> 0;

        /** The size of the encoded details, in bytes. */
        int bytes();
    }

    /** The configuration of a member that waits to be added to a group. */
    public static final Configuration EMPTY = new Configuration(List.of(), List.of());

    public Configuration {
        voters = sorted(voters);
        learners = sorted(learners);
        long distinct =
                Stream.concat(voters.stream(), learners.stream()).distinct().count();
        if (distinct != voters.size() + learners.size()) {
            throw new IllegalArgumentException("a member is named twice: voters " + voters + ", learners " + learners);
        }
        if (voters.contains(HardState.NOBODY) || learners.contains(HardState.NOBODY)) {
            throw new IllegalArgumentException("the id 0 stands for no member");
        }
        if (distinct > MEMBERS_MAX) {
            throw new IllegalArgumentException(distinct + " members are more than the limit of " + MEMBERS_MAX);
        }
    }

    /** Members without details. */
    public Configuration(List<Long> voters, List<Long> learners) {
        this(voters, learners, Details.NONE);
    }

    private static List<Long> sorted(List<Long> members) {
        return members.stream().sorted().toList();
    }

    public static Configuration ofVoters(long... voters) {
        return new Configuration(LongStream.of(voters).boxed().toList(), List.of());
    }

    /** These members without one of them. */
    public Configuration without(long member) {
        return new Configuration(without(voters, member), without(learners, member), details);
    }

    /** Returns a copy in which the member is a voter, promoted or newly added. */
    public Configuration withVoter(long member) {
        return new Configuration(with(voters, member), without(learners, member), details);
    }

    /** Returns a copy in which the member is a learner, demoted or newly added. */
    public Configuration withLearner(long member) {
        return new Configuration(without(voters, member), with(learners, member), details);
    }

    /** These members with other details. */
    public Configuration with(Details others) {
        return new Configuration(voters, learners, others);
    }

    private static List<Long> without(List<Long> members, long member) {
        return members.stream().filter(other -> other != member).toList();
    }

    private static List<Long> with(List<Long> members, long member) {
        return Stream.concat(without(members, member).stream(), Stream.of(member))
                .toList();
    }

    public boolean isVoter(long member) {
        return voters.contains(member);
    }

    /**
     * Returns the learners that must also agree before abstentions can win an election, because their promotion may be
     * among the lost entries. If an even number of voters has grown by one, the new voter and a minority that has lost
     * entries form a majority. With an odd number the list is empty, because every majority after a promotion includes
     * an old voter outside that minority.
     */
    List<Long> possibleVoters() {
        return voters.size() % 2 == 0
                ? learners.stream().filter(details::mayPromote).toList()
                : List.of();
    }

    /**
     * Returns the members that must all agree in an election that needs abstentions: the voters, and the
     * {@code possibleVoters}.
     */
    public List<Long> unanimity() {
        return Stream.concat(voters.stream(), possibleVoters().stream()).toList();
    }

    public boolean isMember(long member) {
        return isVoter(member) || learners.contains(member);
    }

    /** All members: voters, then learners. */
    public List<Long> members() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }

    /** Those who elect leaders and commit entries. */
    private List<Long> electorate() {
        return voters;
    }

    /** Whether a majority of the voters satisfies the condition. */
    boolean hasMajority(LongPredicate condition) {
        int satisfied = 0;
        for (long voter : electorate()) {
            if (condition.test(voter)) {
                satisfied++;
            }
        }
        return satisfied > electorate().size() / 2;
    }

    /** The largest value that a majority of the voters has reached; 0 if there are no voters. */
    long reachedByMajority(LongUnaryOperator valueOf) {
        if (voters.isEmpty()) {
            return 0;
        }
        long[] values = new long[electorate().size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = valueOf.applyAsLong(electorate().get(i));
        }
        Arrays.sort(values);
        return values[(values.length - 1) / 2];
    }

    /**
     * Whether every majority of this configuration shares a member with every majority of the other one, because they
     * differ by one voter at most (§4.1).
     */
    boolean overlaps(Configuration other) {
        long removed = voters.stream().filter(voter -> !other.isVoter(voter)).count();
        long added = other.voters.stream().filter(voter -> !isVoter(voter)).count();
        return removed + added <= 1;
    }

    @Override
    public int bytes() {
        return Long.BYTES * (voters.size() + learners.size()) + details.bytes();
    }

    @Override
    public String toString() {
        return "voters " + inHex(voters) + (learners.isEmpty() ? "" : " learners " + inHex(learners));
    }

    /** Formats member ids in hexadecimal, as etcd's tools print them. */
    private static List<String> inHex(List<Long> members) {
        return members.stream().map(Long::toHexString).toList();
    }
}
