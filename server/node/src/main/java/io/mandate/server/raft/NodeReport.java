package io.mandate.server.raft;

import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The status that a node reports about itself and its groups, for display to operators.
 *
 * @param freeBytes the free space on the disk of the node's data directory
 * @param groups the node's replicas, indexed by group number
 */
public record NodeReport(long logBytes, long freeBytes, List<Group> groups) {
    private static final int GROUP_BYTES = 1 + 4 * Long.BYTES;

    /** The node's replica of one group. */
    public record Group(boolean leads, long term, long committedIndex, long appliedIndex, long dataBytes) {}

    /** Asks members for their reports. */
    public interface Source {
        /** Requests a member's report. The future fails if the member does not answer. */
        CompletableFuture<NodeReport> reportOf(long member);
    }

    /** Creates this node's report. It reads the disk, and so may block. */
    public static NodeReport of(Path logDirectory, List<? extends Replica> replicas) {
        File directory = logDirectory.toFile();
        return new NodeReport(
                Stream.ofNullable(directory.listFiles())
                        .flatMap(Stream::of)
                        .mapToLong(File::length)
                        .sum(),
                directory.getUsableSpace(),
                replicas.stream().map(NodeReport::group).toList());
    }

    private static Group group(Replica replica) {
        ReplicaStatus status = replica.status();
        return new Group(
                status.isLeader(),
                status.term(),
                status.committedIndex(),
                status.appliedIndex(),
                replica.keyspace().sizeBytes());
    }

    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES + groups.size() * GROUP_BYTES)
                .putLong(logBytes)
                .putLong(freeBytes);
        groups.forEach(group -> bytes.put((byte) (group.leads ? 1 : 0))
                .putLong(group.term)
                .putLong(group.committedIndex)
                .putLong(group.appliedIndex)
                .putLong(group.dataBytes));
        return bytes.array();
    }

    /** Decodes a report. Throws an {@link IllegalArgumentException} if the bytes are not a valid report. */
    public static NodeReport decode(byte[] encoded) {
        if (encoded.length < 2 * Long.BYTES || (encoded.length - 2 * Long.BYTES) % GROUP_BYTES != 0) {
            throw new IllegalArgumentException("a node's report of " + encoded.length + " bytes is incomplete");
        }
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        long logBytes = bytes.getLong();
        long freeBytes = bytes.getLong();
        List<Group> groups = new ArrayList<>();
        while (bytes.hasRemaining()) {
            groups.add(new Group(bytes.get() != 0, bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        return new NodeReport(logBytes, freeBytes, List.copyOf(groups));
    }
}
