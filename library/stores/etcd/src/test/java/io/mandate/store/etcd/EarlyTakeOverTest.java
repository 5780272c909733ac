package io.mandate.store.etcd;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.testkit.internal.LossyProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The TTL outlasts each test, so only a closed connection can shorten a lease. */
@Tag("integration")
@Timeout(120)
class EarlyTakeOverTest implements LeaseBinding.Listener {
    private static final Duration TTL = Duration.ofHours(1);
    private static final Duration LONG_GRACE = Duration.ofMinutes(10);

    @AutoClose
    private static final EmbeddedNode NODE = new EmbeddedNode();

    private final Semaphore renewalsAskedFor = new Semaphore(0);
    private final CompletableFuture<String> unsupported = new CompletableFuture<>();

    @Override
    public void renewNow() {
        renewalsAskedFor.release();
    }

    @Override
    public void unsupported(String reason) {
        unsupported.complete(reason);
    }

    private static LossyProxy proxy() throws IOException {
        return new LossyProxy(
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(),
                        URI.create(NODE.address()).getPort()),
                0);
    }

    private static EtcdStore through(LossyProxy proxy) {
        return EtcdStore.connect(
                EtcdOptions.ofAddress("127.0.0.1:" + proxy.address().getPort())
                        .withRequestTimeout(Duration.ofSeconds(30)));
    }

    private void renewWhenAsked(EtcdStore store, LeaseGrant lease) throws InterruptedException {
        renewalsAskedFor.acquire();
        eventually(
                "it is renewed",
                () -> store.renew(lease.leaseId())
                        .exceptionally(failure -> Optional.empty())
                        .get()
                        .isPresent());
    }

    /** Negative if the lease has ended. */
    private static long secondsLeft(LeaseGrant lease) {
        ManagedChannel channel = NODE.channel();
        try {
            return LeaseGrpc.newBlockingStub(channel)
                    .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                            .setID(lease.leaseId())
                            .build())
                    .getTTL();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void eachClosedConnectionBeginsTheGraceAndEachRenewalEndsIt() throws Exception {
        try (LossyProxy proxy = proxy();
                EtcdStore store = through(proxy)) {
            LeaseGrant lease = store.grant(TTL.toMillis()).get();
            store.bindToConnection(lease, LONG_GRACE.toMillis(), this);
            for (int round = 0; round < 3; round++) {
                renewWhenAsked(store, lease);
                assertThat(secondsLeft(lease)).isGreaterThan(LONG_GRACE.toSeconds());

                proxy.breakConnections();
                eventually("the grace has begun", () -> secondsLeft(lease) <= LONG_GRACE.toSeconds());
            }
            assertThat(unsupported).isNotDone();
        }
    }

    @Test
    void onlyTheLeasesThatAreBoundEndWithTheirConnection() throws Exception {
        try (LossyProxy proxy = proxy();
                EtcdStore store = through(proxy)) {
            LeaseGrant plain = store.grant(TTL.toMillis()).get();
            store.renew(plain.leaseId()).get();
            LeaseGrant bound = store.grant(TTL.toMillis()).get();
            store.bindToConnection(bound, 50, this);
            renewWhenAsked(store, bound);

            proxy.breakConnections();

            eventually("the bound lease has ended", () -> secondsLeft(bound) < 0);
            assertThat(secondsLeft(plain)).isGreaterThan(LONG_GRACE.toSeconds());
        }
    }

    @Test
    void aNodeInThisJvmSaysThatItHasNoConnection() throws Exception {
        try (EtcdStore store = NODE.inProcess()) {
            LeaseGrant lease = store.grant(TTL.toMillis()).get();
            store.bindToConnection(lease, 50, this);
            renewWhenAsked(store, lease);

            assertThat(unsupported.get()).contains("in this JVM");
        }
    }
}
