package io.mandate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.etcdapi.StatusResponse;
import org.junit.jupiter.api.Test;

class AgreementTest {
    private static StatusResponse following(long leader) {
        return StatusResponse.newBuilder().setLeader(leader).build();
    }

    @Test
    void eachGroupHasOneLeaderAmongTheEndpointsThatKnowOne() {
        Agreement agreement = new Agreement();
        agreement.add("a", 0, following(1));
        agreement.add("a", 1, following(2));
        agreement.add("b", 0, following(0));
        agreement.add("b", 1, following(2));
        assertThat(agreement.difference()).isEmpty();

        agreement.add("c", 1, following(3));
        assertThat(agreement.difference()).get().asString().contains("leader of group 1: a has 2; c has 3");
        assertThat(agreement.mayComeSoon()).isTrue();
    }
}
