package io.mandate.keyspace.index;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * One change of one key: a put, or a delete (a tombstone, which has no value). The versions of a key form a chain from
 * the newest to the oldest that is kept; all share one key array.
 *
 * <p>Memory limits the size of a keyspace, and most of it is versions. So there are four layouts: a key that was put
 * once has only its value and revision (32 bytes in addition to the arrays), one with a lease takes 40 bytes, one that
 * was put again 48, and one with both 56. The arrays are those of the request, and reads return them: neither a write
 * nor a read copies a value.
 *
 * <p>Readers follow {@link #older} while the trimmer cuts the chain. A reader detects this afterwards by the state's
 * cut revision, which is published before a cut; hence the release and acquire.
 *
 * <p>Packing the value and the numbers into one array would save up to 16 bytes, but copy the value on each write and
 * read.
 */
public class Version {
    /** What the space quota counts for a version beside its key and value. See docs/internals/keyspace.md. */
    public static final int OVERHEAD_BYTES = 100;

    private static final VarHandle OLDER;

    static {
        try {
            OLDER = MethodHandles.lookup().findVarHandle(Version.class, "older", Version.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final byte[] key;

    /** Null for a tombstone, the array of a small value, or the {@link Bytes} of one in pieces. */
    private final @Nullable Object value;

    @SuppressWarnings("UnusedVariable") // read through OLDER
    private @Nullable Version older;

    private final long modRevision;

    private Version(byte[] key, @Nullable Bytes value, long modRevision, @Nullable Version older) {
        this.key = key;
        this.value = value == null ? null : stored(value.inPieces());
        this.modRevision = modRevision;
        this.older = older;
    }

    private static Object stored(Bytes value) {
        return value.hasPieces() ? value : value.sharedArray();
    }

    public static Version put(
            byte[] key,
            Bytes value,
            long modRevision,
            long createRevision,
            long version,
            long leaseId,
            @Nullable Version older) {
        if (createRevision == modRevision && version == 1) {
            return leaseId == 0
                    ? new Version(key, value, modRevision, older)
                    : new Leased(key, value, modRevision, older, leaseId);
        }
        return leaseId == 0
                ? new Rewritten(key, value, modRevision, older, createRevision, version)
                : new RewrittenLeased(key, value, modRevision, older, createRevision, version, leaseId);
    }

    public static Version tombstone(byte[] key, long modRevision, @Nullable Version older) {
        return new Version(key, null, modRevision, older);
    }

    public final byte[] key() {
        return key;
    }

    public final boolean isTombstone() {
        return value == null;
    }

    /** The value; empty for a tombstone. */
    public final Bytes value() {
        if (value instanceof byte[] array) {
            return Bytes.owning(array);
        }
        return value == null ? Bytes.EMPTY : (Bytes) value;
    }

    /** The size of the value. */
    public final int valueBytes() {
        return value instanceof byte[] array ? array.length : value().size();
    }

    public final long modRevision() {
        return modRevision;
    }

    public long createRevision() {
        return isTombstone() ? 0 : modRevision;
    }

    public long version() {
        return isTombstone() ? 0 : 1;
    }

    public long leaseId() {
        return 0;
    }

    public final @Nullable Version older() {
        return (Version) OLDER.getAcquire(this);
    }

    /** Removes all older versions, see {@link KeyIndex#cutOlder}. */
    final void cutOlder() {
        OLDER.setRelease(this, null);
    }

    /**
     * The newest of this and the older versions at {@code revision}, which may be a tombstone; null if there is none.
     */
    public final @Nullable Version at(long revision) {
        Version version = this;
        while (version != null && version.modRevision > revision) {
            version = version.older();
        }
        return version;
    }

    /** As {@link #at}, but null for a tombstone. */
    public final @Nullable Version liveAt(long revision) {
        Version version = at(revision);
        return version == null || version.isTombstone() ? null : version;
    }

    public final long sizeBytes() {
        return (long) OVERHEAD_BYTES + key.length + valueBytes();
    }

    /**
     * The heap size of this object, its value and its reference in history. The key, which all its versions share, is
     * counted by {@link #keyHeapBytes}.
     */
    public final long heapBytes() {
        int fields = (this instanceof Rewritten ? 2 * Long.BYTES : 0) + (leaseId() == 0 ? 0 : Long.BYTES);
        return HeapBytes.TOMBSTONE + fields + HeapBytes.value(valueBytes());
    }

    /** The heap of the key and its entry in the index. */
    public final long keyHeapBytes() {
        return HeapBytes.SKIP_LIST_ENTRY + HeapBytes.array(key.length) + HeapBytes.padding(key.length);
    }

    public final KeyValue toKeyValue() {
        return new KeyValue(Bytes.owning(key), value(), createRevision(), modRevision, version(), leaseId());
    }

    public final KeyValue toKeyOnly() {
        return new KeyValue(Bytes.owning(key), Bytes.EMPTY, createRevision(), modRevision, version(), leaseId());
    }

    /**
     * This change as an event.
     *
     * @param previous the key before the revision, also if the revision changed the key twice
     */
    public final Event toEvent(@Nullable KeyValue previous) {
        return isTombstone()
                ? new Event(
                        Event.Type.DELETE, new KeyValue(Bytes.owning(key), Bytes.EMPTY, 0, modRevision, 0, 0), previous)
                : new Event(Event.Type.PUT, toKeyValue(), previous);
    }

    /**
     * The key before the revision of this change; null if it did not exist or its version was removed. As in etcd, a
     * put that creates the key has none, even if the same revision deleted an older key.
     */
    public final @Nullable KeyValue previous() {
        boolean created = !isTombstone() && createRevision() == modRevision;
        Version previous = created ? null : liveAt(modRevision - 1);
        return previous == null ? null : previous.toKeyValue();
    }

    private static final class Leased extends Version {
        private final long leaseId;

        Leased(byte[] key, Bytes value, long modRevision, @Nullable Version older, long leaseId) {
            super(key, value, modRevision, older);
            this.leaseId = leaseId;
        }

        @Override
        public long leaseId() {
            return leaseId;
        }
    }

    private static class Rewritten extends Version {
        private final long createRevision;
        private final long version;

        Rewritten(
                byte[] key, Bytes value, long modRevision, @Nullable Version older, long createRevision, long version) {
            super(key, value, modRevision, older);
            this.createRevision = createRevision;
            this.version = version;
        }

        @Override
        public final long createRevision() {
            return createRevision;
        }

        @Override
        public final long version() {
            return version;
        }
    }

    private static final class RewrittenLeased extends Rewritten {
        private final long leaseId;

        RewrittenLeased(
                byte[] key,
                Bytes value,
                long modRevision,
                @Nullable Version older,
                long createRevision,
                long version,
                long leaseId) {
            super(key, value, modRevision, older, createRevision, version);
            this.leaseId = leaseId;
        }

        @Override
        public long leaseId() {
            return leaseId;
        }
    }
}
