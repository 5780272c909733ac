package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.PinRevokedException;
import io.mandate.keyspace.codec.Sink;
import io.mandate.keyspace.index.Pins;
import io.mandate.keyspace.state.CapturedState;
import io.mandate.keyspace.state.State;
import io.mandate.keyspace.state.StateHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The content of a keyspace at one moment, which can be read in chunks while the keyspace changes. It must be closed:
 * until then the superseded versions that it needs are kept. To be read by one thread at a time.
 *
 * <p>Any thread may revoke its {@link Pin}. It then lets go of the keyspace, even if its holder never returns from a
 * write, and reading it throws a {@link PinRevokedException}.
 */
public final class KeyspaceSnapshot implements AutoCloseable {
    private record Content(CapturedState captured, StateRecords records, Frames frames) {}

    private final StateHeader header;
    private final Pins.Held pin;

    /** Null when the snapshot is closed or revoked. */
    private volatile @Nullable Content content;

    private volatile Consumer<String> onRevoked = reason -> {};
    private long frameNumber = -1;
    private boolean recordsLeft = true;

    /** Must be called on the keyspace's writer thread. */
    public KeyspaceSnapshot(State state) {
        CapturedState captured = state.capture();
        this.header = captured.header();
        this.content = new Content(captured, new StateRecords(captured), new Frames());
        this.pin = state.pin(header.compactedRevision(), Pin.Holder.OTHER);
        pin.onRevoked(this::dropIfRevoked);
    }

    /** Sets the kind of holder of this snapshot's pin, and returns this snapshot. */
    public KeyspaceSnapshot heldBy(Pin.Holder holder) {
        pin.holder(holder);
        return this;
    }

    /**
     * Reports progress on the pin without reading. A holder calls this while it reads another snapshot first, so that
     * this one does not look abandoned.
     */
    public void advanced() {
        pin.advanced();
    }

    /**
     * Sets a listener that receives the reason if the pin is or was revoked. It may be called more than once, and must
     * not block.
     */
    public void onRevoked(Consumer<String> listener) {
        onRevoked = listener;
        dropIfRevoked();
    }

    /** See {@link Pin#revoke}. */
    public void revoke(String reason) {
        pin.revoke(reason);
    }

    private void dropIfRevoked() {
        String reason = pin.revocation();
        if (reason != null) {
            content = null;
            onRevoked.accept(reason);
        }
    }

    private Content content() {
        Content present = content;
        pin.requireNotRevoked();
        if (present == null) {
            throw new IllegalStateException("the snapshot is closed");
        }
        return present;
    }

    /** The log index of the last entry applied. */
    public long appliedIndex() {
        return header.appliedIndex();
    }

    /** The term of that entry. */
    public long appliedTerm() {
        return header.appliedTerm();
    }

    public long revision() {
        return header.revision();
    }

    /**
     * The next chunk, of at most 256 KiB; empty after the last one. A {@link KeyspaceSnapshotReader} reads the chunks
     * in this order.
     */
    public Optional<byte[]> nextChunk() {
        Content open = content();
        Frames frames = open.frames();
        pin.advanced();
        if (frameNumber < 0) {
            frameNumber = 0;
            return Optional.of(ByteBuffer.allocate(SnapshotFormat.PREAMBLE_BYTES)
                    .put(SnapshotFormat.MAGIC)
                    .putInt(SnapshotFormat.VERSION)
                    .array());
        }
        int payloadMax = SnapshotFormat.FRAME_BYTES_MAX - SnapshotFormat.FRAME_HEADER_BYTES;
        while (recordsLeft && frames.pending.front.size() < payloadMax) {
            if (!frames.pending.advance() && !open.records().step(frames)) {
                recordsLeft = false;
                frames.start(SnapshotFormat.END).number(frames.records);
                frames.end();
            }
        }
        pin.requireNotRevoked();
        int size = Math.min(payloadMax, frames.pending.front.size());
        return size == 0 ? Optional.empty() : Optional.of(frame(frames, size));
    }

    /**
     * A hash of all replicated data (invariant S4 in ARCHITECTURE.md): equal on all nodes that have applied the log up
     * to the same index, with or without a snapshot. Takes as long as reading all data. Does not affect the chunks.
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
        StateRecords all = new StateRecords(content().captured());
        while (all.step(hash)) {
            pin.requireNotRevoked();
        }
        pin.requireNotRevoked();
        return hash.value();
    }

    /** Releases the superseded versions. The content cannot be read afterwards. Idempotent. */
    @Override
    public void close() {
        pin.close();
        content = null;
    }

    private byte[] frame(Frames frames, int size) {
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
                // Copy the queued rest of the previous record first.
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
