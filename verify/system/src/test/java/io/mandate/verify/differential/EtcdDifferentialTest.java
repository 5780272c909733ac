package io.mandate.verify.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.mandate.etcdapi.MemberListResponse;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same requests to a real etcd and to Mandate: to a single node of each, and to a follower among three.
 * etcd's answers are the specification.
 */
@Tag("servers")
@Tag("reference-etcd")
class EtcdDifferentialTest {
    private static final int DIFFERENCES_MAX = 10;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void aFollowerAnswersAsEtcdsDoes() throws Exception {
        RunReport report = play(reference(TestedServer.etcd(), 3), 3, 3, 2_000, UnaryOperator.identity());
        assertThat(report.differences()).as("%s", report).isEmpty();
        assertThat(report.passed()).as("%s", report).isTrue();
    }

    /**
     * The reference is a single etcd, because the members of etcd 3.5 diverge under these requests. If a transaction
     * reads a future or compacted revision, the member that received it refuses it, and the others apply its writes.
     *
     * @see <a href="https://github.com/etcd-io/etcd/issues/18667">etcd's report</a>
     */
    @ParameterizedTest(name = "{0} members")
    @ValueSource(ints = {1, 3})
    @Tag("long")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void mandateAnswersAsEtcdDoesForLong(int members) throws Exception {
        long seed = Long.getLong("differential.seed", System.nanoTime());
        int requests = Integer.getInteger("differential.requests", 200_000);
        RunReport report =
                play(reference(TestedServer.etcd(), 1), members, seed, requests, EtcdDifferentialTest::firstMember);
        System.out.println(report);
        assertThat(report.differences()).as("%s", report).isEmpty();
        assertThat(report.passed()).as("%s", report).isTrue();
    }

    /** Plants wrong counts: the test reports all of them, and nothing else. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void oneWrongAnswerIsDetected() throws Exception {
        RunReport tampered = play(reference(TestedServer.mandate(), 1), 1, 4, 200, EtcdDifferentialTest::wrongCount);
        assertThat(tampered.differences()).isNotEmpty().allSatisfy(difference -> {
            assertThat(difference.left()).contains("count: 3");
            assertThat(difference.right()).contains("count: 4");
        });
    }

    /** Cuts a list of members to its first, because the single etcd lists one. The short test compares whole lists. */
    private static Object firstMember(Object answer) {
        return answer instanceof MemberListResponse list
                ? list.toBuilder().clearMembers().addMembers(list.getMembers(0)).build()
                : answer;
    }

    /** Adds one to the count of a range's answer that counts 3 keys. */
    private static Object wrongCount(Object answer) {
        return answer instanceof RangeResponse range && range.getCount() == 3
                ? range.toBuilder().setCount(4).build()
                : answer;
    }

    private ProcessCluster reference(ServerBinary binary, int members) {
        return ProcessCluster.of(binary, members, directory).start();
    }

    /** Compares the reference's answers with Mandate's after {@code change}, and closes the reference. */
    private RunReport play(ProcessCluster reference, int members, long seed, int requests, UnaryOperator<Object> change)
            throws InterruptedException {
        try (ProcessCluster leftCluster = reference;
                ProcessCluster rightCluster = ProcessCluster.of(TestedServer.mandate(), members, directory)
                        .start()) {
            ManagedChannel leftChannel = channel(leftCluster);
            ManagedChannel rightChannel = channel(rightCluster);
            try {
                String replay = DifferentialMain.class.getName() + " --seed " + seed + " --requests " + requests;
                RunReport report = DifferentialRun.play(
                        leftChannel,
                        ClientInterceptors.intercept(rightChannel, new ChangedAnswers(change)),
                        new RunOptions(seed, requests, DIFFERENCES_MAX, DeliberateDifference.ALL, replay));
                requireRunning(leftCluster, report);
                requireRunning(rightCluster, report);
                return report;
            } finally {
                leftChannel.shutdownNow();
                rightChannel.shutdownNow();
            }
        }
    }

    /** A server that has ended differs in every later answer, and only its log says why. */
    private static void requireRunning(ProcessCluster cluster, RunReport report) {
        assertThat(cluster.nodes())
                .as(() -> report + "\nthe logs of " + cluster.kind() + ":" + cluster.logTails())
                .allMatch(ClusterNode::isRunning, "running");
    }

    /** Connects to the member after the leader. */
    private static ManagedChannel channel(ProcessCluster cluster) {
        String endpoint = cluster.endpoints().get((cluster.awaitLeader() + 1) % cluster.size());
        return NettyChannelBuilder.forTarget("dns:///" + endpoint.replaceFirst("^http://", ""))
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** Passes every answer through a function that keeps its class. */
    private record ChangedAnswers(UnaryOperator<Object> change) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onMessage(A message) {
                                    super.onMessage(changed(message));
                                }
                            },
                            headers);
                }
            };
        }

        @SuppressWarnings("unchecked") // the message keeps its class
        private <A> A changed(A message) {
            return (A) change.apply(message);
        }
    }
}
