package io.mandate.server.raft.snapshot;

import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.transport.PeerNetwork;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;

/**
 * Sends the body of a group's snapshot to other members: one part at a time, each in a call of its own, so that a slow
 * receiver is not flooded. A part is
 *
 * <pre>
 *   sender (8) | Raft term (8) | offset (8) | size of the body (8) | bytes | checksum (4)
 * </pre>
 *
 * The checksum covers the cluster, the group and all parts so far. A damaged file never arrives whole, because the
 * {@link SnapshotReader} withholds its last part.
 *
 * <p>The file is read on the executor, which runs one task at a time.
 *
 * <p>The file is checked while it is sent. A check before the first part would read it twice, and miss damage in
 * between. A leader that cannot read a snapshot or an entry that a member needs saves a new snapshot from memory.
 */
final class SnapshotSender {
    static final int HEADER_BYTES = 4 * Long.BYTES;

    /** The maximum bytes of snapshot parts in flight to one member, for all groups together. */
    private static final int PARTS_BYTES = 1 << 20;

    /** The timeout of one part. */
    private static final long PART_MILLIS_MAX = 10_000;

    /** The timeout of the last part, which is answered when the receiver has checked the whole snapshot. */
    private static final long LAST_PART_MILLIS_MAX = 300_000;

    private final PeerNetwork network;
    private final long self;
    private final SnapshotFiles files;
    private final Executor executor;
    private final int partBytes;

    /** @param groups the number of groups of the node, which may all send at once */
    SnapshotSender(PeerNetwork network, long self, int groups, SnapshotFiles files, Executor executor) {
        this.network = network;
        this.self = self;
        this.files = files;
        this.executor = executor;
        this.partBytes = PARTS_BYTES / groups;
    }

    /**
     * Sends the latest snapshot to a member, and completes when the member has it. If the file is damaged, the future
     * fails with the exception of the {@link SnapshotReader}.
     */
    CompletableFuture<Void> send(long member, long term) {
        return CompletableFuture.supplyAsync(this::open, executor)
                .thenCompose(file -> new Transfer(member, term, file)
                        .sendRest()
                        .whenCompleteAsync((sent, failure) -> file.close(), executor));
    }

    private SnapshotReader open() {
        return files.openCurrent().orElseThrow(() -> new IllegalStateException(files.owner() + " has no snapshot"));
    }

    private final class Transfer {
        private final long member;
        private final long term;
        private final SnapshotReader file;
        private final CRC32C checksum = files.owner().checksum();

        Transfer(long member, long term, SnapshotReader file) {
            this.member = member;
            this.term = term;
            this.file = file;
        }

        /**
         * Sends the remaining parts. It completes a single future, because a chain of futures would grow with the file.
         */
        CompletableFuture<Void> sendRest() {
            CompletableFuture<Void> sent = new CompletableFuture<>();
            sendNext(sent);
            return sent;
        }

        private void sendNext(CompletableFuture<Void> sent) {
            CompletableFuture.completedFuture(null)
                    .thenComposeAsync(now -> call(readPart()), executor)
                    .whenComplete((answer, failure) -> {
                        if (failure != null) {
                            sent.completeExceptionally(failure);
                        } else if (file.remaining() == 0) {
                            sent.complete(null);
                        } else {
                            sendNext(sent);
                        }
                    });
        }

        private CompletableFuture<byte[]> call(byte[] part) {
            return network.call(
                    member,
                    files.owner().group(),
                    PeerMessages.SNAPSHOT_PART,
                    part,
                    file.remaining() == 0 ? LAST_PART_MILLIS_MAX : PART_MILLIS_MAX);
        }

        private byte[] readPart() {
            int end = HEADER_BYTES + (int) Math.min(partBytes, file.remaining());
            ByteBuffer part = ByteBuffer.allocate(end + Integer.BYTES)
                    .putLong(self)
                    .putLong(term)
                    .putLong(file.bodyBytes() - file.remaining())
                    .putLong(file.bodyBytes());
            file.read(part.limit(end));
            checksum.update(part.array(), 0, end);
            part.limit(part.capacity()).putInt((int) checksum.getValue());
            return part.array();
        }
    }
}
