package io.mandate.cli.console;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.cli.client.StoreClient;
import io.mandate.console.store.NamedSurvey;
import io.mandate.console.store.Snapshot;
import io.mandate.console.store.Survey;
import io.mandate.console.view.ElectionIndex;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveResponse;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The console's {@link Survey} for a store with etcd's API, which reports the remaining time of leases. It can find
 * elections without knowing their names: it scans the keys without their values, and then reads the values that the
 * console needs and that have changed.
 */
public final class EtcdSurvey implements Survey {
    private static final int PAGE_KEYS = 10_000;

    /** The most leases whose remaining time is read, because each costs a request. */
    private static final int TIMED_LEASES_MAX = 200;

    private static final Pattern LONG_ID = Pattern.compile("/-?[0-9a-f]{12,16}(-[^/]*)?$");

    private final LeaseStore store;
    private final StoreClient client;
    private Map<String, Entry> known = Map.of();

    /** Creates a survey that owns the client, and closes it in {@link #close}. */
    public EtcdSurvey(LeaseStore store, StoreClient client) {
        this.store = store;
        this.client = client;
    }

    @Override
    public void read(List<String> names, Snapshot into) {
        if (names.isEmpty()) {
            readAll(client, into);
        } else {
            new NamedSurvey(store).read(names, into);
        }
        into.leaseIds().stream().limit(TIMED_LEASES_MAX).forEach(id -> time(client, id, into));
    }

    private void readAll(StoreClient etcd, Snapshot into) {
        Map<String, Entry> present = new HashMap<>();
        ByteString end = ByteString.copyFrom(new byte[1]);
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(end)
                .setRangeEnd(end)
                .setKeysOnly(true)
                .setLimit(PAGE_KEYS);
        for (int examined = 0; !into.isIncomplete(); ) {
            RangeResponse page = scan(etcd, range.build());
            readValues(page, present, into);
            examined += page.getKvsCount();
            if (!page.getMore() || page.getKvsCount() == 0) {
                break;
            } else if (examined >= ElectionIndex.KEYS_MAX) {
                into.cutShort(examined);
            }
            range.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(end));
        }
        known = present;
    }

    private static RangeResponse scan(StoreClient etcd, RangeRequest range) {
        try {
            return etcd.readPage(KVGrpc.getRangeMethod(), range);
        } catch (StatusRuntimeException refused) {
            if (refused.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                throw refused;
            }
            throw new StoreException(
                    "the user may not read all keys, so the elections cannot be listed: name the elections and"
                            + " workloads to show, as in 'mandate console billing'",
                    refused);
        }
    }

    private void readValues(RangeResponse page, Map<String, Entry> present, Snapshot into) {
        Consumer<Entry> keep = entry -> {
            present.put(entry.key(), entry);
            into.add(entry);
        };
        List<String> changed = new ArrayList<>();
        page.getKvsList().stream()
                .filter(key -> matters(key.getKey(), key.getLease()))
                .forEach(key -> {
                    String name = key.getKey().toStringUtf8();
                    Entry before = known.get(name);
                    if (before != null && before.version() == key.getModRevision()) {
                        keep.accept(before);
                    } else {
                        changed.add(name);
                    }
                });
        for (List<String> batch : Survey.batches(changed, LeaseStore.BATCH_MAX)) {
            if (!into.isIncomplete()) {
                Survey.await(store.readAll(batch)).forEach(entry -> entry.ifPresent(keep));
            }
        }
    }

    /**
     * Whether the console needs the value of this key. A server may omit the lease id in a scan without values, so a
     * key that ends in a long id counts as a candidate even without a lease.
     */
    private static boolean matters(ByteString bytes, long leaseId) {
        if (bytes.size() > LeaseStore.KEY_BYTES_MAX || !bytes.isValidUtf8()) {
            return false;
        }
        String key = bytes.toStringUtf8();
        return key.startsWith(KeyLayout.historyPrefix())
                || key.startsWith(KeyLayout.movePrefix())
                || key.endsWith(KeyLayout.planKey(""))
                || (KeyLayout.canBeCandidate(key)
                        && (leaseId != 0 || LONG_ID.matcher(key).find()));
    }

    /** Adds a lease's TTL and remaining time to the snapshot. etcd's API reports both in whole seconds. */
    private static void time(StoreClient etcd, long id, Snapshot into) {
        LeaseTimeToLiveResponse time = etcd.read(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(id).build());
        if (time.getTTL() >= 0) {
            into.addLease(
                    id, TimeUnit.SECONDS.toMillis(time.getGrantedTTL()), TimeUnit.SECONDS.toMillis(time.getTTL()));
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
