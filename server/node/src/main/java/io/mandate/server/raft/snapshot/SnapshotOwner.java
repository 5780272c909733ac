package io.mandate.server.raft.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The cluster and the group that a snapshot belongs to. */
record SnapshotOwner(long clusterId, int group) {
    static final int BYTES = Long.BYTES + Integer.BYTES;

    static SnapshotOwner read(ByteBuffer bytes) {
        return new SnapshotOwner(bytes.getLong(), bytes.getInt());
    }

    ByteBuffer writeTo(ByteBuffer bytes) {
        return bytes.putLong(clusterId).putInt(group);
    }

    /**
     * Returns a checksum that is seeded with the cluster and the group, so that the same bytes from another cluster or
     * group do not match it.
     */
    CRC32C checksum() {
        CRC32C checksum = new CRC32C();
        checksum.update(writeTo(ByteBuffer.allocate(BYTES)).flip());
        return checksum;
    }

    @Override
    public String toString() {
        return "group " + group + " of cluster " + Long.toHexString(clusterId);
    }
}
