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
 * The source or the destination of a copy. It checks that every response comes from the same store as the first
 * response, because the store at an address can be restored or replaced during the copy. Confined to one thread.
 */
final class CopiedStore {
    static final String BEGIN_AGAIN = "run the copy again with --overwrite";

    /**
     * The page size while the sizes of values are unknown. With etcd's default request limit, a page is at most 150 MB.
     */
    static final int PAGE_KEYS_FEW = 100;

    static final int PAGE_KEYS_MANY = 1_000;

    private static final int PAGE_BYTES = 16 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final String option;
    private final StoreClient client;
    private final Keys.WireRange keys;
    private long clusterId;

    /** The latest revision that a response has shown; 0 before the first response. */
    private long revision;

    private int largestBytes = 1;
    private int pageKeys = 1;

    /** @param option the option that names this store, for messages */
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

    /**
     * Counts the keys to copy. This is the first request of a copy, so a failure is not reported as an incomplete copy.
     */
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
     * Reads a range in pages. Each page is read at the latest revision, so a compaction cannot make the scan fail.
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

    /** Reads one page. The page size grows while the values are small, and shrinks when a response is too large. */
    private RangeResponse page(RangeRequest.Builder request, int pageKeysMax) {
        int fitting = request.getKeysOnly() ? pageKeysMax : Math.min(pageKeysMax, PAGE_BYTES / largestBytes);
        pageKeys = Math.clamp(fitting, 1, 2 * pageKeys);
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

    /**
     * Throws if the cluster id has changed or the revision has fallen. The header must be from a linearizable request,
     * whose revision is never below that of an earlier response.
     */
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

    /**
     * Returns the exception that ends the copy because this store was restored or replaced. The copy must not go on:
     * the other store may be the only one that still has the lost data.
     */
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

    /** Returns the exception that ends the copy after a failed request, with a remedy that suits the status. */
    StoreException failed(Status status) {
        String remedy = String.valueOf(status.getDescription()).contains("space exceeded")
                ? "start that store with a larger --quota-backend-bytes, disarm its alarm"
                : needsLogin(status) ? loginRemedy() : "fix that failure";
        return failed(status, "The copy is incomplete: " + remedy + ", and " + BEGIN_AGAIN);
    }

    /** Returns the exception that ends the copy after a failed request, with the given remedy. */
    StoreException failed(Status status, String remedy) {
        return new StoreException(describe(status) + ". " + remedy);
    }

    private String describe(Status status) {
        return option + ": " + status.getCode() + ": " + status.getDescription();
    }

    /**
     * Whether a request failed for lack of a valid login or permission. The text is checked too, because etcd reports a
     * missing user and a wrong password as invalid arguments.
     */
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
