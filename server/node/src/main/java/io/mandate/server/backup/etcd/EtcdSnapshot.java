package io.mandate.server.backup.etcd;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.KeyspaceImport;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.server.files.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Recognises a snapshot file of etcd, and imports it into a keyspace. The file is a bbolt database, usually followed by
 * its SHA-256 checksum, which the caller must verify.
 */
public final class EtcdSnapshot {
    private static final Set<String> READ = Set.of("key", "meta", "lease", "alarm", "auth", "authUsers", "authRoles");

    /** The buckets that describe the old cluster. They are not imported, because a restore creates a new cluster. */
    private static final Set<String> OF_THE_OLD_CLUSTER = Set.of("cluster", "members", "members_removed");

    private EtcdSnapshot() {}

    /** Whether a file begins as a bbolt database does. */
    public static boolean isOne(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            int length = BoltHeader.MAGIC_AT + Integer.BYTES;
            ByteBuffer start = ByteBuffer.wrap(in.readNBytes(length)).order(ByteOrder.LITTLE_ENDIAN);
            return start.limit() == length && start.getInt(BoltHeader.MAGIC_AT) == BoltHeader.MAGIC;
        }
    }

    /**
     * Whether a checksum follows the database. A copy of etcd's {@code member/snap/db} has none.
     *
     * @throws IOException if the database is cut off
     */
    public static boolean hasChecksum(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return channel.size() - new BoltPages(channel, read -> {}).sizeBytes() == Sha256.BYTES;
        } catch (MalformedDataException | UnknownContentException refused) {
            throw refusal(file, refused);
        }
    }

    /**
     * Loads the keys with their history, the leases, the users and the roles.
     *
     * @param progress is told how many bytes have been read
     * @param versions if not null, the versions of the keys are passed to it instead of being stored in the keyspace
     * @throws IOException if something is damaged, unknown or beyond a limit; the message says what
     */
    public static Keyspace read(Path file, LongConsumer progress, @Nullable Consumer<KeyValue> versions)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            BoltBuckets buckets = new BoltBuckets(new BoltPages(channel, progress));
            if (!buckets.names().containsAll(Set.of("key", "meta"))) {
                throw new IOException(file + " is a bbolt database, but not etcd's: it lacks the bucket key or meta");
            }
            for (String name : buckets.names()) {
                if (!READ.contains(name) && !OF_THE_OLD_CLUSTER.contains(name)) {
                    throw new UnknownContentException("the bucket " + name);
                }
            }
            long compactedRevision = EtcdMeta.compactedRevision(buckets);
            KeyspaceImport keyspace = new KeyspaceImport(versions);
            keyspace.auth(EtcdAuth.read(buckets));
            buckets.forEach("lease", (place, record) -> EtcdLeases.add(place, record, keyspace));
            buckets.forEach("key", (place, record) -> EtcdKeys.add(place, record, keyspace));
            return keyspace.finish(compactedRevision);
        } catch (MalformedDataException | UnknownContentException refused) {
            throw refusal(file, refused);
        }
    }

    /**
     * How many members the cluster had.
     *
     * @throws IOException as {@link #read}
     */
    public static int members(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            AtomicInteger members = new AtomicInteger();
            new BoltBuckets(new BoltPages(channel, read -> {}))
                    .forEach("members", (id, member) -> members.incrementAndGet());
            return members.get();
        } catch (MalformedDataException | UnknownContentException refused) {
            throw refusal(file, refused);
        }
    }

    private static IOException refusal(Path file, RuntimeException cause) {
        return new IOException(
                cause instanceof UnknownContentException
                        ? file + " is a snapshot of etcd with content that this release does not know: "
                                + cause.getMessage() + ". Use a newer release, or 'mandate copy' from a running etcd"
                        : file + " is a snapshot of etcd that cannot be used: " + cause.getMessage()
                                + ". Save another one, after fixing the cause if it is in etcd's data",
                cause);
    }
}
