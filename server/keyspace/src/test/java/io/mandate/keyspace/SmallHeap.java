package io.mandate.keyspace;

import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Fills half of a small heap, by the quota's count, with the smallest keys, and applies entries without bounds. */
final class SmallHeap {
    static final int HEAP_MEGABYTES = 16;

    private static final int KEYS = (HEAP_MEGABYTES << 19) / 109;

    /** The classes that are loaded meanwhile, and the chance in the heights of a skip list. */
    private static final long TOLERANCE_BYTES = 400_000;

    private static final long LEASE = 7;

    private final long emptyBytes = usedBytes();
    private final Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);

    private SmallHeap() {}

    public static void main(String[] arguments) {
        new SmallHeap().run(0, new TxnOperation.DeleteRange(KeyRange.ALL, true));
        new SmallHeap().run(LEASE, new Command.LeaseRevoke(LEASE));
        new SmallHeap().run(LEASE, all(List.of(new TxnOperation.DeleteRange(KeyRange.ALL, false))));
        new SmallHeap().leasesSessionsAndRoles();
    }

    private void run(long leaseId, Command deleteAll) {
        apply(Request.of(new Command.LeaseGrant(LEASE, 1_000)));
        for (int number = 0; number < KEYS; number++) {
            apply(Request.of(put("k" + (1_000_000 + number), leaseId)));
        }
        checkHeap("keys");
        List<TxnOperation> poison = new ArrayList<>(Collections.nCopies(127, TxnOperation.Range.latest(KeyRange.ALL)));
        poison.add(put("k", leaseId));
        apply(Request.of(all(poison)));
        apply(Request.of(deleteAll));
        if (keyspace.sizeInUseBytes() != 0) {
            throw new AssertionError("keys are left");
        }
        checkHeap("tombstones");
    }

    private void leasesSessionsAndRoles() {
        for (int id = 1; id <= 10_000; id++) {
            apply(Request.of(new Command.LeaseGrant(id, 1_000)));
            apply(new Request(put("a" + id, id), new Request.RequestId(id, 1)));
            apply(new Request(put("b" + id, id), new Request.RequestId(id, 2)));
        }
        checkHeap("leases and sessions");
        apply(Request.of(AuthChange.of(AuthChange.Kind.ADD_ROLE, "", "role")));
        for (int number = 0; number < 100; number++) {
            Permission permission =
                    new Permission(KeyRange.single(Bytes.utf8(number + "k".repeat(20_000))), true, true);
            apply(Request.of(new AuthChange(AuthChange.Kind.GRANT_PERMISSION, "", "role", null, permission)));
        }
        checkHeap("roles");
    }

    private static TxnOperation.Put put(String key, long leaseId) {
        return new TxnOperation.Put(Bytes.utf8(key), Bytes.utf8("v"), leaseId, false, false, false);
    }

    private static TxnOperation.Txn all(List<TxnOperation> operations) {
        return new TxnOperation.Txn(List.of(), operations, List.of());
    }

    private void apply(Request request) {
        keyspace.apply(1, 1, request, AnswerRules.local(1 << 20, true));
    }

    private void checkHeap(String what) {
        long bytes = usedBytes() - emptyBytes;
        if (bytes > keyspace.heapBytes() + TOLERANCE_BYTES) {
            throw new AssertionError(what + " take " + bytes + " bytes, and count as " + keyspace.heapBytes());
        }
    }

    private static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
