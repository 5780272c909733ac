package io.mandate.server.http.call;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.DeleteRangeResponse;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.http.port.PortFixture;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.http.HttpRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What does not fit into the memory budget waits or is refused, and its memory is free again afterwards. */
class PortMemoryTest {

    /** Ten calls, fifteen streams, and three requests of 3,000 bytes; one more may wait. */
    private static final MemoryBudget TINY = new MemoryBudget(64 * 15_360, 32_768);

    private static final DeleteRangeRequest LARGE = DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k".repeat(3_000)))
            .build();

    private static <R, A> ClientCall<R, A> unread(ManagedChannel channel, MethodDescriptor<R, A> method, R request) {
        ClientCall<R, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        return call;
    }

    /** Calls that wait for the connection can be overtaken by later ones. */
    private static ManagedChannel connected(PortFixture port) {
        ManagedChannel channel = port.channel();
        PortFixture.kv(channel).range(PortFixture.range("connect"));
        return channel;
    }

    private static void answer(PortFixture port, DeleteRangeResponse response) throws InterruptedException {
        var responses = port.deletions.take();
        responses.onNext(response);
        responses.onCompleted();
    }

    @Test
    void largeRequestsWaitForTheHeapAndAreRefusedWhenTooManyWait() throws Exception {
        try (PortFixture port = new PortFixture(TINY)) {
            ManagedChannel channel = connected(port);
            for (int i = 0; i < 3; i++) {
                KVGrpc.newFutureStub(channel).deleteRange(LARGE);
            }
            ListenableFuture<DeleteRangeResponse> waiting =
                    KVGrpc.newFutureStub(channel).deleteRange(LARGE);

            assertThatThrownBy(() -> PortFixture.kv(channel).deleteRange(LARGE))
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "requests that wait may take 4096 bytes", "-Xmx");
            assertThat(port.send(HttpRequest.newBuilder(port.uri("/v3/kv/deleterange"))
                                    .POST(HttpRequest.BodyPublishers.ofString(
                                            "{\"key\":\"" + "a".repeat(2_000) + "\"}")))
                            .statusCode())
                    .isEqualTo(429);
            assertThat(PortFixture.kv(channel).range(PortFixture.range("small")).getCount())
                    .isEqualTo(7);
            assertThat(port.deletions).hasSize(3);

            for (int i = 0; i < 4; i++) {
                answer(port, DeleteRangeResponse.newBuilder().setDeleted(i).build());
            }
            assertThat(waiting.get().getDeleted()).isEqualTo(3);
        }
    }

    @Test
    void aRequestThatIsCancelledWhileItWaitsLeavesItsPlace() throws Exception {
        try (PortFixture port = new PortFixture(TINY)) {
            ManagedChannel channel = connected(port);
            for (int i = 0; i < 3; i++) {
                KVGrpc.newFutureStub(channel).deleteRange(LARGE);
            }
            var cancelled = unread(channel, KVGrpc.getDeleteRangeMethod(), LARGE);
            cancelled.halfClose();
            PortFixture.kv(channel).range(PortFixture.range("after it has arrived"));
            cancelled.cancel("gone", null);
            ListenableFuture<DeleteRangeResponse> next =
                    KVGrpc.newFutureStub(channel).deleteRange(LARGE);
            PortFixture.kv(channel).range(PortFixture.range("after that has arrived"));

            for (int i = 0; i < 4; i++) {
                answer(port, DeleteRangeResponse.newBuilder().setDeleted(i).build());
            }
            assertThat(next.get().getDeleted()).isEqualTo(3);
        }
    }

    @Test
    void streamsAreBoundedOverAllConnectionsAndLeaveRoomForOtherCalls() throws Exception {
        try (PortFixture port = new PortFixture(TINY)) {
            ManagedChannel channel = port.channel();
            for (int i = 0; i < 15; i++) {
                unread(channel, WatchGrpc.getWatchMethod(), WatchRequest.getDefaultInstance());
                port.nextStream();
            }
            ManagedChannel other = port.channel();
            unread(other, WatchGrpc.getWatchMethod(), WatchRequest.getDefaultInstance());

            port.awaitRefusal("no_memory");
            assertThat(PortFixture.kv(other).range(PortFixture.range("a")).getCount())
                    .isEqualTo(7);
            channel.shutdownNow();
            eventually(
                    "the end of all",
                    () -> port.calls.stream().filter("cancelled"::equals).count() == 15);
            unread(other, WatchGrpc.getWatchMethod(), WatchRequest.getDefaultInstance());
            port.nextStream();
        }
    }

    @Test
    void answersThatAreNotReadPauseOtherStreamsAndRefuseLargeAnswersUntilTheirClientHasGone() throws Exception {
        try (PortFixture port = new PortFixture(MemoryBudget.ofHeap(64 << 20))) {
            ManagedChannel slow = port.channel();
            ManagedChannel other = port.channel();
            unread(other, WatchGrpc.getWatchMethod(), WatchRequest.getDefaultInstance());
            var healthy = (ServerCallStreamObserver<WatchResponse>) port.nextStream();
            eventually("a ready stream", healthy::isReady);
            unread(slow, WatchGrpc.getWatchMethod(), WatchRequest.getDefaultInstance());
            // More than the client's window can grow to.
            port.nextStream()
                    .onNext(WatchResponse.newBuilder()
                            .setCancelReason("x".repeat(17 << 20))
                            .build());
            DeleteRangeResponse large = DeleteRangeResponse.newBuilder()
                    .addPrevKvs(KeyValue.newBuilder().setKey(LARGE.getKey()))
                    .build();

            assertThat(healthy.isReady()).isFalse();
            ListenableFuture<DeleteRangeResponse> dropped =
                    KVGrpc.newFutureStub(other).deleteRange(LARGE);
            answer(port, large);
            assertThatThrownBy(dropped::get).hasMessageContainingAll("UNAVAILABLE", "have not read", "was carried out");

            slow.shutdownNow();
            eventually("a ready stream", healthy::isReady);
            ListenableFuture<DeleteRangeResponse> sent =
                    KVGrpc.newFutureStub(other).deleteRange(LARGE);
            answer(port, large);
            assertThat(sent.get()).isEqualTo(large);
        }
    }

    @Test
    void aClientThatDoesNotReadIsClosedOnlyWhenOthersNeedTheMemory() {
        AtomicLong nanos = new AtomicLong();
        AtomicInteger resumed = new AtomicInteger();
        UnsentAnswers unsent = new UnsentAnswers(
                MemoryBudget.ofHeap(6_400).allowance(Share.UNSENT),
                new Refusals(new TextMetrics()),
                () -> false,
                nanos::get);
        EmbeddedChannel slow = new EmbeddedChannel();
        EmbeddedChannel recent = new EmbeddedChannel();
        EmbeddedChannel waiting = new EmbeddedChannel();
        UnsentAnswers.Account unread = unsent.new Account(slow, () -> {});
        UnsentAnswers.Account stream = unsent.new Account(waiting, resumed::incrementAndGet);
        assertThat(unread.tryAdd(700)).isTrue();
        nanos.addAndGet(UnsentAnswers.UNREAD_NANOS_MAX);
        assertThat(stream.mayStream()).isTrue();
        assertThat(unsent.new Account(recent, () -> {}).tryAdd(700)).isTrue();
        slow.runPendingTasks();
        assertThat(slow.isOpen()).isTrue();

        assertThat(stream.mayStream()).isFalse();
        slow.advanceTimeBy(1, TimeUnit.SECONDS);
        slow.runPendingTasks();
        slow.runPendingTasks();
        recent.runPendingTasks();
        assertThat(slow.isOpen()).isFalse();
        assertThat(recent.isOpen()).isTrue();

        unread.end();
        waiting.runPendingTasks();
        assertThat(resumed).hasValue(1);
    }

    @Test
    void aClientThatDoesNotReadItsAnswerIsClosedWhenTheServicesWaitForRoom() {
        AtomicLong nanos = new AtomicLong();
        UnsentAnswers unsent = new UnsentAnswers(
                TINY.allowance(Share.UNSENT), new Refusals(new TextMetrics()), () -> true, nanos::get);
        EmbeddedChannel slow = new EmbeddedChannel();
        assertThat(unsent.new Account(slow, () -> {}).tryAdd(1)).isTrue();

        for (boolean isOpen : new boolean[] {true, false}) {
            slow.advanceTimeBy(1, TimeUnit.SECONDS);
            slow.runPendingTasks();
            slow.runPendingTasks();
            assertThat(slow.isOpen()).isEqualTo(isOpen);
            nanos.addAndGet(UnsentAnswers.UNREAD_NANOS_MAX);
        }
    }
}
