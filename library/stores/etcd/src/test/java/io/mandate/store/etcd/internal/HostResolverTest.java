package io.mandate.store.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostResolverTest {
    @ParameterizedTest
    @ValueSource(strings = {"stack_etcd:2379", "etcd.1:2379", "etcd:2379"})
    void aChannelTakesEachName(String address) {
        ManagedChannel channel = Endpoint.parse(address).channelBuilder().build();
        try {
            assertThat(channel.authority()).isEqualTo(address);
        } finally {
            channel.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd.test", "stack_etcd.test"})
    void tlsGetsAnAbsoluteNameWithoutItsDot(String host) {
        ManagedChannel channel =
                new Endpoint(host + ".", 2379, true).channelBuilder().build();
        try {
            assertThat(channel.authority()).isEqualTo(host + ":2379");
        } finally {
            channel.shutdownNow();
        }
    }
}
