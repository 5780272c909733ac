package io.mandate.server.etcd.console;

import io.mandate.etcdapi.console.NodeRow;
import io.mandate.etcdapi.console.ReplicaRow;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.keyspace.api.Member;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.NodeReport;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicaStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The web console's view of the cluster's members, each with the status that it reports itself. Only root may see it.
 */
record NodeSection(List<Replica> groups, MembershipService members, NodeReport.Source reports) implements Section {
    /**
     * The fields that every view has: this node's name, the number of groups, the revision, and whether there is a
     * leader.
     */
    View heading(Replica group) {
        ReplicaStatus status = group.status();
        return View.newBuilder()
                .setNode(published(status.memberId()).map(Member::name).orElse(""))
                .setGroups(groups.size())
                .setRevision(group.keyspace().revision())
                .setHasLeader(status.hasLeader())
                .setNowMillis(System.currentTimeMillis())
                .build();
    }

    private Optional<Member> published(long id) {
        return groups.get(0).keyspace().members().stream()
                .filter(member -> member.id() == id)
                .findAny();
    }

    @Override
    public CompletableFuture<View.Builder> view(ViewRequest request, Caller caller) {
        if (!caller.meets(Requirement.ROOT)) {
            return CompletableFuture.completedFuture(View.newBuilder().setNotice("Only the role root sees the nodes."));
        }
        return Section.all(members.members().list().stream().map(this::row)).thenApply(View.newBuilder()::addAllNodes);
    }

    private CompletableFuture<NodeRow> row(ClusterMember member) {
        NodeRow.Builder row = NodeRow.newBuilder().setId(member.id()).setLearner(!member.voter());
        published(member.id()).ifPresent(known -> row.setName(known.name()).addAllClientUrls(known.clientUrls()));
        groups.stream()
                .flatMap(group -> group.keyspace().alarms().stream())
                .filter(alarm -> alarm.memberId() == member.id())
                .distinct()
                .forEach(alarm -> row.addAlarms(alarm.kind().name()));
        return reports.reportOf(member.id())
                .thenAccept(report -> {
                    row.setLogBytes(report.logBytes()).setFreeBytes(report.freeBytes());
                    report.groups()
                            .forEach(group -> row.addReplicas(ReplicaRow.newBuilder()
                                    .setLeads(group.leads())
                                    .setTerm(group.term())
                                    .setCommittedIndex(group.committedIndex())
                                    .setAppliedIndex(group.appliedIndex())
                                    .setDataBytes(group.dataBytes())));
                })
                .handle((reported, silent) -> row.build());
    }
}
