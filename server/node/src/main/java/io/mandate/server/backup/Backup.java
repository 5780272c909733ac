package io.mandate.server.backup;

import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.PinRevokedException;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.files.Sha256;
import io.mandate.server.raft.Replica;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The keyspaces of all groups at one moment, to be written as a file; it must be closed. Written by one thread; any
 * thread may revoke it.
 *
 * <pre>
 * file  := magic (8 bytes) version (int) cluster id (long) milliseconds since 1970 (long) groups (int)
 *          group* zeros up to a multiple of 512 bytes, SHA-256 of all before
 * group := (length (int) chunk of a keyspace's snapshot)* 0 (int)
 * </pre>
 *
 * The end is what etcdctl expects of a snapshot.
 */
public final class Backup implements AutoCloseable {
    /** "MNDTBKUP". */
    static final long MAGIC = 0x4d4e4454424b5550L;

    static final int VERSION = 1;

    private static final int BLOCK_BYTES = 512;

    /**
     * How long a backup waits for this node to catch up. After that it captures the local data, because a node that is
     * cut off may have the only copy that is left.
     */
    private static final long CATCH_UP_SECONDS_MAX = 2;

    private final long clusterId;
    private final Instant taken = Instant.now();
    private final List<KeyspaceSnapshot> groups;
    private final CompletableFuture<PinRevokedException> revoked = new CompletableFuture<>();

    Backup(long clusterId, List<KeyspaceSnapshot> groups) {
        this.clusterId = clusterId;
        this.groups = groups;
        groups.forEach(group -> group.onRevoked(this::revoke));
    }

    /**
     * Aborts the backup, and releases the pinned history of all groups. The thread that writes the backup fails at its
     * next chunk, unless it has read them all.
     */
    void revoke(String reason) {
        if (revoked.complete(new PinRevokedException(reason))) {
            groups.forEach(group -> group.revoke(reason));
        }
    }

    /**
     * Returns a future that completes if a group's pin is revoked, even while the writing thread hangs. Its dependent
     * actions must not block.
     */
    public CompletableFuture<PinRevokedException> revoked() {
        return revoked;
    }

    /**
     * Captures all writes that were acknowledged before this call, if the node can reach a majority; otherwise it
     * captures the node's local data. The result is meant for a {@link SpooledBackup}.
     */
    public static CompletableFuture<Backup> captureLatest(List<? extends Replica> replicas) {
        return caughtUp(replicas)
                .orTimeout(CATCH_UP_SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionally(cutOff -> null)
                .thenCompose(ready -> capture(replicas, Pin.Holder.SPOOLED_BACKUP));
    }

    static CompletableFuture<Void> caughtUp(List<? extends Replica> replicas) {
        return CompletableFuture.allOf(
                replicas.stream().map(Replica::readBarrier).toArray(CompletableFuture<?>[]::new));
    }

    static CompletableFuture<Backup> capture(List<? extends Replica> replicas, Pin.Holder holder) {
        List<CompletableFuture<KeyspaceSnapshot>> captures =
                replicas.stream().map(Replica::snapshot).toList();
        return CompletableFuture.allOf(captures.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> new Backup(
                        replicas.get(0).clusterIdForClients(),
                        captures.stream()
                                .map(captured -> captured.join().heldBy(holder))
                                .toList()));
    }

    /** Writes the whole file, once, and returns its digest. Leaves the stream open, and no pin held. */
    public byte[] writeTo(OutputStream target) throws IOException {
        MessageDigest digest = Sha256.digest();
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new DigestOutputStream(target, digest)));
        out.writeLong(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(clusterId);
        out.writeLong(taken.toEpochMilli());
        out.writeInt(groups.size());
        long bytes = out.size();
        for (KeyspaceSnapshot group : groups) {
            byte[] chunk;
            do {
                chunk = group.nextChunk().orElse(new byte[0]);
                groups.forEach(KeyspaceSnapshot::advanced);
                out.writeInt(chunk.length);
                out.write(chunk);
                bytes += Integer.BYTES + (long) chunk.length;
            } while (chunk.length > 0);
            group.close();
        }
        out.write(new byte[Math.floorMod(-bytes, BLOCK_BYTES)]);
        out.flush();
        byte[] sum = digest.digest();
        target.write(sum);
        return sum;
    }

    @Override
    public void close() {
        groups.forEach(KeyspaceSnapshot::close);
    }
}
