package io.mandate.server.etcd.console;

import io.mandate.console.view.Views;
import io.mandate.etcdapi.console.ElectionRow;
import io.mandate.etcdapi.console.LeaseRow;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Lease;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.raft.Replica;
import java.util.Collection;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The web console's view of leases, each with its remaining TTL as the group's leader reports it. */
record LeaseSection(Replica replica, LeaseKeeper keeper) implements Section {
    private static final long ANSWER_MILLIS_MAX = 1_000;

    @Override
    public CompletableFuture<View.Builder> view(ViewRequest request, Caller caller) {
        Comparator<Lease> byGrant = Comparator.comparingLong(Lease::grantIndex);
        Queue<Lease> oldest = new PriorityQueue<>(byGrant.reversed());
        int visible = 0;
        for (Lease lease : replica.keyspace().leases()) {
            if (hasPrefix(lease, request.getKey()) && caller.meets(toSee(lease))) {
                visible++;
                oldest.add(lease);
                if (oldest.size() > Views.ROWS_MAX) {
                    oldest.remove();
                }
            }
        }
        return Section.all(oldest.stream().sorted(byGrant).map(lease -> withTime(lease, row(lease, caller))))
                .thenApply(View.newBuilder().setTotal(visible)::addAllLeases);
    }

    /** Whether the lease's id or one of its keys begins with a prefix. */
    private boolean hasPrefix(Lease lease, String prefix) {
        return Long.toHexString(lease.id()).startsWith(prefix)
                || replica.keyspace().keysOf(lease.id()).stream()
                        .anyMatch(KeyRange.prefix(Bytes.utf8(prefix))::contains);
    }

    /**
     * The requirement for seeing a lease: it has keys, and the user may read them all. Only root sees a lease without
     * keys, because any user who knew its id could use or revoke it.
     */
    private static Requirement toSee(Lease lease) {
        return new Requirement(Requirement.Kind.KEYS, (grants, keyspace) -> {
            Collection<Bytes> keys = keyspace.keysOf(lease.id());
            return !keys.isEmpty() && keys.stream().map(KeyRange::single).allMatch(grants::mayRead);
        });
    }

    private LeaseRow.Builder row(Lease lease, Caller caller) {
        Collection<Bytes> keys = replica.keyspace().keysOf(lease.id());
        return LeaseRow.newBuilder()
                .setKeys(keys.size())
                .setFirstKey(keys.stream()
                        .findFirst()
                        .filter(key -> caller.meets(Requirement.read(KeyRange.single(key))))
                        .map(key -> Views.shortened(key.sharedArray()))
                        .orElse(""))
                .setMayRevoke(!caller.user().isEmpty() && caller.meets(Requirement.renewLease(lease.id())));
    }

    /**
     * Adds to a view the leases of its elections' leaders, with their remaining times. Leases that have ended are
     * omitted.
     */
    CompletableFuture<View.Builder> withTimes(View.Builder view) {
        return Section.all(view.getElectionsList().stream()
                        .map(ElectionRow::getLease)
                        .distinct()
                        .flatMap(id -> replica.keyspace().lease(id).stream())
                        .map(lease -> withTime(lease, LeaseRow.newBuilder())))
                .thenApply(view::addAllLeases);
    }

    private CompletableFuture<LeaseRow> withTime(Lease lease, LeaseRow.Builder row) {
        row.setId(lease.id()).setTtlMillis(lease.ttlMillis());
        if (!replica.status().hasLeader()) {
            return CompletableFuture.completedFuture(row.build());
        }
        return keeper.timeToLive(lease.id())
                .copy()
                .orTimeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenAccept(time -> row.setRemainingMillis(Math.max(0, time.remainingMillis())))
                .handle((timed, silent) -> row.build());
    }
}
