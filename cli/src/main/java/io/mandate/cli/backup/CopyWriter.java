package io.mandate.cli.backup;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.cli.client.Keys;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.output.Fields;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.MandateMetadata;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.ResponseHeader;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends all requests of a copy to its destination. Any failure there ends the copy with a {@link StoreException}. This
 * includes a write whose outcome is unknown: it cannot be retried, because the first attempt could still take effect
 * and overwrite a later change. Confined to one thread.
 */
final class CopyWriter {
    /**
     * The most operations in one transaction, which is within etcd's default limits. A transaction that the destination
     * finds too large is split.
     */
    private static final int OPERATIONS_MAX = 128;

    private static final int BYTES_MAX = 1 << 20;
    private static final int KEY_BYTES_SHOWN = 200;

    private final CopiedStore destination;
    private final DestinationCheck check;
    private final CopiedLeases leases;
    private long written;
    private long leftOut;

    CopyWriter(CopiedStore destination, CopiedLeases leases) {
        this.destination = destination;
        this.check = new DestinationCheck(destination);
        this.leases = leases;
    }

    static Event put(KeyValue kv) {
        return Event.newBuilder().setKv(kv).build();
    }

    /** Records the destination's initial state for {@link #requireUnchanged}. Must be called before the first write. */
    void begin() {
        destination.orEnd(check::begin);
    }

    /** Throws if another client has changed the copied keys. */
    void requireUnchanged() {
        destination.orEnd(() -> check.requireUnchanged(leases::renew));
    }

    /** Makes a part of the key range at the destination equal to {@code wanted}, the source's keys in that part. */
    void reconcile(Keys.WireRange part, List<KeyValue> wanted) {
        Map<ByteString, KeyValue> missing = new LinkedHashMap<>();
        wanted.forEach(kv -> missing.put(kv.getKey(), kv));
        destination.orEnd(() -> destination.forEachPage(part, CopiedStore.PAGE_KEYS_FEW, false, (page, covered) -> {
            List<Event> surplus = new ArrayList<>();
            for (KeyValue present : page.getKvsList()) {
                KeyValue kv = missing.get(present.getKey());
                if (kv == null) {
                    surplus.add(Event.newBuilder()
                            .setType(Event.EventType.DELETE)
                            .setKv(KeyValue.newBuilder().setKey(present.getKey()))
                            .build());
                } else if (kv.getLease() == 0
                        && present.getLease() == 0
                        && kv.getValue().equals(present.getValue())) {
                    missing.remove(kv.getKey());
                }
            }
            write(surplus);
        }));
        write(missing.values().stream().map(CopyWriter::put).toList());
    }

    /** Writes the last change of each key, and renews the leases that are due. */
    void write(List<Event> events) {
        Map<ByteString, Event> last = new LinkedHashMap<>();
        events.forEach(event -> last.put(event.getKv().getKey(), event));
        List<RequestOp> batch = new ArrayList<>();
        int bytes = 0;
        for (Event event : last.values()) {
            if (batch.size() == OPERATIONS_MAX || bytes + event.getSerializedSize() > BYTES_MAX) {
                flush(batch);
                bytes = 0;
            }
            batch.add(operation(event));
            bytes += event.getSerializedSize();
        }
        flush(batch);
    }

    private void flush(List<RequestOp> batch) {
        if (!batch.isEmpty()) {
            destination.orEnd(() -> sendOrSplit(batch));
            batch.clear();
        }
        leases.renew();
    }

    /**
     * Converts an event to a put or a delete. A key whose lease is not copied is deleted, because the key may have been
     * copied before it got the lease.
     */
    private RequestOp operation(Event event) {
        KeyValue kv = event.getKv();
        boolean copied = kv.getLease() == 0 || leases.copy(kv.getLease());
        written += copied ? 1 : 0;
        leftOut += copied ? 0 : 1;
        RequestOp.Builder operation = RequestOp.newBuilder();
        return (copied && event.getType() == Event.EventType.PUT
                        ? operation.setRequestPut(PutRequest.newBuilder()
                                .setKey(kv.getKey())
                                .setValue(kv.getValue())
                                .setLease(kv.getLease()))
                        : operation.setRequestDeleteRange(
                                DeleteRangeRequest.newBuilder().setKey(kv.getKey())))
                .build();
    }

    private static ByteString keyOf(RequestOp operation) {
        return operation.hasRequestPut()
                ? operation.getRequestPut().getKey()
                : operation.getRequestDeleteRange().getKey();
    }

    private void sendOrSplit(List<RequestOp> batch) {
        try {
            send(batch);
        } catch (StatusRuntimeException refused) {
            if (!isTooLarge(refused.getStatus())) {
                throw refused;
            }
            if (batch.size() == 1) {
                ByteString key = keyOf(batch.getFirst());
                throw destination.failed(
                        refused.getStatus(),
                        "The key '"
                                + key.substring(0, Math.min(key.size(), KEY_BYTES_SHOWN))
                                        .toStringUtf8()
                                + "' has " + batch.getFirst().getRequestPut().getSerializedSize() + " bytes with its"
                                + " value: start the destination with a larger --max-request-bytes, and "
                                + CopiedStore.BEGIN_AGAIN);
            }
            sendOrSplit(batch.subList(0, batch.size() / 2));
            sendOrSplit(batch.subList(batch.size() / 2, batch.size()));
        }
    }

    /** Whether the store or gRPC refused a request for its size. Such a request had no effect. */
    private static boolean isTooLarge(Status status) {
        String text = String.valueOf(status.getDescription());
        return status.getCode() == Status.Code.INVALID_ARGUMENT
                ? text.contains("too large") || text.contains("too many operations")
                : status.getCode() == Status.Code.RESOURCE_EXHAUSTED && text.contains("message");
    }

    /**
     * Sends a batch as one transaction. A single put is sent as a plain put, because the overhead of a transaction
     * would take a value that is at the request limit of both stores over that limit.
     */
    private void send(List<RequestOp> batch) {
        List<KeyValue> previous = versionsOf(batch);
        StoreClient client = destination.client();
        ResponseHeader header = batch.size() == 1 && batch.getFirst().hasRequestPut()
                ? client.write(KVGrpc.getPutMethod(), batch.getFirst().getRequestPut())
                        .getHeader()
                : client.write(
                                KVGrpc.getTxnMethod(),
                                TxnRequest.newBuilder().addAllSuccess(batch).build())
                        .getHeader();
        destination.requireSameStore(header);
        previous.forEach(check::replaced);
        batch.stream().filter(RequestOp::hasRequestPut).forEach(put -> check.put(keyOf(put), header.getRevision()));
        if (!previous.isEmpty() || batch.stream().anyMatch(RequestOp::hasRequestPut)) {
            check.made(header.getRevision());
        }
    }

    /**
     * Reads the destination's current versions of a batch's keys, without their values. Asking the write for
     * {@code prev_kv} would transfer the values too.
     */
    private List<KeyValue> versionsOf(List<RequestOp> batch) {
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        batch.forEach(operation -> reads.addSuccessBuilder()
                .setRequestRange(
                        RangeRequest.newBuilder().setKey(keyOf(operation)).setKeysOnly(true)));
        TxnResponse found = destination.client().read(KVGrpc.getTxnMethod(), reads.build());
        destination.requireSameStore(found.getHeader());
        return found.getResponsesList().stream()
                .flatMap(response -> response.getResponseRange().getKvsList().stream())
                .toList();
    }

    /**
     * Raises the destination's revision, and so its fencing tokens, above the given revision of the source. Returns
     * empty on success, and otherwise what the user must do. An etcd server ignores the request.
     */
    Optional<String> raiseAbove(long revision) {
        Metadata metadata = new Metadata();
        metadata.put(MandateMetadata.REVISION_ABOVE, Long.toString(revision));
        try {
            if (destination.revision() > revision) {
                return Optional.empty();
            }
            destination.client().read(KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance(), metadata);
            return destination.revision() >= revision
                    ? Optional.empty()
                    : Optional.of("upgrade it if it is a Mandate; if it is an etcd, restore it with 'etcdutl snapshot"
                            + " restore --mark-compacted --bump-revision N', with the last revision in sync as N");
        } catch (StatusRuntimeException refused) {
            return Optional.of(
                    "it refuses to raise them (" + refused.getStatus().getDescription()
                            + "). That needs the role root and all members; then " + CopiedStore.BEGIN_AGAIN);
        }
    }

    Fields addCounts(Fields result) {
        return result.with("copied", written).with("leftOut", leftOut);
    }

    String summary() {
        return written + " changes copied" + (leftOut == 0 ? "" : ", " + leftOut + " on leases left out");
    }
}
