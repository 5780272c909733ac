package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.codec.AuthCodec;
import io.mandate.keyspace.codec.OutcomeCodec;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.keyspace.codec.Sink;
import io.mandate.keyspace.codec.Source;
import io.mandate.keyspace.dedup.ClientSession;
import io.mandate.keyspace.index.Version;
import io.mandate.keyspace.state.State;
import io.mandate.keyspace.state.StateBuilder;
import io.mandate.keyspace.state.StateHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a keyspace from the bytes of a {@link KeyspaceSnapshot}, in pieces of any size. Not thread-safe. After an
 * exception the reader must not be used any more.
 */
public final class KeyspaceSnapshotReader {
    private static final String DATA_AFTER_END = "there are data after its end";

    private final StateBuilder state;
    private final ByteBuffer frame = ByteBuffer.allocate(SnapshotFormat.FRAME_BYTES_MAX);
    private final Sink.Growing records = new Sink.Growing();
    private long bytesRead;
    private long frameNumber;
    private long recordCount;
    private boolean preambleRead;
    private @Nullable StateHeader header;
    private boolean ended;
    private boolean countersOnly;

    /** The number of bytes that are still to be skipped of a large record which is only counted. */
    private int skippedBytes;

    public KeyspaceSnapshotReader(KeyspaceLimits limits) {
        this(limits, null);
    }

    /**
     * Creates a reader.
     *
     * @param versions null to build the whole state. Otherwise it receives each version of each key, and the state gets
     *     no keys. A tombstone arrives as a key-value whose version is 0
     */
    public KeyspaceSnapshotReader(KeyspaceLimits limits, @Nullable Consumer<KeyValue> versions) {
        this.state = new StateBuilder(limits, versions);
        frame.limit(SnapshotFormat.PREAMBLE_BYTES);
    }

    /**
     * Creates a reader that checks all frames of a snapshot and the number of its records, and needs only the memory of
     * two frames. The state that it builds has the revisions and the applied index, and no content.
     */
    public static KeyspaceSnapshotReader ofCountersOnly() {
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
        reader.countersOnly = true;
        return reader;
    }

    /**
     * Reads the next bytes.
     *
     * @throws MalformedDataException if they do not continue a snapshot
     */
    public void accept(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            int size = Math.min(bytes.remaining(), frame.remaining());
            frame.put(frame.position(), bytes, bytes.position(), size).position(frame.position() + size);
            bytes.position(bytes.position() + size);
            bytesRead += size;
            if (!frame.hasRemaining()) {
                filled();
            }
        }
    }

    /** The size of the data that were read so far, as the space quota counts it. */
    public long sizeBytes() {
        return state.sizeBytes();
    }

    /** The revision of the snapshot, which is known as soon as its first frame has been read. */
    public OptionalLong revision() {
        return header == null ? OptionalLong.empty() : OptionalLong.of(header.revision());
    }

    /**
     * Returns the state after the whole snapshot was read.
     *
     * @throws MalformedDataException if the snapshot is incomplete
     */
    public State finish() {
        StateHeader complete = header;
        if (!ended || complete == null) {
            throw malformed("its end is missing");
        }
        if (frame.position() > 0) {
            throw malformed(DATA_AFTER_END);
        }
        return state.build(complete);
    }

    /** Called when the preamble, the header of a frame or a whole frame has been read. */
    private void filled() {
        if (ended) {
            throw malformed(DATA_AFTER_END);
        }
        if (!preambleRead) {
            preamble();
            preambleRead = true;
            awaitFrame();
        } else if (frame.limit() == SnapshotFormat.FRAME_HEADER_BYTES) {
            int size = frame.getInt(0);
            if (size < 1 || size > SnapshotFormat.FRAME_BYTES_MAX - SnapshotFormat.FRAME_HEADER_BYTES) {
                throw malformed("a frame has the length " + size);
            }
            frame.limit(SnapshotFormat.FRAME_HEADER_BYTES + size);
        } else {
            frame();
            awaitFrame();
        }
    }

    private void awaitFrame() {
        frame.clear().limit(SnapshotFormat.FRAME_HEADER_BYTES);
    }

    private void preamble() {
        byte[] magic = new byte[SnapshotFormat.MAGIC.length];
        frame.get(0, magic);
        if (!Arrays.equals(magic, SnapshotFormat.MAGIC)) {
            throw new MalformedDataException("not a snapshot of a Mandate keyspace: the data start with "
                    + Bytes.owning(magic) + ": check which file was given");
        }
        int version = frame.getInt(SnapshotFormat.MAGIC.length);
        if (version < 1 || version > SnapshotFormat.VERSION) {
            throw new MalformedDataException("the snapshot has format version " + version + ", this release reads 1 to "
                    + SnapshotFormat.VERSION + ": use the release of Mandate that wrote it, or a newer one");
        }
    }

    private void frame() {
        ByteBuffer payload =
                frame.duplicate().position(SnapshotFormat.FRAME_HEADER_BYTES).limit(frame.limit());
        if (frame.getInt(Integer.BYTES) != SnapshotFormat.checksum(frameNumber, payload)) {
            throw malformed("the checksum of frame " + frameNumber + " is wrong");
        }
        frameNumber++;
        int skipped = Math.min(skippedBytes, payload.remaining());
        skippedBytes -= skipped;
        records.octets(payload.position(payload.position() + skipped));
        while (records.size() >= Integer.BYTES) {
            ByteBuffer pending = records.written();
            int size = pending.getInt();
            if (size < 1) {
                throw malformed("a record has the length " + size);
            }
            if (pending.remaining() < size) {
                if (countersOnly && header != null && size > SnapshotFormat.FRAME_BYTES_MAX) {
                    skippedBytes = size - pending.remaining();
                    records.clear();
                    recordCount++;
                }
                return;
            }
            record(new Source(pending.limit(pending.position() + size), "snapshot record"));
            records.drop(Integer.BYTES + size);
        }
    }

    private void record(Source in) {
        int type = in.octet();
        if (type != SnapshotFormat.HEADER && header == null) {
            throw malformed("a record precedes the header");
        }
        if (countersOnly && type != SnapshotFormat.HEADER && type != SnapshotFormat.END) {
            recordCount++;
            return;
        }
        switch (type) {
            case SnapshotFormat.HEADER -> header(in);
            case SnapshotFormat.MEMBER -> state.addMember(RequestCodec.member(in));
            case SnapshotFormat.ALARM -> state.addAlarm(RequestCodec.alarm(in));
            case SnapshotFormat.LEASE_CLOCK -> state.leaseClock(in.number());
            case SnapshotFormat.LEASE ->
                state.addLease(in.number(), in.number(), in.number(), in.isAtEnd() ? Lease.NO_END : in.number());
            case SnapshotFormat.SESSION -> state.addSession(in.number(), in.number());
            case SnapshotFormat.ANSWER ->
                state.addAnswer(new ClientSession.Answer(
                        in.number(), in.number(), in.number(), OutcomeCodec.read(in), in.isAtEnd() ? 0 : in.number()));
            case SnapshotFormat.AUTH -> state.auth(AuthCodec.state(in), in.number());
            case SnapshotFormat.CLOCK -> state.revisionClock(new RevisionClock(in.number(), in.number()));
            case SnapshotFormat.RESTORE -> state.restorePlan(RequestCodec.restorePlan(in));
            case SnapshotFormat.BASE -> state.addVersion(version(in), false);
            case SnapshotFormat.CHANGE -> state.addVersion(version(in), true);
            case SnapshotFormat.END -> end(in.number());
            default -> throw malformed("no record has type " + type);
        }
        if (!in.isAtEnd()) {
            throw malformed("a record of type " + type + " has surplus bytes");
        }
        recordCount++;
    }

    private void header(Source in) {
        if (header != null) {
            throw malformed("it has two headers");
        }
        header = new StateHeader(in.number(), in.number(), in.number(), in.number(), in.number(), in.number());
        if (header.revision() < 1 || header.compactedRevision() > header.revision()) {
            throw malformed("it is at revision " + header.revision() + ", compacted at " + header.compactedRevision());
        }
    }

    private Version version(Source in) {
        boolean tombstone = in.flag();
        byte[] key = in.array();
        long modRevision = in.number();
        Version older = state.newestVersion(key);
        if (modRevision < (older == null ? 1 : older.modRevision())
                || modRevision > revision().orElseThrow()) {
            throw malformed("a change at revision " + modRevision + " is out of order");
        }
        byte[] sharedKey = older == null ? key : older.key();
        return tombstone
                ? Version.tombstone(sharedKey, modRevision, older)
                : Version.put(
                        sharedKey, in.value(), modRevision, modRevision - in.number(), in.number(), in.number(), older);
    }

    private void end(long count) {
        if (count != recordCount) {
            throw malformed("it has " + recordCount + " records instead of " + count);
        }
        ended = true;
    }

    private MalformedDataException malformed(String reason) {
        return new MalformedDataException("the snapshot is damaged: " + reason + " (after " + bytesRead
                + " bytes): fetch it again, or use another copy");
    }
}
