package io.mandate.server.backup;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.server.backup.etcd.EtcdSnapshot;
import io.mandate.server.files.Sha256;
import io.mandate.server.migration.BareSnapshot;
import io.mandate.server.raft.RaftSettings;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A backup file with its metadata. Its checksum has been verified, unless it comes from {@link #openUnchecked}. It is
 * in one of three formats: Mandate's {@link Backup}, the {@link BareSnapshot} of release 5c16062, or etcd's
 * {@link EtcdSnapshot}.
 *
 * @param clusterId 0 if the file does not say
 * @param taken {@link Instant#EPOCH} if the file does not say
 * @param digest SHA-256, in hexadecimal
 */
public record BackupFile(Path file, long clusterId, Instant taken, int groups, String digest) {
    private static final int HEADER_BYTES = 3 * Long.BYTES + 2 * Integer.BYTES;
    private static final int READ_BYTES = 1 << 20;

    /**
     * Reads the whole file once.
     *
     * @throws IOException if it cannot be read, is no backup, or is damaged; the message says which
     */
    public static BackupFile open(Path file) throws IOException {
        return open(file, read -> {});
    }

    /** Opens a copy of etcd's database, which has no checksum; empty if the file is anything else. */
    public static Optional<BackupFile> openUnchecked(Path file, LongConsumer progress) throws IOException {
        if (!Files.isRegularFile(file) || !EtcdSnapshot.isOne(file) || EtcdSnapshot.hasChecksum(file)) {
            return Optional.empty();
        }
        try (DataInputStream in = stream(file)) {
            String digest = HexFormat.of().formatHex(sumOf(in, Files.size(file), progress));
            return Optional.of(new BackupFile(file, 0, Instant.EPOCH, 1, digest));
        }
    }

    /** As {@link #open(Path)}, and reports how many bytes have been read. */
    public static BackupFile open(Path file, LongConsumer progress) throws IOException {
        try (DataInputStream in = stream(file)) {
            long magic = Files.size(file) < HEADER_BYTES + Sha256.BYTES ? 0 : in.readLong();
            if (magic == BareSnapshot.MAGIC) {
                return new BackupFile(file, 0, Instant.EPOCH, 1, verifiedDigest(file, progress));
            }
            if (magic != Backup.MAGIC && EtcdSnapshot.isOne(file)) {
                if (!EtcdSnapshot.hasChecksum(file)) {
                    throw new IOException(file + " is a bbolt database that does not end with its checksum. A copy of"
                            + " etcd's member/snap/db has none, and may lack the last writes: use the file of 'etcdctl"
                            + " snapshot save', or restore this one with --skip-hash-check");
                }
                return new BackupFile(file, 0, Instant.EPOCH, 1, verifiedDigest(file, progress));
            }
            if (magic != Backup.MAGIC) {
                throw new IOException(file + " is no snapshot of Mandate or of etcd. Use the file of"
                        + " 'mandate snapshot save' or 'etcdctl snapshot save', and unpack it if it is compressed");
            }
            String digest = verifiedDigest(file, progress);
            int version = in.readInt();
            if (version != Backup.VERSION) {
                throw new IOException(
                        file + " has format " + version + ": use the release that saved it, or a newer one");
            }
            BackupFile backup =
                    new BackupFile(file, in.readLong(), Instant.ofEpochMilli(in.readLong()), in.readInt(), digest);
            if (backup.groups < 1 || backup.groups > RaftSettings.GROUPS_MAX) {
                throw new IOException(file + " says that it has " + backup.groups + " groups, and a store has 1 to "
                        + RaftSettings.GROUPS_MAX + ". Use another snapshot");
            }
            return backup;
        }
    }

    /**
     * Returns the revision of each group if {@code file} is a backup that was taken after {@code time}, and otherwise
     * an empty list. Reads only the first chunks of each group, which have checksums of their own.
     */
    static List<Long> revisionsIfLater(Path file, Instant time) {
        try (DataInputStream in = stream(file)) {
            if (in.readLong() != Backup.MAGIC || in.readInt() > Backup.VERSION) {
                return List.of();
            }
            in.skipNBytes(Long.BYTES);
            int groups = Instant.ofEpochMilli(in.readLong()).isAfter(time) ? in.readInt() : 0;
            List<Long> revisions = new ArrayList<>();
            while (revisions.size() < groups) {
                KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
                for (int length = in.readInt(); length > 0; length = in.readInt()) {
                    if (reader.revision().isEmpty()) {
                        reader.accept(ByteBuffer.wrap(in.readNBytes(Math.min(length, READ_BYTES))));
                    } else {
                        in.skipNBytes(length);
                    }
                }
                revisions.add(reader.revision().orElse(0));
            }
            return revisions;
        } catch (IOException | MalformedDataException unreadable) {
            return List.of();
        }
    }

    /** Whether etcd has written the file. */
    public boolean isOfEtcd() throws IOException {
        try (DataInputStream in = stream(file)) {
            long magic = in.readLong();
            return magic != Backup.MAGIC && magic != BareSnapshot.MAGIC;
        }
    }

    /** How many members etcd's cluster had; 0 for a file of Mandate. */
    public int membersOfEtcd() throws IOException {
        return isOfEtcd() ? EtcdSnapshot.members(file) : 0;
    }

    /** When the backup was taken, for people. */
    public String takenText() {
        return taken.equals(Instant.EPOCH) ? "unknown" : taken.toString();
    }

    /** The id of the cluster, for people. */
    public String clusterText() {
        return clusterId == 0 ? "unknown" : Long.toHexString(clusterId);
    }

    private static byte[] sumOf(DataInputStream in, long bytes, LongConsumer progress) throws IOException {
        MessageDigest digest = Sha256.digest();
        for (long left = bytes; left > 0; left -= READ_BYTES) {
            progress.accept(bytes - left);
            digest.update(in.readNBytes((int) Math.min(left, READ_BYTES)));
        }
        return digest.digest();
    }

    private static String verifiedDigest(Path file, LongConsumer progress) throws IOException {
        try (DataInputStream in = stream(file)) {
            byte[] sum = sumOf(in, Files.size(file) - Sha256.BYTES, progress);
            if (!Arrays.equals(sum, in.readAllBytes())) {
                throw new IOException(file + " is damaged or incomplete: its checksum is wrong. Use another snapshot");
            }
            return HexFormat.of().formatHex(sum);
        }
    }

    private static DataInputStream stream(Path file) throws IOException {
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
    }

    /** Loads the keyspaces into memory, one after the other, and passes each with the number of its group. */
    public void forEachGroup(ObjIntConsumer<Keyspace> action) throws IOException {
        forEachGroup(read -> {}, null, action);
    }

    /**
     * As {@link #forEachGroup(ObjIntConsumer)}, and reports how many bytes have been read. If {@code versions} is not
     * null, the versions of the keys are passed to it instead of being stored, so the keyspaces have no keys.
     */
    void forEachGroup(LongConsumer progress, @Nullable Consumer<KeyValue> versions, ObjIntConsumer<Keyspace> action)
            throws IOException {
        long read = HEADER_BYTES;
        try (DataInputStream in = stream(file)) {
            long magic = in.readLong();
            if (magic == BareSnapshot.MAGIC) {
                action.accept(BareSnapshot.read(file, Files.size(file) - Sha256.BYTES, progress, versions), 0);
                return;
            }
            if (magic != Backup.MAGIC) {
                action.accept(EtcdSnapshot.read(file, progress, versions), 0);
                return;
            }
            in.skipNBytes(HEADER_BYTES - Long.BYTES);
            for (int group = 0; group < groups; group++) {
                KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT, versions);
                for (int length = in.readInt(); length > 0; length = in.readInt()) {
                    reader.accept(ByteBuffer.wrap(in.readNBytes(length)));
                    read += Integer.BYTES + (long) length;
                    progress.accept(read);
                }
                action.accept(Keyspace.restore(reader), group);
            }
        } catch (EOFException cut) {
            throw new IOException(file + " ends within a group, although its checksum is right. Use another one", cut);
        } catch (MalformedDataException damaged) {
            throw new IOException(file + ": " + damaged.getMessage(), damaged);
        }
    }
}
