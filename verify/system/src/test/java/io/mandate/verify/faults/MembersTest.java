package io.mandate.verify.faults;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.Member;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.MemberAddResponse;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberPromoteRequest;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.MemberUpdateRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.verify.faults.FaultLoop.Fault;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members come, go and move while clients write, and no acknowledged write is lost. {@code -Dmembers.seed} and
 * {@code -Dmembers.replacements} set the seed and the length of the long test.
 */
@Tag("servers")
class MembersTest {
    private static final int CLIENTS = 32;
    private static final int KEYS = 300;
    private static final int FIRST_NODES = 3;
    private static final int ALL_NODES = 5;
    private static final int REMOVED_EXIT_CODE = 5;
    private static final long REQUEST_SECONDS_MAX = 20;
    private static final Duration PROMOTION_TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private long seed;

    /** Only the long test draws a seed. */
    @BeforeEach
    void chooseSeed(TestInfo test) {
        seed = Long.getLong("members.seed", test.getTags().contains("long") ? System.nanoTime() : 1);
        System.out.println(test.getDisplayName() + ": seed " + seed);
    }

    @Test
    @Timeout(600)
    @Tag("long")
    void aClusterGrowsAndReplacesMembersUnderLoad() {
        run(2, List.of(), this::growAndReplace);
    }

    /** The first node is asked to remove itself. With the second one, a majority of the former voters is gone. */
    @Test
    @Timeout(300)
    void aRemovedMemberMayBeKilledAsSoonAsTheRemovalIsAnswered() {
        int groups = 16;
        try (ProcessCluster cluster = ProcessCluster.of(
                        TestedServer.mandate(), FIRST_NODES, directory, "--groups", Integer.toString(groups))
                .start()) {
            removeAndKill(cluster, 0, 0);
            removeAndKill(cluster, 2, 1);
            for (int group = 0; group < groups; group++) {
                assertThat(cluster.awaitLeader(group)).isEqualTo(2);
            }
        }
    }

    private static void removeAndKill(ProcessCluster cluster, int asked, int removed) {
        ClusterGrpc.newBlockingStub(cluster.node(asked).channel())
                .withDeadlineAfter(REQUEST_SECONDS_MAX, TimeUnit.SECONDS)
                .memberRemove(MemberRemoveRequest.newBuilder()
                        .setID(idOf(cluster, removed))
                        .build());
        cluster.node(removed).kill9();
    }

    /** A leader that is killed may leave a change half way in some groups: another one goes on with it. */
    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void membersAreReplacedWhileLeadersAreKilled() {
        int replacements = Integer.getInteger("members.replacements", 3 * ALL_NODES);
        run(4, Collections.nCopies(2, Fault.KILL_ONE), cluster -> {
            growAndReplace(cluster);
            for (int round = 0; round < replacements; round++) {
                int replaced = round % ALL_NODES;
                remove(cluster, replaced);
                int leader = cluster.awaitLeader(round % 4);
                cluster.node(leader).kill9();
                cluster.restart(leader);
                addAndStart(cluster, replaced, false);
            }
        });
    }

    private interface Change {
        void on(ProcessCluster cluster);
    }

    private void run(int groups, List<Fault> faults, Change change) {
        try (ProcessCluster cluster =
                ProcessCluster.of(TestedServer.mandate(), ALL_NODES, directory, "--groups", Integer.toString(groups))) {
            startFirst(cluster);
            FaultLoop.Report report = FaultLoop.run(
                    cluster,
                    new FaultLoop.Options(faults, groups, CLIENTS, KEYS, 1_000, false, seed),
                    () -> change.on(cluster));
            System.out.println(report);
            assertThat(report.failures())
                    .as("seed %d%s", seed, cluster.logTails())
                    .isEmpty();
        }
    }

    private static void startFirst(ProcessCluster cluster) {
        List<ClusterNode> first = cluster.nodes().subList(0, FIRST_NODES);
        String members =
                first.stream().map(node -> node.name() + "=" + node.peerUrl()).collect(Collectors.joining(","));
        first.forEach(node -> node.launch("--initial-cluster", members));
        first.forEach(node -> node.awaitReady(ProcessCluster.READY_TIMEOUT));
    }

    private void growAndReplace(ProcessCluster cluster) {
        addAndStart(cluster, 3, false);
        addAndStart(cluster, 4, true);
        promote(cluster, 4);
        remove(cluster, 0);
        addAndStart(cluster, 0, false);
        move(cluster, 1);
        assertThat(members(cluster))
                .extracting(Member::getIsLearner)
                .containsOnly(false)
                .hasSize(ALL_NODES);
        assertThat(members(cluster)).extracting(Member::getName).doesNotContain("");
    }

    private static ClusterGrpc.ClusterBlockingStub stub(ProcessCluster cluster) {
        return ClusterGrpc.newBlockingStub(cluster.node(cluster.awaitLeader()).channel())
                .withDeadlineAfter(REQUEST_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private static List<Member> members(ProcessCluster cluster) {
        return stub(cluster)
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    private static long idOf(ProcessCluster cluster, int index) {
        return members(cluster).stream()
                .filter(member ->
                        member.getPeerURLsList().contains(cluster.node(index).peerUrl()))
                .findFirst()
                .orElseThrow()
                .getID();
    }

    /** As an operator does it with the settings that etcdctl prints. */
    private static void addAndStart(ProcessCluster cluster, int index, boolean learner) {
        ClusterNode node = cluster.node(index);
        MemberAddResponse added = stub(cluster)
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(node.peerUrl())
                        .setIsLearner(learner)
                        .build());
        String members = added.getMembersList().stream()
                .map(member -> (member.getID() == added.getMember().getID() ? node.name() : member.getName()) + "="
                        + member.getPeerURLs(0))
                .collect(Collectors.joining(","));
        node.launch("--initial-cluster", members, "--initial-cluster-state", "existing");
        node.awaitReady(ProcessCluster.READY_TIMEOUT);
        StatusResponse status = status(cluster, index);
        assertThat(status.getHeader().getMemberId()).isEqualTo(added.getMember().getID());
        assertThat(status.getIsLearner()).isEqualTo(learner);
    }

    /** The channel to a node that was down may take a moment to connect again. */
    private static StatusResponse status(ProcessCluster cluster, int index) {
        return eventually(
                        "the status of " + cluster.node(index),
                        () -> {
                            try {
                                return Optional.of(cluster.status(index));
                            } catch (StatusRuntimeException notConnected) {
                                return Optional.<StatusResponse>empty();
                            }
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    private static void promote(ProcessCluster cluster, int index) {
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(idOf(cluster, index)).build();
        long deadlineNanos = System.nanoTime() + PROMOTION_TIMEOUT.toNanos();
        while (true) {
            try {
                stub(cluster).memberPromote(request);
                return;
            } catch (StatusRuntimeException refused) {
                boolean behind = refused.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
                        && String.valueOf(refused.getStatus().getDescription()).endsWith("in sync with leader");
                if (!behind || System.nanoTime() - deadlineNanos > 0) {
                    throw refused;
                }
                Pause.of(Duration.ofMillis(100));
            }
        }
    }

    /** The node learns that it was removed, and ends; its disk is wiped. */
    private static void remove(ProcessCluster cluster, int index) {
        ClusterNode node = cluster.node(index);
        stub(cluster)
                .memberRemove(MemberRemoveRequest.newBuilder()
                        .setID(idOf(cluster, index))
                        .build());
        assertThat(node.process().awaitExit(ProcessCluster.READY_TIMEOUT)).isEqualTo(REMOVED_EXIT_CODE);
        assertThat(node.process().log()).contains("this node is no member any more");
        node.wipe();
    }

    /** The node gets another peer URL, and is restarted there. */
    private static void move(ProcessCluster cluster, int index) {
        ClusterNode node = cluster.node(index);
        long id = idOf(cluster, index);
        String url = "http://127.0.0.1:" + ProcessCluster.freePort();
        stub(cluster)
                .memberUpdate(MemberUpdateRequest.newBuilder()
                        .setID(id)
                        .addPeerURLs(url)
                        .build());
        node.stop(ProcessCluster.STOP_TIMEOUT);
        cluster.restart(
                index,
                "--listen-peer-urls",
                url,
                "--initial-advertise-peer-urls",
                url,
                "--initial-cluster",
                node.name() + "=" + url);
        assertThat(status(cluster, index).getHeader().getMemberId()).isEqualTo(id);
        // Back again, to the port that the cluster keeps for the node.
        stub(cluster)
                .memberUpdate(MemberUpdateRequest.newBuilder()
                        .setID(id)
                        .addPeerURLs(node.peerUrl())
                        .build());
        node.stop(ProcessCluster.STOP_TIMEOUT);
        cluster.restart(index);
    }
}
