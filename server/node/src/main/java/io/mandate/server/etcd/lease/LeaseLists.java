package io.mandate.server.etcd.lease;

import io.mandate.etcdapi.LeaseLeasesResponse;
import io.mandate.etcdapi.LeaseStatus;
import io.mandate.etcdapi.LeaseTimeToLiveResponse;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Lease;
import io.mandate.server.etcd.call.AnswerRoom;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.ResponseTranslation;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.raft.Replica;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Builds the answers that list leases or the keys of one, when there is room for them. The etcd API has no pages for
 * these lists, so one that is too large is refused. The methods walk the lists, and must not run on the node's loop.
 */
record LeaseLists(Replica replica, AnswerRoom room, Executor largeReads) {
    /** An entry of a list as an object and on the wire, beside the bytes of a key. */
    private static final int ENTRY_BYTES = 64;

    /** Lists the leases in the order of their grants. */
    CompletableFuture<LeaseLeasesResponse.Builder> leases(Caller caller) {
        caller.check(Requirement.LIST_LEASES);
        int count = replica.keyspace().leaseCount();
        return build(caller, count, "leases", (long) ENTRY_BYTES * count, () -> {
            caller.check(Requirement.LIST_LEASES); // the leases may have changed while the call waited
            // Each lease is freed as its entry is made.
            Queue<Lease> leases = new PriorityQueue<>(count + 1, Comparator.comparingLong(Lease::grantIndex));
            leases.addAll(replica.keyspace().leases());
            LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
            for (Lease lease = leases.poll(); lease != null; lease = leases.poll()) {
                response.addLeases(LeaseStatus.newBuilder().setID(lease.id()));
            }
            return response;
        });
    }

    /** Adds the keys of its lease to a response. */
    CompletableFuture<LeaseTimeToLiveResponse.Builder> addKeys(
            Caller caller, LeaseTimeToLiveResponse.Builder response) {
        long count = 0;
        long bytes = 0;
        for (Bytes key : replica.keyspace().keysOf(response.getID())) {
            count++;
            bytes += ENTRY_BYTES + key.size();
        }
        return build(caller, count, "keys on the lease", bytes, () -> {
            replica.keyspace().keysOf(response.getID()).forEach(key -> response.addKeys(ResponseTranslation.wire(key)));
            return response;
        });
    }

    private <T> CompletableFuture<T> build(Caller caller, long count, String what, long bytes, Supplier<T> answer) {
        long bytesMax = room.limits().readBytesMax();
        if (bytes > bytesMax) {
            throw EtcdErrors.listTooLarge(count, what, bytesMax).asRuntimeException();
        }
        if (bytes <= AnswerLimits.UNCOUNTED_BYTES_MAX) {
            return CompletableFuture.completedFuture(answer.get());
        }
        return room.reserve(bytes)
                .thenCompose(reserved -> CompletableFuture.completedFuture(answer)
                        .thenApplyAsync(Supplier::get, largeReads)
                        .whenComplete((built, failure) -> room.settle(caller, bytes, built == null ? 0 : bytes)));
    }
}
