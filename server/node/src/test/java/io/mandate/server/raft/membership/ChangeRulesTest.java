package io.mandate.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ChangeRulesTest {
    private static final UUID DISK = new UUID(7, 7);
    private static final UUID OTHER_DISK = new UUID(8, 8);

    /** Members 1 and up that were there from the beginning. */
    private static Members voters(int count) {
        return new Members(
                1,
                LongStream.rangeClosed(1, count)
                        .mapToObj(id -> new ClusterMember(id, url(id), true, ClusterMember.FIRST_DISK))
                        .toList(),
                List.of());
    }

    private static String url(long id) {
        return "http://host-" + id + ":2380";
    }

    private static MemberRequest request(MemberRequest.Kind kind, long id, long urlOf) {
        return new MemberRequest(kind, id, url(urlOf), ClusterMember.NO_DISK, false);
    }

    private static Members add(Members present, long id, Long... absent) {
        return ChangeRules.apply(request(MemberRequest.Kind.ADD, id, id), present, allBut(absent));
    }

    private static Members addLearner(Members present, long id, Long... absent) {
        return ChangeRules.apply(request(MemberRequest.Kind.ADD_LEARNER, id, id), present, allBut(absent));
    }

    private static Members remove(Members present, long id, Long... absent) {
        return ChangeRules.apply(MemberRequest.remove(id), present, allBut(absent));
    }

    private static Members promote(Members present, long id, Long... absent) {
        return ChangeRules.apply(MemberRequest.promote(id), present, allBut(absent));
    }

    private static Members join(Members present, long newId, long urlOf, UUID disk) {
        return ChangeRules.apply(
                new MemberRequest(MemberRequest.Kind.JOIN, newId, url(urlOf), disk, false), present, allBut());
    }

    private static ChangeRules.Health allBut(Long... absent) {
        return health(Set.of(), Set.of(absent));
    }

    /** All others are started and connected; the absent ones have served before unless they never started. */
    private static ChangeRules.Health health(Set<Long> neverStarted, Set<Long> absent) {
        return new ChangeRules.Health() {
            @Override
            public boolean isStarted(long member) {
                return !neverStarted.contains(member);
            }

            @Override
            public boolean isRunning(long member) {
                return !neverStarted.contains(member) && !absent.contains(member);
            }

            @Override
            public boolean isReady(long member) {
                return isRunning(member);
            }
        };
    }

    private static void assertRefused(Kind kind, ThrowingCallable change) {
        assertThatThrownBy(change)
                .isInstanceOfSatisfying(
                        ReplicationException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(kind));
    }

    @Test
    void aMajorityOfTheVotersIsNotReplacedAtOnce() {
        Members first = join(voters(3), 12, 2, DISK);
        Members both = join(first, 13, 3, OTHER_DISK);

        ChangeRules.requireMajorityKept(List.of(1L, 2L, 3L), first);
        ChangeRules.requireMajorityKept(List.of(1L, 3L, 12L), both);
        for (List<Long> voters : List.of(List.of(1L, 2L, 3L), List.of(1L, 3L))) {
            assertThatThrownBy(() -> ChangeRules.requireMajorityKept(voters, both))
                    .isInstanceOf(ReplicationException.class)
                    .hasMessageContaining("voters would keep their disks");
        }
    }

    @Test
    void anAddedMemberWaitsForItsDisk() {
        Members four = add(voters(3), 4);
        assertThat(four.version()).isEqualTo(2);
        assertThat(four.find(4)).contains(new ClusterMember(4, url(4), true, ClusterMember.NO_DISK));
        assertThat(addLearner(voters(3), 4).isLearner(4)).isTrue();
    }

    @Test
    void aUrlBelongsToOneMember() {
        assertRefused(
                Kind.PEER_URL_EXISTS,
                () -> ChangeRules.apply(request(MemberRequest.Kind.ADD, 9, 2), voters(3), allBut()));
        assertRefused(
                Kind.PEER_URL_EXISTS, () -> ChangeRules.apply(MemberRequest.update(1, url(2)), voters(3), allBut()));
    }

    @Test
    void anAddIsRefusedIfTheMembersThatRunWouldBeNoMajority() {
        assertRefused(Kind.UNHEALTHY, () -> add(voters(3), 4, 3L));
        assertRefused(Kind.UNHEALTHY, () -> addLearner(voters(3), 4, 3L));
        assertThat(add(voters(5), 6, 5L).contains(6)).isTrue();
        ChangeRules.Health twoNeverStarted = health(Set.of(2L, 3L), Set.of());
        assertRefused(
                Kind.NOT_ENOUGH_STARTED,
                () -> ChangeRules.apply(request(MemberRequest.Kind.ADD, 4, 4), voters(3), twoNeverStarted));
        assertThat(add(voters(1), 2).contains(2)).as("a second member").isTrue();
    }

    @Test
    void aClusterHasOneLearner() {
        Members withLearner = addLearner(voters(3), 4);
        assertRefused(Kind.TOO_MANY_LEARNERS, () -> addLearner(withLearner, 5));
        assertThat(add(withLearner, 5).contains(5)).isTrue();
    }

    @Test
    void aClusterHasALimitedNumberOfMembers() {
        assertRefused(Kind.TOO_MANY_MEMBERS, () -> add(voters(Members.MEMBERS_MAX), 99));
    }

    @Test
    void onlyALearnerThatHasCaughtUpIsPromoted() {
        Members withLearner = addLearner(voters(3), 4);
        assertThat(promote(withLearner, 4).isLearner(4)).isFalse();
        assertRefused(Kind.LEARNER_NOT_READY, () -> promote(withLearner, 4, 4L));
        assertRefused(Kind.NOT_A_LEARNER, () -> promote(withLearner, 1));
        assertRefused(Kind.MEMBER_NOT_FOUND, () -> promote(withLearner, 9));
    }

    @Test
    void aRemovalIsRefusedIfTheRestCouldNotElectALeader() {
        assertThat(remove(voters(3), 3).list()).hasSize(2);
        assertThat(remove(voters(3), 3, 3L).list()).as("a dead member").hasSize(2);
        assertRefused(Kind.UNHEALTHY, () -> remove(voters(3), 2, 3L));
        assertRefused(Kind.NOT_ENOUGH_STARTED, () -> remove(voters(1), 1));
        assertRefused(Kind.MEMBER_NOT_FOUND, () -> remove(voters(3), 9));
        assertThat(remove(addLearner(voters(3), 4), 4, 4L).list()).hasSize(3);
    }

    @Test
    void aRepeatedChangeThatHasTakenEffectSucceeds() {
        Members four = add(voters(3), 4);
        assertThat(add(four, 4)).isSameAs(four);
        Members three = remove(four, 4);
        assertRefused(Kind.MEMBER_NOT_FOUND, () -> add(three, 4));
        assertThat(ChangeRules.apply(MemberRequest.remove(4).again(), three, allBut()))
                .isSameAs(three);
        assertThat(ChangeRules.apply(MemberRequest.promote(1).again(), three, allBut()))
                .isSameAs(three);
        assertThat(ChangeRules.apply(MemberRequest.update(1, url(1)), three, allBut()))
                .isSameAs(three);
    }

    @Test
    void aNodeWithAnEmptyDiskTakesThePlaceOfTheMemberThatWaitsAtItsUrl() {
        Members joined = join(add(voters(3), 4), 99, 4, DISK);
        assertThat(joined.find(4)).get().extracting(ClusterMember::disk).isEqualTo(DISK);
        assertThat(join(joined, 98, 4, DISK)).as("asks again").isSameAs(joined);
        assertRefused(Kind.MEMBER_NOT_FOUND, () -> join(voters(3), 99, 4, DISK));
    }

    /** What the first disk has voted for and acknowledged must never count for the second one. */
    @Test
    void anotherDiskAtTheSameUrlGetsAnotherIdAndTheFirstIsRemovedForGood() {
        Members joined = join(add(voters(3), 4), 99, 4, DISK);
        Members replaced = join(joined, 99, 4, OTHER_DISK);
        assertThat(replaced.contains(4)).isFalse();
        assertThat(replaced.removed()).containsExactly(4L);
        assertThat(replaced.find(99)).contains(new ClusterMember(99, url(4), true, OTHER_DISK));
        assertThat(replaced.version()).isEqualTo(joined.version() + 1);
        assertThat(join(voters(3), 99, 1, DISK).contains(1))
                .as("a first member")
                .isFalse();
    }

    @Test
    void theOldestRemovedIdsAreForgotten() {
        Members members = voters(3);
        for (long id = 10; id < 10 + Members.REMOVED_MAX + 5; id++) {
            members = remove(addLearner(members, id), id);
        }
        assertThat(members.removed())
                .hasSize(Members.REMOVED_MAX)
                .doesNotContain(14L)
                .contains(15L);
        assertThat(members.bytes()).isLessThan(Members.BYTES_MAX);
    }

    @Test
    void membersAndRequestsAreReadAsTheyWereWritten() {
        Members members = join(remove(addLearner(add(voters(3), -4), 5), 2), 99, 1, DISK);
        ByteBuffer bytes = ByteBuffer.allocate(members.bytes());
        members.write(bytes);
        assertThat(bytes.hasRemaining()).isFalse();
        assertThat(Members.read(bytes.flip())).isEqualTo(members);
        for (int length = 0; length < members.bytes(); length++) {
            ByteBuffer truncated = ByteBuffer.wrap(bytes.array(), 0, length);
            assertThatThrownBy(() -> Members.read(truncated)).isInstanceOf(IllegalArgumentException.class);
        }
        List<MemberRequest> requests = new ArrayList<>(List.of(
                MemberRequest.add(url(1), true),
                MemberRequest.promote(-1),
                MemberRequest.remove(3).again(),
                MemberRequest.update(3, url(4)),
                MemberRequest.join(url(5), DISK)));
        for (MemberRequest request : requests) {
            assertThat(MemberRequest.decode(ByteBuffer.wrap(request.encode()))).isEqualTo(request);
        }
    }
}
