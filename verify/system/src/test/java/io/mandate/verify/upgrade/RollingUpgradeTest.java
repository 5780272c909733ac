package io.mandate.verify.upgrade;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.LockHandle;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.MandateMetadata;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MoveLeaderRequest;
import io.mandate.etcdapi.ResponseHeader;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.server.FreePorts;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.verify.faults.FaultLoop;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ReleasedBuild;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster goes from the release to the present build, one node after the other. Group 0 has the load of the history
 * checker. In group 1, two candidates take turns.
 */
@Tag("servers")
class RollingUpgradeTest {
    private static final int CLIENTS = 16;
    private static final int KEYS = 100;
    private static final int WRITES_PER_STEP = 300;
    private static final int TERMS_PER_STEP = 10;

    /** The tokens in the order of their terms. */
    private final ConcurrentLinkedQueue<Long> tokens = new ConcurrentLinkedQueue<>();

    private volatile boolean upgraded;

    @Test
    @Timeout(600)
    void noAcknowledgedWriteIsLostAndTokensKeepGrowing(@TempDir Path directory) throws Exception {
        ReleasedBuild released = ReleasedBuild.find();
        int unusedPort = FreePorts.one();
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try (ProcessCluster cluster = ProcessCluster.of(
                                released.server(), 3, directory, "--groups", "2", "--snapshot-count", "200")
                        .start();
                EtcdStore store =
                        EtcdStore.connect(EtcdOptions.of(cluster.endpoints()).withGroup(1));
                ElectionRuntime runtime = ElectionRuntime.create()) {
            List<Future<Boolean>> candidates = Stream.of("one", "two")
                    .map(name -> Election.on(store)
                            .runtime(runtime)
                            .name("upgrade")
                            .candidate(name)
                            .ttl(Duration.ofMinutes(1))
                            .lock())
                    .map(lock -> threads.submit(() -> takeTurns(lock)))
                    .toList();

            FaultLoop.Report report = FaultLoop.run(
                    cluster,
                    new FaultLoop.Options(List.of(), 1, CLIENTS, KEYS, 1_000, false, 1),
                    () -> upgrade(cluster, released, unusedPort));
            upgraded = true;
            for (Future<Boolean> candidate : candidates) {
                candidate.get();
            }

            System.out.println(report + ", terms: " + tokens.size());
            assertThat(report.failures()).as(cluster.logTails()).isEmpty();
            assertThat(List.copyOf(tokens)).isSorted().doesNotHaveDuplicates();
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean takeTurns(DistributedLock lock) throws InterruptedException {
        while (!upgraded) {
            try (LockHandle held = lock.acquire()) {
                tokens.add(held.term().token());
            }
        }
        return true;
    }

    private void upgrade(ProcessCluster cluster, ReleasedBuild released, int unusedPort) {
        awaitProgress(cluster, 0);
        for (int index = 0; index < cluster.size(); index++) {
            ClusterNode node = cluster.node(index);
            assertThat(node.process().commandLine()).contains(released.jars().toString());
            node.stop(ProcessCluster.STOP_TIMEOUT);
            // The node misses writes, and catches up with nodes of whichever builds run.
            awaitProgress(cluster, (index + 1) % cluster.size());
            node.install(TestedServer.mandate());
            cluster.restart(index);
            assertThat(node.process().commandLine())
                    .doesNotContain(released.jars().toString());

            // The last node runs the release until the end, so each build leads the other one.
            for (int leader : List.of(cluster.size() - 1, index)) {
                for (int group = 0; group < 2; group++) {
                    moveLeader(cluster, group, leader);
                }
                awaitProgress(cluster, leader);
            }
            if (index == 0) {
                addMemberThatNeverStarts(cluster, unusedPort);
            }
        }
    }

    /**
     * Makes the nodes of the release fall back to peer protocol 2, which the present build does not speak. They then
     * send batches of format 1, and refuse to raise the revision.
     */
    private static void addMemberThatNeverStarts(ProcessCluster cluster, int unusedPort) {
        ClusterNode old = cluster.node(cluster.size() - 1);
        MemberAddRequest learner = MemberAddRequest.newBuilder()
                .addPeerURLs("http://127.0.0.1:" + unusedPort)
                .setIsLearner(true)
                .build();
        Metadata noEffect = new Metadata();
        noEffect.put(MandateMetadata.REVISION_ABOVE, "0");
        eventually("the release falls back", () -> {
            try {
                var members = ClusterGrpc.newBlockingStub(old.channel()).withDeadlineAfter(10, TimeUnit.SECONDS);
                if (members.memberList(MemberListRequest.getDefaultInstance()).getMembersCount() == cluster.size()) {
                    members.memberAdd(learner);
                }
                KVGrpc.newBlockingStub(old.channel())
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(noEffect))
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .txn(TxnRequest.getDefaultInstance());
                return false;
            } catch (StatusRuntimeException refused) {
                return String.valueOf(refused.getMessage()).contains("has not been reached");
            }
        });
    }

    private static void moveLeader(ProcessCluster cluster, int group, int target) {
        MoveLeaderRequest move = MoveLeaderRequest.newBuilder()
                .setTargetID(header(cluster, target).getMemberId())
                .build();
        eventually("node " + target + " leads group " + group, () -> {
            int leader = cluster.awaitLeader(group);
            try {
                MaintenanceGrpc.newBlockingStub(cluster.node(leader).channel(group))
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .moveLeader(move);
            } catch (StatusRuntimeException leadsNoLonger) {
                return false;
            }
            return leader == target;
        });
    }

    /** The channel of a node that has just been restarted may still report its last failure to connect. */
    private static ResponseHeader header(ProcessCluster cluster, int index) {
        return MaintenanceGrpc.newBlockingStub(cluster.node(index).channel())
                .withWaitForReady()
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .status(StatusRequest.getDefaultInstance())
                .getHeader();
    }

    private void awaitProgress(ProcessCluster cluster, int observer) {
        long revision = header(cluster, observer).getRevision();
        int terms = tokens.size();
        eventually("writes go on", () -> header(cluster, observer).getRevision() >= revision + WRITES_PER_STEP);
        eventually("terms go on", () -> tokens.size() >= terms + TERMS_PER_STEP);
    }
}
