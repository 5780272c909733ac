package io.mandate.server.etcd;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.etcd.EtcdApiFixture.put;
import static io.mandate.server.etcd.EtcdApiFixture.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.mandate.etcdapi.KVGrpc;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The node does no work whose result nobody reads, and none on a state that it cannot vouch for. */
class AbandonedCallsTest {
    private final EtcdApiFixture api = new EtcdApiFixture();

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void theReplicaLearnsThatTheCallerOfAWriteHasLeft() {
        api.replica.holdProposals(new CompletableFuture<>());
        Future<?> call = KVGrpc.newFutureStub(api.kv().getChannel()).put(put("a", "1"));
        eventually("the proposal", () -> !api.replica.proposed.isEmpty());
        assertThat(api.replica.abandoned.getAsBoolean()).isFalse();

        call.cancel(true);

        eventually("the replica to learn it", () -> api.replica.abandoned.getAsBoolean());
    }

    @Test
    void aReadIsNotMadeIfItsCallerHasLeftDuringTheBarrier() throws IOException {
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        api.replica.holdBarriers(barrier);
        // Without executors, a cancellation has reached the service when the client's call returns.
        String name = InProcessServerBuilder.generateName();
        Server direct = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addServices(api.api.services())
                .build()
                .start();
        ManagedChannel channel =
                InProcessChannelBuilder.forName(name).directExecutor().build();
        try {
            Future<?> abandoned = KVGrpc.newFutureStub(channel).range(range("a"));
            eventually("the barrier", () -> api.replica.barriers.get() == 1);

            abandoned.cancel(true);
            barrier.complete(null);
        } finally {
            channel.shutdownNow();
            direct.shutdownNow();
        }

        assertThat(api.api.reads(0).ranges()).isZero();
    }

    @Test
    void aNodeThatHasFailedServesNoSerializableRead() {
        api.replica.hasFailed = true;

        assertThatThrownBy(() -> api.kv()
                        .range(range("a").toBuilder().setSerializable(true).build()))
                .hasMessage("UNAVAILABLE: etcdserver: server stopped");
    }
}
