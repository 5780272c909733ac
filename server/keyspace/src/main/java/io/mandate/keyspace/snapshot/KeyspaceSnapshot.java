package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.codec.Sink;
import io.mandate.keyspace.index.Pins;
import io.mandate.keyspace.state.CapturedState;
import io.mandate.keyspace.state.State;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The content of a keyspace at one moment, which can be read in chunks while the keyspace changes. It must be closed:
 * until then the superseded versions that it needs are kept. To be used by one thread at a time.
 */
public final class KeyspaceSnapshot implements AutoCloseable {
    private final CapturedState captured;
    private final Pins.Pin pin;
    private final StateRecords records;
    private final Frames frames = new Frames();
    private long frameNumber = -1;
    private boolean recordsLeft = true;

    /** Must be called on the keyspace's writer thread. */
    public KeyspaceSnapshot(State state) {
        this.captured = state.capture();
        this.pin = state.pin(captured.header().compactedRevision());
        this.records = new StateRecords(captured);
    }

    /** The log index of the last entry applied. */
    public long appliedIndex() {
        return captured.header().appliedIndex();
    }

    /** The term of that entry. */
    public long appliedTerm() {
        return captured.header().appliedTerm();
    }

    public long revision() {
        return captured.header().revision();
    }

    /**
     * The next chunk, of at most 256 KiB; empty after the last one. A {@link KeyspaceSnapshotReader} reads the chunks
     * in this order.
     */
    public Optional<byte[]> nextChunk() {
        if (frameNumber < 0) {
            frameNumber = 0;
            return Optional.of(ByteBuffer.allocate(SnapshotFormat.PREAMBLE_BYTES)
                    .put(SnapshotFormat.MAGIC)
                    .putInt(SnapshotFormat.versionOf(captured))
                    .array());
        }
        int payloadMax = SnapshotFormat.FRAME_BYTES_MAX - SnapshotFormat.FRAME_HEADER_BYTES;
        while (recordsLeft && frames.pending.front.size() < payloadMax) {
            if (!frames.pending.advance() && !records.step(frames)) {
                recordsLeft = false;
                frames.start(SnapshotFormat.END).number(frames.records);
                frames.end();
            }
        }
        int size = Math.min(payloadMax, frames.pending.front.size());
        return size == 0 ? Optional.empty() : Optional.of(frame(size));
    }

    /**
     * A hash of all replicated data (S4): equal on all nodes that have applied the log up to the same index, with or
     * without a snapshot. Takes as long as reading all data. Does not affect the chunks.
     */
    public long contentHash() {
        return hash(new ContentHash());
    }

    /**
     * A hash of the keys with their history, the leases and the users, by which running replicas are compared. It
     * leaves out what two releases may keep differently, such as the answers for retries.
     */
    public long dataHash() {
        return hash(new ContentHash(SnapshotFormat::isData)) ^ revision();
    }

    private long hash(ContentHash hash) {
        StateRecords all = new StateRecords(captured);
        while (all.step(hash)) {
            // every record
        }
        return hash.value();
    }

    /** Releases the superseded versions. No other method may be called afterwards. */
    @Override
    public void close() {
        pin.close();
    }

    private byte[] frame(int size) {
        byte[] chunk = new byte[SnapshotFormat.FRAME_HEADER_BYTES + size];
        ByteBuffer payload = frames.pending
                .front
                .written()
                .limit(frames.pending.front.written().position() + size);
        ByteBuffer.wrap(chunk)
                .putInt(size)
                .putInt(SnapshotFormat.checksum(frameNumber++, payload))
                .put(payload);
        frames.pending.front.drop(size);
        return chunk;
    }

    /** Collects records, which are divided into frames. */
    private static final class Frames implements RecordSink {
        private final RecordBuffer pending = new RecordBuffer();
        private int place;
        private long records;

        @Override
        public Sink start(int type) {
            while (pending.advance()) {
                // the rest of the record before
            }
            place = pending.front.reserveInt();
            pending.octet(type);
            return pending;
        }

        @Override
        public void end() {
            pending.front.setInt(place, pending.size() - place - Integer.BYTES);
            records++;
        }
    }
}
