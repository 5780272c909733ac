package io.mandate.election.store.records;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Detects a store that ignores the conditions of writes, as some S3-compatible stores do, where two candidates could
 * both lead. It writes a probe record twice with the same expected version, and the store must refuse the second write.
 * Confined to the loop.
 */
final class StoreProbe {
    /** The number of probe records, among which concurrent clients choose at random. */
    private static final int PROBE_RECORDS = 16;

    /**
     * The number of further record names for testing writes to missing records. Only a store that fails that test
     * creates such records, and so uses the names up.
     */
    private static final int MISSING_RECORDS = 4_096;

    private static final int ATTEMPTS_MAX = 10;

    private final Records records;
    private final RandomGenerator random;
    private @Nullable CompletableFuture<Boolean> last;
    private boolean ignoresConditions;

    /** The name of the record that was probed last. That record exists once the store has passed the probe. */
    private String probed = "";

    StoreProbe(Records records, RandomGenerator random) {
        this.records = records;
        this.random = random;
    }

    /**
     * Returns a future that completes if the store passes the probe, and fails otherwise. The result is cached, except
     * that a probe which failed without a verdict is repeated by the next call.
     */
    CompletableFuture<Boolean> pass() {
        CompletableFuture<Boolean> present = last;
        if (present == null || (present.isCompletedExceptionally() && !ignoresConditions)) {
            present = probe(ATTEMPTS_MAX);
            last = present;
        }
        return present;
    }

    private CompletableFuture<Boolean> probe(int attempts) {
        String name = "probe/" + random.nextInt(PROBE_RECORDS);
        probed = name;
        return records.read(name)
                .thenCompose(found -> write(name, found.version()).thenCompose(written -> {
                    if (written.isPresent()) {
                        return writeAgain(name, found);
                    }
                    return attempts > 1 ? probe(attempts - 1) : requireChanged(name, found);
                }));
    }

    /**
     * Checks that the probe record has changed, after all writes were refused. One of many clients may lose every race,
     * and a write that was rightly refused also shows that the store enforces conditions.
     */
    private CompletableFuture<Boolean> requireChanged(String name, VersionedRecord expected) {
        return records.read(name).thenApply(found -> {
            if (found.version().equals(expected.version())) {
                throw new StoreException(records.store() + " has refused " + ATTEMPTS_MAX
                        + " writes at the version that it had just returned: see whether its reads are linearizable");
            }
            return true;
        });
    }

    private CompletableFuture<Boolean> writeAgain(String name, VersionedRecord replaced) {
        return write(name, replaced.version()).thenApply(accepted -> {
            if (accepted.isEmpty()) {
                return true;
            }
            ignoresConditions = true;
            throw new StoreException(records.store() + " has accepted a second write "
                    + (replaced.isAbsent()
                            ? "that creates " + name
                            : "at version " + replaced.version() + " of " + name)
                    + ": it ignores the conditions of writes, so 2 candidates would lead; use another store");
        });
    }

    /**
     * Tests whether the store accepts a write that expects a version of a missing record. Call this after
     * {@link #pass}. Versions are opaque, so the write expects the version of another record.
     */
    CompletableFuture<Boolean> replacesMissingRecord() {
        return records.read(probed).thenCompose(present -> replaceMissing(present.version(), ATTEMPTS_MAX));
    }

    private CompletableFuture<Boolean> replaceMissing(String version, int attempts) {
        String name = "probe/" + (PROBE_RECORDS + random.nextInt(MISSING_RECORDS));
        return records.read(name).thenCompose(found -> {
            if (found.isAbsent()) {
                return write(name, version).thenApply(Optional::isPresent);
            }
            // The name is taken, so try another. Only a wrongly accepted write creates such a record, so the result is
            // true if no free name is found.
            return attempts > 1 ? replaceMissing(version, attempts - 1) : CompletableFuture.completedFuture(true);
        });
    }

    private CompletableFuture<Optional<String>> write(String name, String expectedVersion) {
        return records.compareAndSet(
                name, expectedVersion, "probe " + Long.toHexString(random.nextLong()), "whether conditions are kept");
    }
}
