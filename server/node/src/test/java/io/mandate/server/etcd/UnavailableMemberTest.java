package io.mandate.server.etcd;

import static io.mandate.server.etcd.EtcdApiFixture.assertRefused;
import static io.mandate.server.etcd.EtcdApiFixture.put;
import static io.mandate.server.etcd.EtcdApiFixture.range;
import static io.mandate.server.etcd.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.server.etcd.call.ElectionWait;
import io.mandate.server.loop.Stall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What clients get of a member during an election, without a majority, and while it is stalled. */
class UnavailableMemberTest {
    private static final String STALLED =
            "mandate: this member is stalled: its thread log-writer makes no progress: use another member";

    private final EtcdApiFixture api = new EtcdApiFixture();
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    /** Not the fixture's, which is checked periodically: for this one no time passes. */
    private final ElectionWait wait = new ElectionWait(api.replica, scheduler, 1_000);

    @AfterEach
    void close() {
        scheduler.shutdownNow();
        api.close();
    }

    private void electionBegins() {
        api.replica.reachesMajority = true;
        api.replica.leaderKnown(false);
    }

    /** A call that requires a leader, with the events that its service has seen. */
    private final class Call {
        final List<String> events = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> halfClosed = new CompletableFuture<>();

        Call() {
            Metadata metadata = new Metadata();
            metadata.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
            ServerCall.Listener<String> listener = wait.interceptCall(new OpenCall(), metadata, (call, headers) -> {
                events.add("start");
                return new ServerCall.Listener<>() {
                    @Override
                    public void onReady() {
                        events.add("ready");
                    }

                    @Override
                    public void onHalfClose() {
                        halfClosed.complete(null);
                    }
                };
            });
            listener.onReady();
            listener.onHalfClose();
        }

        void assertGoesOn() throws Exception {
            halfClosed.get(20, TimeUnit.SECONDS);
            assertThat(events).containsExactly("start", "ready");
        }
    }

    private static final class OpenCall extends ServerCall<String, String> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(String message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<String, String> getMethodDescriptor() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void aCallThatRequiresALeaderWaitsOutAnElection() throws Exception {
        electionBegins();
        Call call = new Call();
        assertThat(call.events).isEmpty();
        api.replica.leaderKnown(true);
        call.assertGoesOn();
    }

    @Test
    void theWaitEndsWhenTheMajorityIsLost() throws Exception {
        electionBegins();
        Call call = new Call();
        api.replica.reachesMajority = false;
        call.assertGoesOn();
        assertThat(new Call().events).isNotEmpty();
    }

    @Test
    void theWaitingCallsAreBounded() {
        electionBegins();
        List<Call> held = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            held.add(new Call());
        }
        assertThat(new Call().events).isNotEmpty();
        assertThat(held).allMatch(call -> call.events.isEmpty());
    }

    @Test
    void anElectionThatDoesNotEndIsNoLeader() {
        electionBegins();
        assertRefused(
                () -> EtcdApiFixture.with(api.kv(), "hasleader", "true").range(range("a")),
                Status.Code.UNAVAILABLE,
                "etcdserver: no leader");
    }

    @Test
    void aStalledMemberEndsItsStreamsRefusesCallsAndSaysWhy() throws Exception {
        WatchClient watch = new WatchClient(WatchGrpc.newStub(api.channel)).created(watching("a"));

        api.replica.stall = new Stall("log-writer", true);

        assertThat(watch.end().getDescription()).isEqualTo(STALLED);
        assertRefused(() -> api.kv().put(put("a", "1")), Status.Code.UNAVAILABLE, STALLED);
        assertThat(api.maintenance().status(StatusRequest.getDefaultInstance()).getErrorsList())
                .containsExactly(STALLED);
    }

    @Test
    void aStalledMemberThatHasNobodyToGiveWayToServesWhatItCan() {
        api.kv().put(put("a", "1"));
        api.replica.stall = new Stall("log-writer", false);
        assertThat(api.kv().range(range("a")).getCount()).isEqualTo(1);
    }
}
