package io.mandate.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterMemberTest {
    @Test
    void aPeerUrlMayHaveAnUnderscore() {
        assertThat(ClusterMember.isPeerUrl("https://stack_etcd.1:2380")).isTrue();
        assertThat(ClusterMember.address("https://stack_etcd.1:2380"))
                .isEqualTo(InetSocketAddress.createUnresolved("stack_etcd.1", 2380));
    }

    @Test
    void anAbsoluteNameIsTheSameMember() {
        assertThat(Members.isSameUrl("https://n1.test.:2380", "https://n1.test:2380"))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://a_b", "http://a_b:0", "http://a_b:1/c", "http://u@a_b:1", "http://10.0.0.256:1"})
    void otherFaultsRemainFaults(String url) {
        assertThat(ClusterMember.isPeerUrl(url)).isFalse();
    }
}
