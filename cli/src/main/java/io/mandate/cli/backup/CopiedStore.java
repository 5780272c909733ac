package io.mandate.cli.backup;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.cli.client.Keys;
import io.mandate.cli.client.StoreClient;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.ResponseHeader;
import java.util.function.BiConsumer;

/**
 * The source or the destination of a copy. Every answer must be of the store that gave the first one: an address can
 * come to stand for a restored store or for another one. Confined to one thread.
 */
final class CopiedStore {
    static final String BEGIN_AGAIN = "run the copy again with --overwrite";

    /** While the sizes of values are unknown: 150 MB within etcd's default limit. */
    static final int PAGE_KEYS_FEW = 100;

    static final int PAGE_KEYS_MANY = 1_000;

    private static final int PAGE_BYTES = 16 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final String option;
    private final StoreClient client;
    private final Keys.WireRange keys;
    private long clusterId;

    /** The latest that an answer has shown; 0 before the first one. */
    private long revision;

    private int largestBytes = 1;
    private int pageKeys = 1;

    /** @param option names the store for the user */
    CopiedStore(String option, StoreClient client, Keys.WireRange keys) {
        this.option = option;
        this.client = client;
        this.keys = keys;
    }

    StoreClient client() {
        return client;
    }

    /** The keys that are copied. */
    Keys.WireRange keys() {
        return keys;
    }

    long clusterId() {
        return clusterId;
    }

    /** Reads the present revision. */
    long revision() {
        return range(RangeRequest.newBuilder().setKey(keys.key()).setCountOnly(true))
                .getHeader()
                .getRevision();
    }

    /** The first request of a copy, so its failure has left nothing incomplete. */
    long count() {
        try {
            return range(request(keys).setCountOnly(true)).getCount();
        } catch (StatusRuntimeException failed) {
            Status status = failed.getStatus();
            throw new StoreException(describe(status) + (needsLogin(status) ? "; " + loginRemedy() : ""), failed);
        }
    }

    RangeResponse range(RangeRequest.Builder request) {
        RangeResponse response = client.readPage(KVGrpc.getRangeMethod(), request.build());
        requireSameStore(response.getHeader());
        return response;
    }

    private static RangeRequest.Builder request(Keys.WireRange range) {
        return RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.rangeEnd());
    }

    /**
     * Reads a range in pages, each at the latest revision, so that no compaction can end it.
     *
     * @param action gets each page with the part of the range that it covers
     */
    void forEachPage(
            Keys.WireRange range, int pageKeysMax, boolean keysOnly, BiConsumer<RangeResponse, Keys.WireRange> action) {
        ByteString from = range.key();
        RangeResponse page;
        do {
            page = page(request(range).setKey(from).setKeysOnly(keysOnly), pageKeysMax);
            ByteString end = page.getMore()
                    ? page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO)
                    : range.rangeEnd();
            action.accept(page, new Keys.WireRange(from, end));
            from = end;
        } while (page.getMore());
    }

    /** Pages grow while their values are small, and shrink when an answer is too large. */
    private RangeResponse page(RangeRequest.Builder request, int pageKeysMax) {
        int fitting = request.getKeysOnly() ? pageKeysMax : Math.min(pageKeysMax, PAGE_BYTES / largestBytes);
        pageKeys = Math.max(1, Math.min(2 * pageKeys, fitting));
        while (true) {
            try {
                RangeResponse page = range(request.setLimit(pageKeys));
                for (KeyValue kv : page.getKvsList()) {
                    largestBytes = Math.max(largestBytes, kv.getSerializedSize());
                }
                return page;
            } catch (StatusRuntimeException refused) {
                if (refused.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || pageKeys == 1) {
                    throw refused;
                }
                pageKeys /= 2;
            }
        }
    }

    /** Checks the answer to a linearizable request, whose revision is never below an earlier answer's revision. */
    void requireSameStore(ResponseHeader header) {
        requireSameCluster(header);
        if (header.getRevision() < revision) {
            throw replaced("its revision has fallen from " + revision + " to " + header.getRevision());
        }
        clusterId = header.getClusterId();
        revision = header.getRevision();
    }

    void requireSameCluster(ResponseHeader header) {
        if (revision != 0 && header.getClusterId() != clusterId) {
            throw replaced("it was cluster " + Long.toHexString(clusterId) + " and is now "
                    + Long.toHexString(header.getClusterId()));
        }
    }

    /** Ends the copy: the other store may be the only one that still has the lost data. */
    StoreException replaced(String evidence) {
        return new StoreException(option + " was restored or replaced, or names two stores: " + evidence
                + ". The copy is not in sync. Check the address; to make --to equal to what --from has now, "
                + BEGIN_AGAIN);
    }

    /** Runs requests whose failure ends the copy. */
    void orEnd(Runnable requests) {
        try {
            requests.run();
        } catch (StatusRuntimeException failed) {
            throw failed(failed.getStatus());
        }
    }

    /** Ends the copy after a request has failed, with the remedy for its kind. */
    StoreException failed(Status status) {
        String remedy = String.valueOf(status.getDescription()).contains("space exceeded")
                ? "start that store with a larger --quota-backend-bytes, disarm its alarm"
                : needsLogin(status) ? loginRemedy() : "see to that";
        return failed(status, "The copy is incomplete: " + remedy + ", and " + BEGIN_AGAIN);
    }

    /** Ends the copy after a request has failed. */
    StoreException failed(Status status, String remedy) {
        return new StoreException(describe(status) + ". " + remedy);
    }

    private String describe(Status status) {
        return option + ": " + status.getCode() + ": " + status.getDescription();
    }

    /** etcd calls a missing user and a wrong password invalid arguments. */
    private static boolean needsLogin(Status status) {
        return status.getCode() == Status.Code.PERMISSION_DENIED
                || status.getCode() == Status.Code.UNAUTHENTICATED
                || String.valueOf(status.getDescription())
                        .matches("(?s).*(user name is empty|authentication failed).*");
    }

    private String loginRemedy() {
        return "name a user who may use these keys with " + option + "-user, or with --user for both stores";
    }
}
