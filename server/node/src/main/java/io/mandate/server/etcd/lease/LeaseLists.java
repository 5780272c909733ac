package io.mandate.server.etcd.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.mandate.etcdapi.LeaseLeasesResponse;
import io.mandate.etcdapi.LeaseStatus;
import io.mandate.etcdapi.LeaseTimeToLiveResponse;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Lease;
import io.mandate.server.etcd.call.AnswerRoom;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.mandate.server.raft.Replica;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.RandomAccess;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Builds the responses that list all leases, or all keys of one lease, once memory is available for them. The etcd API
 * cannot page these lists, so they can be very large, and the methods must not run on the node's loop. Their result is
 * the response message, or a {@link LongAnswer}.
 */
record LeaseLists(Replica replica, AnswerRoom room, LongAnswers longAnswers) {
    /** The estimated memory for one entry of a list, as an object and encoded, without the bytes of its key. */
    private static final int ENTRY_BYTES = 64;

    /** Adds the leases to a response, in the order of their grants. */
    CompletableFuture<Object> addLeases(Caller caller, LeaseLeasesResponse response) {
        caller.check(Requirement.LIST_LEASES);
        return build(caller, (long) ENTRY_BYTES * replica.keyspace().leaseCount(), keyspace -> {
            caller.check(Requirement.LIST_LEASES); // the leases may have changed while the call waited
            return LongMessage.of(
                    response,
                    LeaseLeasesResponse.LEASES_FIELD_NUMBER,
                    idsByGrant(keyspace),
                    id -> LeaseStatus.newBuilder().setID(id).build());
        });
    }

    /**
     * The ids of all leases, in the order of their grants. It sorts primitive arrays, because an object for each lease
     * of a full store would not fit into the heap.
     */
    private static List<Long> idsByGrant(Keyspace keyspace) {
        LongStream.Builder all = LongStream.builder();
        keyspace.leases().forEach(lease -> all.add(lease.grantIndex()));
        long[] grants = all.build().toArray();
        Arrays.sort(grants);
        long[] ids = new long[grants.length];
        BitSet found = new BitSet(grants.length);
        for (Lease lease : keyspace.leases()) {
            int rank = Arrays.binarySearch(grants, lease.grantIndex());
            if (rank >= 0) {
                ids[rank] = lease.id();
                found.set(rank);
            }
        }
        int count = 0;
        for (int rank = found.nextSetBit(0); rank >= 0; rank = found.nextSetBit(rank + 1)) {
            ids[count++] = ids[rank];
        }
        return new Ids(ids).subList(0, count);
    }

    private static final class Ids extends AbstractList<Long> implements RandomAccess {
        private final long[] ids;

        Ids(long[] ids) {
            this.ids = ids;
        }

        @Override
        public Long get(int index) {
            return ids[index];
        }

        @Override
        public int size() {
            return ids.length;
        }
    }

    /** Adds the keys of its lease to a response. */
    CompletableFuture<Object> addKeys(Caller caller, LeaseTimeToLiveResponse response) {
        long bytes = 0;
        for (Bytes key : replica.keyspace().keysOf(response.getID())) {
            bytes += ENTRY_BYTES + key.size();
        }
        return build(caller, bytes, keyspace -> {
            List<byte[]> keys = new ArrayList<>();
            keyspace.keysOf(response.getID()).forEach(key -> keys.add(key.sharedArray()));
            return LongMessage.of(
                    response, LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, keys, UnsafeByteOperations::unsafeWrap);
        });
    }

    /** The keys in a result of {@link #addKeys}. */
    @SuppressWarnings("unchecked") // those are the elements of that field
    static List<ByteString> keysIn(Object result) {
        if (result instanceof LongAnswer answer) {
            List<LongMessage> only = answer.messages();
            return only.isEmpty() ? List.of() : (List<ByteString>) only.get(0).elements();
        }
        return ((LeaseTimeToLiveResponse) result).getKeysList();
    }

    private CompletableFuture<Object> build(Caller caller, long bytes, Function<Keyspace, LongMessage> list) {
        if (bytes > room.limits().wholeBytesMax()) {
            return longAnswers
                    .read(caller, Long.MAX_VALUE, keyspace -> List.of(list.apply(keyspace)))
                    .thenApply(answer -> answer);
        }
        if (bytes <= AnswerLimits.UNCOUNTED_BYTES_MAX) {
            return CompletableFuture.completedFuture(
                    list.apply(replica.keyspace()).whole());
        }
        return room.reserve(bytes)
                .thenCompose(reserved -> CompletableFuture.completedFuture(list)
                        .<Object>thenApplyAsync(
                                same -> list.apply(replica.keyspace()).whole(), longAnswers.largeReads())
                        .whenComplete((built, failure) -> room.settle(caller, bytes, built == null ? 0 : bytes)));
    }
}
