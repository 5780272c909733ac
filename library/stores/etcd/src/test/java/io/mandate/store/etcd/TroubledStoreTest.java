package io.mandate.store.etcd;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mandate.election.store.CasResult;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.AuthenticateResponse;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.testkit.internal.LossyProxy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that is overloaded, silent, or no longer what it was. */
@Tag("slow")
@Timeout(120)
class TroubledStoreTest {
    private static final long WAIT_SECONDS_MAX = 20;

    private static EtcdStore connect(Duration timeout, String... endpoints) {
        return EtcdStore.connect(EtcdOptions.of(List.of(endpoints)).withRequestTimeout(timeout));
    }

    private static boolean succeeds(CompletableFuture<?> request) {
        return request.handle((answer, failure) -> failure == null).join();
    }

    @Test
    void leasesDoNotWaitForWritesThatHaveUsedUpTheStreams() throws Exception {
        try (ScriptedStore server = new ScriptedStore(settings -> settings.maxConcurrentCallsPerConnection(4));
                EtcdStore store = connect(Duration.ofSeconds(60), server.address())) {
            List<CompletableFuture<CasResult>> writes = IntStream.range(0, 8)
                    .mapToObj(key -> store.compareAndSet("k" + key, 0, "v", 0))
                    .toList();

            long lease =
                    store.grant(2_000).get(WAIT_SECONDS_MAX, TimeUnit.SECONDS).leaseId();

            assertThat(store.renew(lease).get(WAIT_SECONDS_MAX, TimeUnit.SECONDS))
                    .contains(2_000L);
            assertThat(writes).noneMatch(CompletableFuture::isDone);
        }
    }

    /** The clients' pings would end the silent connection after 13 s, so they are turned off. */
    @Test
    void renewalsAndReadsLeaveASilentConnectionWithoutWaitingForPings() throws Exception {
        try (ScriptedStore server = new ScriptedStore(settings -> settings.addService(reads(() -> Status.OK)));
                LossyProxy relay = new LossyProxy(server.socket(), 0);
                EtcdStore store = EtcdStore.connect(
                        EtcdOptions.of(List.of("127.0.0.1:" + relay.address().getPort()))
                                .withRequestTimeout(Duration.ofMillis(600)),
                        channel -> channel.keepAliveTime(1, TimeUnit.HOURS))) {
            eventually("first answers", () -> succeeds(store.renew(7)) && succeeds(store.read("k")));

            relay.silenceConnections();

            eventually("a renewal", () -> succeeds(store.renew(7)));
            eventually("a read", () -> succeeds(store.read("k")));
        }
    }

    @Test
    @Tag("servers")
    void aWatchComesBackFromASilentConnectionThatRequestsHaveLeft() throws Exception {
        AtomicInteger begun = new AtomicInteger();
        try (ScriptedStore server = new ScriptedStore(settings -> settings.addService(reads(() -> Status.OK))
                        .addService(watches((id, answers) -> answers.onNext(created(id)))));
                LossyProxy relay = new LossyProxy(server.socket(), 0);
                EtcdStore store = connect(
                        Duration.ofMillis(600), "127.0.0.1:" + relay.address().getPort())) {
            store.watch("k", begun::incrementAndGet);
            eventually("the watch", () -> begun.get() == 1);

            relay.silenceConnections();

            eventually("a read", () -> succeeds(store.read("k")));
            eventually("the watch again", () -> begun.get() >= 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdserver: rpc not supported for learner", "etcdserver: not capable"})
    void aMemberThatIsALearnerOrHasJustJoinedIsLeftForTheNext(String text) throws Exception {
        Status refusal = Status.FAILED_PRECONDITION.withDescription(text);
        try (ScriptedStore learner = new ScriptedStore(settings -> settings.addService(reads(() -> refusal)));
                ScriptedStore voter = new ScriptedStore(settings -> settings.addService(reads(() -> Status.OK)));
                EtcdStore store = connect(Duration.ofSeconds(30), learner.address(), voter.address())) {
            assertThat(store.read("k").get()).isEmpty();
        }
    }

    /** A slow machine only makes fewer attempts. Without a back-off there would be 80. */
    @Test
    @Tag("servers")
    void attemptsBecomeRarer() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Supplier<Status> overloaded = () -> {
            attempts.incrementAndGet();
            return Status.RESOURCE_EXHAUSTED;
        };
        try (ScriptedStore server = new ScriptedStore(settings -> settings.addService(reads(overloaded)));
                EtcdStore store = connect(Duration.ofSeconds(2), server.address())) {
            assertThat(succeeds(store.read("k"))).isFalse();
            assertThat(attempts).hasValueLessThanOrEqualTo(24);
        }
    }

    @Test
    void watchesAreCreatedAtThePaceOfTheStore() throws Exception {
        Queue<Runnable> confirmations = new ConcurrentLinkedQueue<>();
        AtomicInteger begun = new AtomicInteger();
        try (ScriptedStore server = new ScriptedStore(settings -> settings.addService(reads(() -> Status.OK))
                        .addService(watches((id, answers) -> confirmations.add(() -> answers.onNext(created(id))))));
                EtcdStore store = connect(Duration.ofSeconds(30), server.address())) {
            IntStream.range(0, 500).forEach(key -> store.watch("k" + key, begun::incrementAndGet));
            eventually("the first watches", () -> confirmations.size() >= 128);
            store.read("behind the watches on their connection").get();
            assertThat(confirmations).hasSize(128);

            eventually("all watches", () -> {
                while (!confirmations.isEmpty()) {
                    confirmations.remove().run();
                }
                return begun.get() == 500;
            });
        }
    }

    @Test
    void aWatchThatWasRefusedWithoutItsIdIsCreatedAgain() throws Exception {
        AtomicBoolean full = new AtomicBoolean(true);
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        WatchResponse refusal = created(-1).toBuilder().setCanceled(true).build();
        try (ScriptedStore server = new ScriptedStore(settings -> settings.addService(
                        watches((id, answers) -> answers.onNext(full.getAndSet(false) ? refusal : created(id)))));
                EtcdStore store = connect(Duration.ofSeconds(30), server.address())) {
            store.watch("k", () -> begun.complete(true));
            assertThat(begun.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aWatchThatACompactionHasEndedIsCreatedAgainAndCallsBack() throws Exception {
        AtomicBoolean behind = new AtomicBoolean(true);
        AtomicInteger calls = new AtomicInteger();
        try (ScriptedStore server = new ScriptedStore(settings -> settings.addService(watches((id, answers) -> {
                    answers.onNext(created(id));
                    if (behind.getAndSet(false)) {
                        answers.onNext(WatchResponse.newBuilder()
                                .setWatchId(id)
                                .setCanceled(true)
                                .setCompactRevision(9)
                                .build());
                    }
                })));
                EtcdStore store = connect(Duration.ofSeconds(30), server.address())) {
            store.watch("k", calls::incrementAndGet);
            eventually("the watch has begun twice", () -> calls.get() == 2);
        }
    }

    @Test
    void aLoginGetsAsMuchTimeAsTheRequestThatWaitsForIt() throws Exception {
        CompletableFuture<Long> secondsLeft = new CompletableFuture<>();
        BindableService logins = new AuthGrpc.AuthImplBase() {
            @Override
            public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
                secondsLeft.complete(
                        Objects.requireNonNull(Context.current().getDeadline()).timeRemaining(TimeUnit.SECONDS));
                answer.onNext(AuthenticateResponse.getDefaultInstance());
                answer.onCompleted();
            }
        };
        try (ScriptedStore server = new ScriptedStore(settings -> settings.addService(logins))) {
            EtcdStore.connect(EtcdOptions.ofAddress(server.address())
                            .withRequestTimeout(Duration.ofSeconds(60))
                            .withSecurity(EtcdSecurity.NONE.withCredentials("app", "secret")))
                    .close();

            assertThat(secondsLeft.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isGreaterThan(10);
        }
    }

    @Test
    void theLargestBatchIsSplitForMandateToo() throws Exception {
        try (EmbeddedNode node = new EmbeddedNode();
                EtcdStore store = connect(Duration.ofSeconds(30), node.address())) {
            LargestBatch.assertAnsweredBy(store);
        }
    }

    private static WatchResponse created(long id) {
        return WatchResponse.newBuilder().setWatchId(id).setCreated(true).build();
    }

    private static BindableService watches(BiConsumer<Long, StreamObserver<WatchResponse>> create) {
        return new WatchGrpc.WatchImplBase() {
            @Override
            public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
                return ScriptedStore.onEach(
                        request -> create.accept(request.getCreateRequest().getWatchId(), answers));
            }
        };
    }

    private static BindableService reads(Supplier<Status> outcome) {
        return new KVGrpc.KVImplBase() {
            @Override
            public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
                Status status = outcome.get();
                if (status.isOk()) {
                    answer.onNext(RangeResponse.getDefaultInstance());
                    answer.onCompleted();
                } else {
                    answer.onError(status.asRuntimeException());
                }
            }
        };
    }
}
