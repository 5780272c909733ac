package io.mandate.cli.backup;

import com.google.protobuf.ByteString;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.support.Fields;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Writes the changes of a copy, in transactions within etcd's default limits. A write whose outcome is unknown ends the
 * copy: if it were repeated, the first one could still overwrite a later change. Confined to one thread.
 */
final class CopyWriter {
    private static final int OPERATIONS_MAX = 128;
    private static final int BYTES_MAX = 1 << 20;

    private final StoreClient source;
    private final StoreClient destination;
    private final boolean withLeases;

    /** When each copied lease is renewed next, if the source still has it. */
    private final Map<Long, Long> renewalNanos = new HashMap<>();

    private long written;
    private long leftOut;

    CopyWriter(StoreClient source, StoreClient destination, boolean withLeases) {
        this.source = source;
        this.destination = destination;
        this.withLeases = withLeases;
    }

    /** Writes the last change of each key, and renews the leases that are due. */
    void write(List<Event> events) {
        Map<ByteString, Event> last = new LinkedHashMap<>();
        events.forEach(event -> last.put(event.getKv().getKey(), event));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        int bytes = 0;
        for (Event event : last.values()) {
            if (txn.getSuccessCount() == OPERATIONS_MAX || bytes + event.getSerializedSize() > BYTES_MAX) {
                flush(txn);
                bytes = 0;
            }
            txn.addSuccess(operation(event));
            bytes += event.getSerializedSize();
        }
        flush(txn);
    }

    private void flush(TxnRequest.Builder txn) {
        if (txn.getSuccessCount() > 0) {
            destination.write(KVGrpc.getTxnMethod(), txn.build());
            txn.clear();
        }
        long nowNanos = System.nanoTime();
        renewalNanos.entrySet().stream()
                .filter(lease -> nowNanos - lease.getValue() >= 0)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::mirror);
    }

    /** A key that is left out is deleted: it may have been copied before it got its lease. */
    private RequestOp.Builder operation(Event event) {
        KeyValue kv = event.getKv();
        boolean copied = kv.getLease() == 0
                || (withLeases && (renewalNanos.containsKey(kv.getLease()) || mirror(kv.getLease())));
        written += copied ? 1 : 0;
        leftOut += copied ? 0 : 1;
        return copied && event.getType() == Event.EventType.PUT
                ? RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(kv.getKey())
                                .setValue(kv.getValue())
                                .setLease(kv.getLease()))
                : RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(kv.getKey()));
    }

    /**
     * Grants or renews a lease under its id, so that its holder can go on with it; false if the source no longer has
     * it.
     */
    private boolean mirror(long leaseId) {
        boolean known = renewalNanos.remove(leaseId) != null;
        long ttlSeconds = source.read(
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build())
                .getGrantedTTL();
        if (ttlSeconds <= 0) {
            return false;
        }
        if (destination
                        .read(
                                StoreClient.RENEWAL,
                                LeaseKeepAliveRequest.newBuilder()
                                        .setID(leaseId)
                                        .build())
                        .getTTL()
                <= 0) {
            if (known) {
                throw new StoreException("lease " + Long.toHexString(leaseId)
                        + " has ended at the destination only, with its keys: begin again with --overwrite");
            }
            destination.write(
                    LeaseGrpc.getLeaseGrantMethod(),
                    LeaseGrantRequest.newBuilder()
                            .setID(leaseId)
                            .setTTL(ttlSeconds)
                            .build());
        }
        renewalNanos.put(leaseId, System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds) / 3);
        return true;
    }

    Fields addCounts(Fields result) {
        return result.with("copied", written).with("leftOut", leftOut);
    }

    String summary() {
        return written + " changes copied" + (leftOut == 0 ? "" : ", " + leftOut + " on leases left out");
    }
}
