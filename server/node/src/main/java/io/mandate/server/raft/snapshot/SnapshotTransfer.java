package io.mandate.server.raft.snapshot;

import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.snapshot.SnapshotFiles.Stored;
import io.mandate.server.raft.transport.PeerNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Sends a group's snapshots to other members, and receives theirs: one part at a time, each in a call of its own, so
 * that a slow receiver is not flooded. A part is
 *
 * <pre>
 *   sender (8) | Raft term (8) | offset (8) | size of the file (8) | bytes
 * </pre>
 *
 * All files are read and written on the executor, which runs one task at a time.
 */
final class SnapshotTransfer {
    private static final int PART_BYTES = 1 << 20;
    private static final int HEADER_BYTES = 4 * Long.BYTES;

    /** The timeout of one part. */
    private static final long PART_MILLIS_MAX = 10_000;

    /** The timeout of the last part, which is answered when the receiver has loaded the whole snapshot. */
    private static final long LAST_PART_MILLIS_MAX = 300_000;

    /** Handles a snapshot that is complete and durable, on the executor. */
    interface Receiver {
        void received(long sender, long term, Stored stored);
    }

    private final PeerNetwork network;
    private final int group;
    private final long self;
    private final SnapshotFiles files;
    private final Executor executor;

    SnapshotTransfer(PeerNetwork network, int group, long self, SnapshotFiles files, Executor executor) {
        this.network = network;
        this.group = group;
        this.self = self;
        this.files = files;
        this.executor = executor;
    }

    /** Takes the parts that other members send. */
    void receive(Receiver receiver) {
        network.handle(group, PeerMessages.SNAPSHOT_PART, part -> handlePart(part, receiver));
    }

    /** Completes when the member has the latest snapshot, or fails. */
    CompletableFuture<Void> send(long member, long term) {
        return CompletableFuture.supplyAsync(this::openLatest, executor)
                .thenCompose(file ->
                        sendFrom(0, member, term, file).whenCompleteAsync((sent, failure) -> close(file), executor));
    }

    /** The file stays open until it is sent: a later snapshot deletes it. */
    private FileChannel openLatest() {
        Path file = files.latest()
                .orElseThrow(() -> new IllegalStateException("group " + group + " has no snapshot"))
                .file();
        try {
            return FileChannel.open(file, StandardOpenOption.READ);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read snapshot " + file, failed);
        }
    }

    private static void close(FileChannel file) {
        try {
            file.close();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot close a snapshot", failed);
        }
    }

    private CompletableFuture<Void> sendFrom(long offset, long member, long term, FileChannel file) {
        return CompletableFuture.supplyAsync(() -> readPart(file, offset, term), executor)
                .thenCompose(part -> {
                    long next = offset + part.length - HEADER_BYTES;
                    boolean last = next == ByteBuffer.wrap(part).getLong(HEADER_BYTES - Long.BYTES);
                    long millisMax = last ? LAST_PART_MILLIS_MAX : PART_MILLIS_MAX;
                    return network.call(member, group, PeerMessages.SNAPSHOT_PART, part, millisMax)
                            .thenCompose(answer -> last
                                    ? CompletableFuture.completedFuture(null)
                                    : sendFrom(next, member, term, file));
                });
    }

    private byte[] readPart(FileChannel file, long offset, long term) {
        try {
            long size = file.size();
            ByteBuffer part = ByteBuffer.allocate(HEADER_BYTES + (int) Math.min(PART_BYTES, size - offset))
                    .putLong(self)
                    .putLong(term)
                    .putLong(offset)
                    .putLong(size);
            while (part.hasRemaining() && file.read(part, offset + part.position() - HEADER_BYTES) >= 0) {
                // on
            }
            if (part.hasRemaining()) {
                throw new IOException("it has become shorter");
            }
            return part.array();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read a snapshot of group " + group, failed);
        }
    }

    private CompletableFuture<byte[]> handlePart(byte[] part, Receiver receiver) {
        if (part.length <= HEADER_BYTES) {
            throw new IllegalArgumentException("a part of a snapshot of " + part.length + " bytes");
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    ByteBuffer bytes = ByteBuffer.wrap(part);
                    long sender = bytes.getLong();
                    long term = bytes.getLong();
                    writePart(files.unfinished(Long.toHexString(sender)), bytes)
                            .ifPresent(stored -> receiver.received(sender, term, stored));
                    return new byte[0];
                },
                executor);
    }

    /** Returns the snapshot if this was its last part. */
    private Optional<Stored> writePart(Path file, ByteBuffer bytes) {
        long offset = bytes.getLong();
        long size = bytes.getLong();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (offset == 0) {
                channel.truncate(0);
            }
            if (offset != channel.size() || offset + bytes.remaining() > size) {
                throw new IllegalArgumentException("a part of a snapshot for byte " + offset + " of " + size
                        + " does not follow the " + channel.size() + " that are there");
            }
            channel.position(offset);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            if (channel.size() < size) {
                return Optional.empty();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write snapshot " + file, failed);
        }
        return Optional.of(files.finish(file));
    }
}
