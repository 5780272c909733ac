package io.mandate.cli.backup;

import com.google.protobuf.ByteString;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.KeyValue;
import java.util.SplittableRandom;

/**
 * Detects that another client has changed the copied keys at the destination. It keeps a checksum over the keys and
 * their revisions as the copy has left them, so it needs no memory per key. The keys are only read again if the
 * destination has a revision that the copy did not make. Confined to one thread.
 */
final class DestinationCheck {
    private final CopiedStore destination;
    private long expectedSum;
    private long scannedSum;

    /** The destination's revision up to which the checksum includes every change. */
    private long accounted;

    DestinationCheck(CopiedStore destination) {
        this.destination = destination;
    }

    /** Computes the initial checksum from the keys that the destination has now. */
    void begin() {
        accounted = destination.revision();
        expectedSum = scan(() -> {});
    }

    /** Records that the copy has overwritten or deleted this version of a key. */
    void replaced(KeyValue previous) {
        expectedSum -= hash(previous.getKey(), previous.getModRevision());
    }

    /** Records that the copy has written a key. */
    void put(ByteString key, long revision) {
        expectedSum += hash(key, revision);
    }

    /** Records that a write of the copy has created this revision. */
    void made(long revision) {
        if (revision == accounted + 1) {
            accounted = revision;
        }
    }

    /**
     * Throws if the keys are not as the copy has left them. The copy does not undo such changes, because the
     * application's writers may have switched to the destination.
     *
     * @param meanwhile runs between the pages of a long check
     */
    void requireUnchanged(Runnable meanwhile) {
        long revision = destination.revision();
        if (revision != accounted && scan(meanwhile) != expectedSum) {
            throw new StoreException("copied keys were changed at --to after its revision " + accounted
                    + ", by another client or the end of a lease, so the copy is not in sync. If the writers have moved"
                    + " there, the copy is no longer needed. Otherwise stop that client, and "
                    + CopiedStore.BEGIN_AGAIN);
        }
        accounted = revision;
    }

    private long scan(Runnable meanwhile) {
        scannedSum = 0;
        destination.forEachPage(destination.keys(), CopiedStore.PAGE_KEYS_MANY, true, (page, covered) -> {
            page.getKvsList().forEach(kv -> scannedSum += hash(kv.getKey(), kv.getModRevision()));
            meanwhile.run();
        });
        return scannedSum;
    }

    /**
     * Hashes a version of a key. The random generator only mixes the bits, so that two changes do not cancel each other
     * in the checksum.
     */
    private static long hash(ByteString key, long revision) {
        return new SplittableRandom(new SplittableRandom(revision).nextLong() + key.hashCode()).nextLong();
    }
}
