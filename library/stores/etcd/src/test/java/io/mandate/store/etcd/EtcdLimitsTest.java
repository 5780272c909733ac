package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.ManagedChannel;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.store.etcd.internal.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** A real etcd at its limits. This one allows few operations, and its election timeout means leases of 3 s or more. */
@Tag("servers")
@Timeout(120)
class EtcdLimitsTest {
    @AutoClose
    private static final EtcdProcess ETCD = EtcdProcess.start("http", "--max-txn-ops=64", "--election-timeout=2000");

    @AutoClose
    private final EtcdStore store = ETCD.connect("");

    @Test
    void aBatchWithTooManyBytesOrOperationsIsSplit() {
        LargestBatch.assertAnsweredBy(store);
    }

    @Test
    void aListThatIsCutHasTheKeysThatWereCreatedFirst() {
        for (String key : List.of("cut/c", "cut/b", "cut/a")) {
            store.compareAndSet(key, 0, "v", 0).join();
        }

        assertThat(store.list("cut/", 2).join()).map(Entry::key).containsExactly("cut/c", "cut/b");
    }

    @Test
    void aGuardedWriteThatIsTooLargeIsKnownToHaveWrittenNothing() throws Exception {
        try (Election election = Election.on(store)
                        .name("large")
                        .ttl(Duration.ofSeconds(60))
                        .join();
                Leadership leadership = election.lead().get()) {
            StoreGuard guard = StoreGuard.on(store, "shop");
            byte[] value = new byte[1 << 20];

            assertThatThrownBy(() -> guard.write(
                            leadership.term(),
                            changes -> changes.put("a", value).put("b", value).put("c", value)))
                    .isInstanceOf(GuardException.class)
                    .isNotInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("--max-request-bytes");
            assertThatThrownBy(() -> guard.write(
                            leadership.term(),
                            changes -> IntStream.range(0, 64).forEach(key -> changes.put("k" + key, "v"))))
                    .isNotInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("--max-txn-ops");
        }
    }

    @Test
    void aFullStoreIsToldWithTheRemedyAndKeepsItsLeases() {
        long lease = store.grant(600_000).join().leaseId();
        alarm(AlarmRequest.AlarmAction.ACTIVATE);
        try {
            assertThatThrownBy(store.compareAndSet("full", 0, "v", lease)::join)
                    .hasMessageContainingAll("database space exceeded", "etcdctl alarm disarm")
                    .hasMessageNotContaining("did not answer");
            assertThatThrownBy(store.grant(600_000)::join).hasMessageContaining("etcdctl alarm disarm");
            assertThat(store.renew(lease).join()).isPresent();
            assertThat(store.readAll(List.of("full")).join()).containsExactly(Optional.empty());
        } finally {
            alarm(AlarmRequest.AlarmAction.DEACTIVATE);
        }
        assertThat(store.compareAndSet("full", 0, "v", lease).join()).isInstanceOf(CasResult.Written.class);
    }

    private static void alarm(AlarmRequest.AlarmAction action) {
        ManagedChannel channel = Endpoint.parse(ETCD.url()).channelBuilder().build();
        try {
            MaintenanceGrpc.newBlockingStub(channel)
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(action)
                            .setAlarm(AlarmType.NOSPACE)
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aTtlThatEtcdRaisesIsToldOnceAndNotReliedOn() {
        Logger logger = (Logger) LoggerFactory.getLogger(EtcdStore.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            assertThat(store.grant(2_000).join().ttlMillis()).isEqualTo(2_000);
            store.grant(2_000).join();
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("ttl-raised", "asked-ms=2000 granted-ms=3000");
    }
}
