package io.mandate.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ConfigurationTest {
    /** Each voter has reached its own id. */
    private static long reached(long... voters) {
        return Configuration.ofVoters(voters).reachedByMajority(voter -> voter);
    }

    @Test
    void aMajorityIsMoreThanHalfOfTheVoters() {
        assertThat(reached(7)).isEqualTo(7);
        assertThat(reached(7, 9)).isEqualTo(7);
        assertThat(reached(1, 7, 9)).isEqualTo(7);
        assertThat(reached(1, 7, 8, 9)).isEqualTo(7);
        assertThat(reached(1, 2, 7, 8, 9)).isEqualTo(7);
        assertThat(Configuration.EMPTY.reachedByMajority(voter -> 1)).isZero();
        assertThat(Configuration.EMPTY.hasMajority(voter -> true)).isFalse();
        assertThat(Configuration.ofVoters(1, 2, 3, 4).hasMajority(voter -> voter <= 2))
                .isFalse();
    }

    @Test
    void learnersDoNotCount() {
        Configuration members = new Configuration(List.of(1L), List.of(8L, 9L));
        assertThat(members.reachedByMajority(member -> member)).isEqualTo(1);
        assertThat(members.hasMajority(member -> member > 1)).isFalse();
    }

    @Test
    void configurationsOverlapIfOneVoterDiffers() {
        Configuration three = Configuration.ofVoters(1, 2, 3);
        assertThat(three.overlaps(three.withVoter(4))).isTrue();
        assertThat(three.overlaps(three.without(1))).isTrue();
        assertThat(three.overlaps(new Configuration(List.of(1L, 2L, 3L), List.of(4L, 5L))))
                .isTrue();
        assertThat(three.overlaps(three.without(1).withVoter(4))).isFalse();
        assertThat(three.overlaps(Configuration.ofVoters(1, 2, 3, 4, 5))).isFalse();
    }

    @Test
    void membersAreNamedOnceAndLimited() {
        assertThatThrownBy(() -> Configuration.ofVoters(1, 1)).hasMessageContaining("named twice");
        assertThatThrownBy(() -> new Configuration(List.of(1L), List.of(1L))).hasMessageContaining("named twice");
        assertThatThrownBy(() -> Configuration.ofVoters(0)).hasMessageContaining("id 0");
        long[] many = LongStream.rangeClosed(1, Configuration.MEMBERS_MAX + 1).toArray();
        assertThatThrownBy(() -> Configuration.ofVoters(many)).hasMessageContaining("33 members");
    }

    @Test
    void detailsStayWithMembersThatChange() {
        Configuration.Details addresses = () -> 20;
        Configuration present = Configuration.ofVoters(1, 2).with(addresses);
        assertThat(present.withLearner(3)).isEqualTo(new Configuration(List.of(1L, 2L), List.of(3L), addresses));
        assertThat(present.withLearner(3).withVoter(3).without(1).details()).isSameAs(addresses);
        assertThat(present.bytes()).isEqualTo(2 * Long.BYTES + 20);
    }
}
