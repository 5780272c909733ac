package io.mandate.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KnownLeaderTest {
    private static final long SELF = 1;
    private static final long OTHER = 2;

    private final KnownLeader leader = new KnownLeader(SELF);

    @Test
    void noLeaderIsKnownAtFirst() {
        assertThat(leader.leader()).isZero();
        assertThat(leader.leaderElsewhere()).isZero();
        assertThat(leader.isSelf()).isFalse();
    }

    @Test
    void aDeposedLeaderKnowsNoLeaderUntilItFollowsOne() {
        assertThat(leader.update(4, SELF)).isTrue();
        assertThat(leader.isSelf()).isTrue();
        assertThat(leader.leaderElsewhere()).isZero();
        assertThat(leader.update(5, 0)).isTrue();
        assertThat(leader.isSelf()).isFalse();
        assertThat(leader.update(5, OTHER)).isTrue();
        assertThat(leader.leaderElsewhere()).isEqualTo(OTHER);
        assertThat(leader.term()).isEqualTo(5);
        assertThat(leader.changes()).isEqualTo(2);
    }

    @Test
    void theSameLeaderInALaterTermIsAChange() {
        leader.update(4, OTHER);
        assertThat(leader.update(4, OTHER)).isFalse();
        assertThat(leader.update(5, OTHER)).isTrue();
        assertThat(leader.changes()).isEqualTo(2);
    }

    @Test
    void awaitCompletesWhenAMatchingLeaderIsKnown() {
        CompletableFuture<Void> other = leader.await(member -> member == OTHER);
        leader.update(1, SELF);
        assertThat(other).isNotDone();
        leader.update(2, 0);
        leader.update(2, OTHER);
        assertThat(other).isCompleted();
        assertThat(leader.await(member -> member == OTHER)).as("known already").isCompleted();
    }
}
