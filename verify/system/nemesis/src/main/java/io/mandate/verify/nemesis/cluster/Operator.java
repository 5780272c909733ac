package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.Member;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.MoveLeaderRequest;
import io.mandate.verify.nemesis.cluster.Fault.Injected;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** What an operator does to a running cluster. */
final class Operator {
    private static final long REQUEST_SECONDS_MAX = 10;

    private Operator() {}

    static Injected upgrade(Testbed testbed, Machine first) {
        for (int index : testbed.shuffledBehind(first)) {
            Machine machine = testbed.machines.get(index);
            testbed.journal.note("upgrading " + machine);
            machine.node().stop(ProcessCluster.STOP_TIMEOUT);
            machine.install(testbed.workshop.subject().binary());
            testbed.cluster.restart(index);
        }
        return () -> true;
    }

    /** The member is removed, and one with an empty disk joins at its address. */
    static Injected replace(Testbed testbed, Machine victim) {
        ClusterNode node = victim.node();
        node.kill9();
        victim.disk().replace();
        repeat("remove " + victim, () -> {
            Optional<Member> member = memberAt(testbed, node);
            member.ifPresent(old -> members(testbed)
                    .memberRemove(
                            MemberRemoveRequest.newBuilder().setID(old.getID()).build()));
            return member.isEmpty();
        });
        return () -> {
            repeat("add " + victim, () -> {
                boolean added = memberAt(testbed, node).isPresent();
                if (!added) {
                    members(testbed)
                            .memberAdd(MemberAddRequest.newBuilder()
                                    .addPeerURLs(node.peerUrl())
                                    .build());
                }
                return added;
            });
            node.launch("--initial-cluster-state", "existing");
            return true;
        };
    }

    /** It is a finding if the started node does not become healthy by itself. The run goes on with a new member. */
    static void replaceUnlessBack(Testbed testbed, Machine machine, String cause) {
        try {
            machine.node().awaitReady(ProcessCluster.READY_TIMEOUT);
        } catch (IllegalStateException stuck) {
            testbed.journal.found("OPERATOR_NEEDED: after " + cause + ", " + stuck.getMessage());
            replace(testbed, machine).heal();
        }
    }

    static void moveLeader(Testbed testbed, Machine next) {
        ProcessCluster cluster = testbed.cluster;
        repeat("make " + next + " the leader", () -> {
            int leader = cluster.awaitLeader();
            if (leader != next.index()) {
                MaintenanceGrpc.newBlockingStub(cluster.node(leader).channel())
                        .withDeadlineAfter(REQUEST_SECONDS_MAX, TimeUnit.SECONDS)
                        .moveLeader(MoveLeaderRequest.newBuilder()
                                .setTargetID(
                                        cluster.status(next.index()).getHeader().getMemberId())
                                .build());
            }
            return leader == next.index();
        });
    }

    /** A change of members is refused while a leader is new, and its answer may be lost. */
    private static void repeat(String what, BooleanSupplier step) {
        AtomicReference<String> refusal = new AtomicReference<>("");
        boolean done = holdsWithin(Duration.ofMinutes(1), () -> {
            try {
                return step.getAsBoolean();
            } catch (StatusRuntimeException refused) {
                refusal.set(refused.getMessage());
                return false;
            }
        });
        if (!done) {
            throw new IllegalStateException("cannot " + what + " within a minute: " + refusal.get());
        }
    }

    private static Optional<Member> memberAt(Testbed testbed, ClusterNode node) {
        return members(testbed)
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList()
                .stream()
                .filter(member -> member.getPeerURLsList().contains(node.peerUrl()))
                .findFirst();
    }

    private static ClusterGrpc.ClusterBlockingStub members(Testbed testbed) {
        return ClusterGrpc.newBlockingStub(
                        testbed.cluster.node(testbed.cluster.awaitLeader()).channel())
                .withDeadlineAfter(REQUEST_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
