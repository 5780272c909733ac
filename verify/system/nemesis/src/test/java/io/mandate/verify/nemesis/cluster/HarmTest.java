package io.mandate.verify.nemesis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HarmTest {
    @Test
    void twoFaultsOfOneNodeSpareAMajorityOfThree() {
        Harm harm = new Harm(3);
        harm.separate(List.of(0), List.of(1, 2));
        harm.strike(0);
        assertThat(harm.sparesMajority()).isTrue();

        harm.strike(1);
        assertThat(harm.sparesMajority()).isFalse();
    }

    @Test
    void aBridgeMustBeSoundItself() {
        Harm harm = new Harm(3);
        harm.separate(List.of(0), List.of(2));
        assertThat(harm.sparesMajority()).isTrue();

        harm.strike(1);
        assertThat(harm.sparesMajority()).isFalse();
    }

    @Test
    void fiveNodesBearFaultsOfTwo() {
        Harm harm = new Harm(5);
        harm.separate(List.of(0), List.of(1, 2, 3, 4));
        harm.strike(4);
        assertThat(harm.sparesMajority()).isTrue();

        harm.separate(List.of(2), List.of(1));
        assertThat(harm.sparesMajority()).isFalse();
    }
}
