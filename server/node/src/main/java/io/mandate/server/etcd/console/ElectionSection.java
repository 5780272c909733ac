package io.mandate.server.etcd.console;

import io.mandate.etcdapi.console.ElectionDetail;
import io.mandate.etcdapi.console.ElectionRow;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.raft.Replica;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The elections and locks, and one of them with its candidates and history. */
record ElectionSection(Replica replica, ElectionIndex.Latest latest, LeaseSection leases) implements Section {
    /** Limits a view. No history is longer, but other programs may write to its key. */
    private static final int HISTORY_BYTES_MAX = 65_536;

    @Override
    public CompletableFuture<View.Builder> view(ViewRequest request, Caller caller) {
        ElectionIndex index = latest.get();
        List<String> names = ElectionIndex.among(index.elections(), request, caller);
        View.Builder view = View.newBuilder().setTotal(names.size()).setNotice(index.notice());
        Set<String> shown = new TreeSet<>(names.subList(0, Math.min(ROWS_MAX, names.size())));
        String chosen = request.getName().isEmpty() ? names.stream().findFirst().orElse("") : request.getName();
        if (!chosen.isEmpty() && ElectionIndex.isVisible(chosen, caller)) {
            shown.add(chosen);
            view.setElection(detail(chosen, index.candidates(chosen), caller).setToken(index.token(chosen)));
        }
        shown.forEach(
                name -> view.addElections(row(name, index.candidates(name)).setToken(index.token(name))));
        return leases.times(view.getElectionsList().stream().map(ElectionRow::getLease))
                .thenApply(view::addAllLeases);
    }

    private static ElectionRow.Builder row(String name, List<KeyValue> candidates) {
        ElectionRow.Builder row = ElectionRow.newBuilder().setName(name).setCandidates(candidates.size());
        candidates.stream()
                .findFirst()
                .ifPresent(leader ->
                        row.setLeader(Section.shortened(leader.value())).setLease(leader.leaseId()));
        return row;
    }

    private ElectionDetail.Builder detail(String name, List<KeyValue> candidates, Caller caller) {
        ElectionDetail.Builder detail = ElectionDetail.newBuilder().setName(name);
        candidates.stream()
                .limit(ROWS_MAX)
                .forEach(candidate -> detail.addCandidates(Section.shortened(candidate.value())));
        ElectionIndex.read(replica.keyspace(), ElectionIndex.historyKey(name))
                .filter(history -> history.value().size() <= HISTORY_BYTES_MAX
                        && caller.meets(Requirement.read(KeyRange.single(history.key()))))
                .ifPresent(history -> detail.setHistory(ElectionIndex.text(history.value())));
        return detail;
    }
}
