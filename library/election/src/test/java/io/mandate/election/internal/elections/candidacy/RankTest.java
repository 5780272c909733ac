package io.mandate.election.internal.elections.candidacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RankTest {
    @ParameterizedTest
    @CsvSource({
        "0,0,false,''",
        "7,0,false,-p7",
        "0,3,false,-w3",
        "7,3,false,-w3-p7",
        "7,3,true,-w3-t7-p100",
        "0,0,true,-t0-p100"
    })
    void aKeyHasItsRank(int priority, int weight, boolean requestsHandOver, String suffix) {
        Rank rank = new Rank(priority, weight, OptionalInt.empty(), requestsHandOver);
        assertThat(rank.suffix()).isEqualTo(suffix);
        assertThat(Rank.of("shop-w9-p9/abc-7-1" + suffix)).isEqualTo(rank);
    }

    @Test
    void theEssentialPartStandsBeforeWhatEarlierReleasesRead() {
        Rank rank = new Rank(7, 3, OptionalInt.of(0), true);
        assertThat(rank.suffix()).isEqualTo("-n0-w3-t7-p100");
        assertThat(Rank.of("shop/abc-7-1" + rank.suffix())).isEqualTo(rank);
    }
}
