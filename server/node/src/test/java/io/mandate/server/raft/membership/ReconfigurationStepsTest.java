package io.mandate.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.raft.Configuration;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReconfigurationStepsTest {
    private static final long LEADER = 1;

    /** Members with these ids: a negative one is a learner. */
    private static Members members(long version, long... ids) {
        List<ClusterMember> list = new ArrayList<>();
        for (long id : ids) {
            list.add(new ClusterMember(
                    Math.abs(id), "http://host-" + Math.abs(id) + ":1", id > 0, ClusterMember.NO_DISK));
        }
        return new Members(version, list, List.of());
    }

    private static Configuration step(Configuration present, Members members, Long... inSync) {
        return ReconfigurationSteps.next(present, members, LEADER, Set.of(inSync)::contains);
    }

    private static Configuration configuration(Members members, List<Long> voters, Long... learners) {
        return new Configuration(voters, List.of(learners), members);
    }

    @Test
    void aNewMemberLearnsUntilItIsInSync() {
        Members four = members(2, 1, 2, 3, 4);
        Configuration learns = step(configuration(members(1, 1, 2, 3), List.of(1L, 2L, 3L)), four, 1L, 2L, 3L);
        assertThat(learns).isEqualTo(configuration(four, List.of(1L, 2L, 3L), 4L));
        assertThat(step(learns, four, 2L, 3L)).isEqualTo(learns);
        Configuration votes = step(learns, four, 2L, 3L, 4L);
        assertThat(votes).isEqualTo(configuration(four, List.of(1L, 2L, 3L, 4L)));
        assertThat(ReconfigurationSteps.isDone(learns, four)).isFalse();
        assertThat(ReconfigurationSteps.isDone(votes, four)).isTrue();
    }

    @Test
    void aLearnerThatShallNotVoteDoesNot() {
        Members four = members(2, 1, 2, 3, -4);
        Configuration learns = configuration(four, List.of(1L, 2L, 3L), 4L);
        assertThat(step(learns, four, 4L)).isEqualTo(learns);
        assertThat(ReconfigurationSteps.isDone(learns, four)).isTrue();
    }

    @Test
    void aGroupHasFollowedWhenItCountsTheMemberAsWasDecided() {
        Members three = members(2, 1, 2, 3);
        assertThat(ReconfigurationSteps.hasFollowed(configuration(three, List.of(1L, 2L, 3L, 4L)), 4, three))
                .isFalse();
        assertThat(ReconfigurationSteps.hasFollowed(configuration(three, List.of(1L, 2L, 3L)), 4, three))
                .isTrue();
        assertThat(ReconfigurationSteps.hasFollowed(configuration(three, List.of(1L, 2L), 3L), 3, three))
                .isFalse();
        assertThat(ReconfigurationSteps.hasFollowed(configuration(three, List.of(1L, 2L, 3L)), 3, three))
                .isTrue();
        Configuration earlier = configuration(members(1, 1, 2, -3), List.of(1L, 2L), 3L);
        assertThat(ReconfigurationSteps.hasFollowed(earlier, 3, three)).isFalse();
    }

    @Test
    void theLeaderRemovesItselfLast() {
        Members two = members(2, 3, 4);
        Configuration first = step(configuration(two, List.of(1L, 2L, 3L, 4L)), two);
        assertThat(first.voters()).containsExactly(1L, 3L, 4L);
        assertThat(step(first, two).voters()).containsExactly(3L, 4L);
    }

    @Test
    void aMemberKeepsItsVoteUntilAMajorityOfTheOthersVotes() {
        Members three = members(2, 1, 4, 5);
        Configuration present = configuration(three, List.of(1L, 2L), 4L, 5L);
        assertThat(step(present, three)).isEqualTo(present);
        Configuration next = step(present, three, 4L);
        assertThat(next.voters()).containsExactly(1L, 2L, 4L);
        assertThat(step(next, three).voters()).containsExactly(1L, 4L);
    }

    /** With 2 and its successor 5 among four voters, the loss of 5 would leave no majority. */
    @Test
    void aLostVoterGoesBeforeAnotherComesIfTheMajorityStaysAsLarge() {
        Members four = members(2, 1, 3, 4, 5);
        Configuration present = configuration(four, List.of(1L, 2L, 3L), 4L, 5L);
        assertThat(step(present, four, 3L, 5L).voters()).containsExactly(1L, 3L);
        assertThat(step(present, four, 2L, 3L, 5L).voters()).containsExactly(1L, 2L, 3L, 5L);
    }

    @Test
    void ofTwoVotersThatLeaveTheAbsentOneGoesFirst() {
        Members three = members(2, 1, 4, 5);
        Configuration present = configuration(three, List.of(1L, 2L, 3L), 4L, 5L);
        assertThat(step(present, three, 2L).voters()).containsExactly(1L, 2L);
    }

    /**
     * Whatever was decided meanwhile, by whichever leader, each step changes one voter, and the last one is reached.
     */
    @Test
    void everyWayHasSafeStepsAndAnEnd() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            Members members = members(1, 1, 2, 3);
            Configuration present = configuration(members, List.of(1L, 2L, 3L));
            for (int i = 0; i < 30; i++) {
                if (random.nextInt(4) == 0) {
                    Set<Long> ids = new TreeSet<>();
                    while (ids.size() < 1 + random.nextInt(5)) {
                        ids.add(1 + (long) random.nextInt(8));
                    }
                    members = members(
                            members.version() + 1,
                            ids.stream().mapToLong(Long::longValue).toArray());
                }
                present = checkedStep(present, members, random, seed);
            }
            int steps = 0;
            while (!ReconfigurationSteps.isDone(present, members)) {
                present = checkedStep(present, members, null, seed);
                assertThat(++steps).as("steps with seed " + seed).isLessThan(20);
            }
        }
    }

    private static Configuration checkedStep(
            Configuration present, Members members, @Nullable Random random, int seed) {
        Configuration next = ReconfigurationSteps.next(
                present, members, present.voters().get(0), member -> random == null || random.nextBoolean());
        Set<Long> changed = new TreeSet<>(next.voters());
        changed.removeAll(present.voters());
        present.voters().stream().filter(voter -> !next.isVoter(voter)).forEach(changed::add);
        assertThat(changed).as("changed voters with seed " + seed).hasSizeLessThanOrEqualTo(1);
        assertThat(next.voters()).isNotEmpty();
        return next;
    }
}
