package io.mandate.bench;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.api.TxnOperation.Range;
import io.mandate.keyspace.api.TxnOperation.Range.SortOrder;
import io.mandate.keyspace.api.TxnOperation.Range.SortTarget;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Measures the CPU time in which a keyspace gives all its keys in pages of 500, as Kubernetes lists them, for 100,000
 * keys and for ten times as many. The network and the encoding, whose cost is linear, are left out. Exits with 1 if ten
 * times the keys take more than fifteen times as long.
 */
final class PagedReads {
    private static final int KEYS = 100_000;
    private static final int TIMES = 10;
    private static final int RATIO_MAX = 15;
    private static final int PAGE = 500;
    private static final int ROUNDS = 7;
    private static final int VALUE_BYTES = 100;
    private static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("/registry/"));

    private enum Listing {
        PINNED(true, 0, SortOrder.NONE),
        LATEST(false, 0, SortOrder.NONE),
        LATEST_WITH_WRITES(false, 10, SortOrder.NONE),
        PINNED_WITH_WRITES(true, 10, SortOrder.NONE),
        DESCENDING(true, 0, SortOrder.DESCENDING);

        final boolean isPinned;
        final int writesPerPage;
        final SortOrder order;

        Listing(boolean isPinned, int writesPerPage, SortOrder order) {
            this.isPinned = isPinned;
            this.writesPerPage = writesPerPage;
            this.order = order;
        }
    }

    private final Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
    private final Random random = new Random(1);
    private final int keys;

    private PagedReads(int keys) {
        this.keys = keys;
        for (int number = 0; number < keys; number++) {
            apply(TxnOperation.Put.of(key(number), Bytes.owning(new byte[VALUE_BYTES])));
        }
    }

    public static void main(String[] arguments) {
        PagedReads few = new PagedReads(KEYS);
        PagedReads many = new PagedReads(TIMES * KEYS);
        System.gc();
        boolean isLinear = true;
        System.out.printf("%-20s %,12d %,12d  ratio  (median CPU ms)%n", "keys", few.keys, many.keys);
        for (Listing listing : Listing.values()) {
            long[] fewNanos = new long[ROUNDS];
            long[] manyNanos = new long[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                // In turns, so that the few keys are not in a core's cache either.
                manyNanos[round] = many.list(listing);
                fewNanos[round] = few.list(listing);
            }
            double ratio = median(manyNanos) / median(fewNanos);
            System.out.printf(
                    "%-20s %12.1f %12.1f %6.1f%n", listing, median(fewNanos) / 1e6, median(manyNanos) / 1e6, ratio);
            isLinear &= ratio <= RATIO_MAX;
        }
        System.exit(isLinear ? 0 : 1);
    }

    /** Returns the CPU time of the reads, without that of the writes between them. */
    private long list(Listing listing) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long revision = listing.isPinned ? keyspace.revision() : 0;
        long nanos = 0;
        long left = -1;
        KeyRange rest = ALL;
        while (left != 0) {
            long startNanos = threads.getCurrentThreadCpuTime();
            Outcome.Ranged page = (Outcome.Ranged) keyspace.range(
                    new Range(rest, revision, PAGE, listing.order, SortTarget.KEY, false, false, 0, 0, 0, 0));
            List<KeyValue> keyValues = List.copyOf(page.keyValues());
            nanos += threads.getCurrentThreadCpuTime() - startNanos;
            if (listing.isPinned && left >= 0 && page.count() != left) {
                throw new AssertionError("a page counts " + page.count() + " keys, and " + left + " are left");
            }
            left = page.count() - keyValues.size();
            if (left > 0) {
                rest = after(rest, keyValues.get(PAGE - 1).key(), listing.order);
            }
            write(listing.writesPerPage);
        }
        return nanos;
    }

    private static KeyRange after(KeyRange keys, Bytes last, SortOrder order) {
        return order == SortOrder.DESCENDING
                ? new KeyRange(keys.key(), last)
                : new KeyRange(Bytes.owning(Arrays.copyOf(last.sharedArray(), last.size() + 1)), keys.end());
    }

    private void write(int writes) {
        for (int i = 0; i < writes; i++) {
            Bytes key = key(random.nextInt(keys));
            apply(
                    random.nextInt(4) == 0
                            ? new TxnOperation.DeleteRange(KeyRange.single(key), false)
                            : TxnOperation.Put.of(key, Bytes.owning(new byte[VALUE_BYTES])));
        }
    }

    private void apply(Command command) {
        keyspace.apply(keyspace.appliedIndex() + 1, 1, Request.of(command));
    }

    private static Bytes key(int number) {
        return Bytes.utf8("/registry/pods/" + (10_000_000 + number));
    }

    private static double median(long[] values) {
        Arrays.sort(values);
        return (double) values[values.length / 2];
    }
}
