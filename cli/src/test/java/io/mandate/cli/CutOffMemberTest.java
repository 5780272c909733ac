package io.mandate.cli;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.mandate.cli.exit.ExitCode;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberListResponse;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.PutResponse;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that accepts connections but cannot serve must not be taken for the store. */
@Tag("servers")
@Timeout(120)
class CutOffMemberTest {
    @TempDir
    private static Path directory;

    /** One of three members, of which the others are gone. */
    private static Node cutOff;

    private static String cutOffAt;

    /** A member that is cut off and has not noticed: it reports itself as healthy, and answers nothing else. */
    private static Server unaware;

    private static final Unaware unawareKeys = new Unaware();
    private static String unawareAt;

    private static Node able;
    private static String ableAt;

    private static final class Unaware extends KVGrpc.KVImplBase {
        final AtomicInteger puts = new AtomicInteger();

        /** Whether it answers reads. */
        volatile boolean reads;

        /** The number of reads that it refuses first. */
        final AtomicInteger refusals = new AtomicInteger();

        volatile Status ofPut = Status.OK;

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                answer.onError(Status.UNAVAILABLE
                        .withDescription("etcdserver: no leader")
                        .asRuntimeException());
            } else if (reads) {
                answer.onNext(RangeResponse.getDefaultInstance());
                answer.onCompleted();
            }
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            puts.incrementAndGet();
            if (!ofPut.isOk()) {
                answer.onError(ofPut.asRuntimeException());
            }
        }
    }

    @BeforeAll
    static void start() throws Exception {
        List<Integer> ports = FreePorts.find(7);
        cutOffAt = "127.0.0.1:" + ports.get(0);
        ableAt = "127.0.0.1:" + ports.get(1);
        cutOff = startMember(0, ports.get(0), ports);
        try (Node other = startMember(1, ports.get(6), ports)) {
            CompletableFuture.allOf(cutOff.ready(), other.ready()).get(60, TimeUnit.SECONDS);
        }

        eventually(
                "the loss of the leader",
                () -> Outcome.of("status", "--endpoints", cutOffAt).out().toString(),
                said -> said.contains("no leader"));
        able = Node.start(NodeOptions.builder("only", directory.resolve("only"))
                .listenClientUrls(List.of(URI.create("http://" + ableAt)))
                .listenPeerUrl(peer(ports.get(5)))
                .build());
        unaware = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(unawareKeys)
                .addService(new ClusterGrpc.ClusterImplBase() {
                    @Override
                    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> answer) {
                        answer.onNext(MemberListResponse.getDefaultInstance());
                        answer.onCompleted();
                    }
                })
                .addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
                        answer.onNext(StatusResponse.newBuilder().setLeader(1).build());
                        answer.onCompleted();
                    }
                })
                .build()
                .start();
        unawareAt = "127.0.0.1:" + unaware.getPort();
        able.ready().get(30, TimeUnit.SECONDS);
    }

    private static URI peer(int port) {
        return URI.create("http://127.0.0.1:" + port);
    }

    private static Node startMember(int number, int clientPort, List<Integer> ports) throws IOException {
        return Node.start(NodeOptions.builder("n" + number, directory.resolve("n" + number))
                .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + clientPort)))
                .listenPeerUrl(peer(ports.get(2 + number)))
                .initialCluster(Map.of("n0", peer(ports.get(2)), "n1", peer(ports.get(3)), "n2", peer(ports.get(4))))
                .build());
    }

    @AfterAll
    static void stop() throws Exception {
        cutOff.close();
        able.close();
        unaware.shutdownNow().awaitTermination();
    }

    private static RunningCommand mandate(String command, String endpoints, String timeout) {
        return RunningCommand.run(Stream.concat(
                        Stream.of(command.split(" ", -1)), Stream.of("--endpoints", endpoints, "--timeout", timeout))
                .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"put k v", "get any --count", "del none", "cas new v --absent", "lease grant 5s", "lease list"})
    void theNextEndpointIsTriedWithinTheTimeOut(String command) throws Exception {
        RunningCommand running = mandate(command, cutOffAt + "," + ableAt, "30s");
        assertThat(running.err()).isEmpty();
        assertThat(running.exitCode()).isEqualTo(command.startsWith("del") ? ExitCode.NO : ExitCode.OK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k v", "get any --count"})
    void whoHasNotNoticedThatItIsCutOffGetsItsShareOfTheTimeAndNoWrite(String command) throws Exception {
        unawareKeys.reads = false;
        int before = unawareKeys.puts.get();
        RunningCommand running = mandate(command, unawareAt + "," + ableAt, "8s");
        assertThat(running.err()).isEmpty();
        assertThat(running.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(unawareKeys.puts).hasValue(before);
    }

    @Test
    void aLeaseIsRenewedElsewhere() throws Exception {
        String lease = mandate("lease grant 60s", ableAt, "30s").out().get(0).split(" ", -1)[1];
        assertThat(mandate("lease keep-alive " + lease + " --once", cutOffAt + "," + ableAt, "30s")
                        .out())
                .containsExactly("lease " + lease + " renewed for 60 s");
    }

    @Test
    void aReadOfItsOwnCopyNeedsNoLeader() throws Exception {
        RunningCommand running = mandate("get any --count --serializable", cutOffAt, "30s");
        assertThat(running.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(running.out()).containsExactly("0");
    }

    @Test
    void whereNobodyIsAbleEachIsNamedWithItsReason() throws Exception {
        String nobody = "127.0.0.1:" + FreePorts.one();
        // Long enough for the first answer on a busy machine.
        RunningCommand running = mandate("put k v", cutOffAt + "," + nobody, "3s");
        assertThat(running.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(running.err())
                .contains(
                        "--timeout of 3000 ms", cutOffAt + " has no leader", nobody + " cannot be reached", "majority")
                .doesNotContain("unknown");
    }

    @Test
    void theCommandsOfElectionsExplainAMissingMajorityToo() throws Exception {
        unawareKeys.reads = false;
        for (String endpoint : List.of(cutOffAt, unawareAt)) {
            RunningCommand running = mandate("leader any", endpoint, "2s");
            assertThat(running.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(running.err()).contains(endpoint, "majority").doesNotContain("CallOptions", "resolution");
        }
    }

    @Test
    void whatAMemberSaidBeforeItFellSilentIsQuoted() throws Exception {
        unawareKeys.reads = false;
        unawareKeys.refusals.set(1);
        RunningCommand running = mandate("get any", unawareAt, "3s");
        assertThat(unawareKeys.refusals).hasValue(0);
        assertThat(running.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(running.err()).contains("--timeout of 3000 ms", unawareAt + " has no leader");
    }

    @Test
    void aWriteThatMayHaveBeenCarriedOutIsNotSentAgainAndSaidToBeUnknown() throws Exception {
        unawareKeys.reads = true;
        int before = unawareKeys.puts.get();
        for (String endpoints : List.of(unawareAt, unawareAt + "," + ableAt)) {
            RunningCommand running = mandate("put once v", endpoints, "5s");
            assertThat(running.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(running.err()).contains(unawareAt, "unknown", "read before you repeat it");
        }
        unawareKeys.ofPut = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
        RunningCommand refused = mandate("put once v", unawareAt + "," + ableAt, "30s");
        unawareKeys.ofPut = Status.OK;
        assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(refused.err()).contains("etcdserver: request timed out", "unknown");
        assertThat(unawareKeys.puts).hasValue(before + 3);
        assertThat(mandate("get once", ableAt, "30s").exitCode()).isEqualTo(ExitCode.NO);
    }

    @Test
    void aWriteRefusedForWantOfALeaderGoesToTheNext() throws Exception {
        unawareKeys.reads = true;
        unawareKeys.ofPut = Status.UNAVAILABLE.withDescription("etcdserver: no leader");
        RunningCommand running = mandate("put moved v", unawareAt + "," + ableAt, "30s");
        unawareKeys.ofPut = Status.OK;
        assertThat(running.err()).isEmpty();
        assertThat(running.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void statusTellsAMemberWithoutALeaderFromAHealthyOne() throws Exception {
        RunningCommand both = mandate("status", cutOffAt + "," + ableAt, "30s");
        assertThat(both.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(both.out()).hasSize(3).anyMatch(line -> line.contains("no leader"));
        assertThat(mandate("status", ableAt, "30s").exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void aWatchSaysThatThereIsNoLeaderAndGoesToTheNext() throws Exception {
        String revision = mandate("put watched v", ableAt, "30s").out().get(0).replace("revision ", "");
        RunningCommand alone = RunningCommand.start("watch", "watched", "--endpoints", cutOffAt, "--timeout", "60s");
        alone.awaitErr(cutOffAt + " has no leader");
        RunningCommand running = mandate("watch watched --events 1 --rev " + revision, cutOffAt + "," + ableAt, "30s");
        assertThat(running.err()).isEmpty();
        assertThat(running.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(running.out()).hasSize(1);
    }
}
