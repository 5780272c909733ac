package io.mandate.server.backup.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.mandate.keyspace.KeyspaceImport;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.MalformedDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Reads the leases from the bucket {@code lease} of an etcd snapshot, where they are stored by id. Their protobuf
 * message is internal to etcd, and not part of its API.
 */
final class EtcdLeases {
    private static final int ID = 1 << 3;
    private static final int TTL = 2 << 3;
    private static final int REMAINING_TTL = 3 << 3;

    /** The longest TTL that etcd grants. */
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private EtcdLeases() {}

    static void add(Bytes place, Bytes record, KeyspaceImport keyspace) {
        if (place.size() != Long.BYTES) {
            throw new MalformedDataException(place + " is a record key that is not a lease id");
        }
        long filedId = ByteBuffer.wrap(place.sharedArray()).getLong();
        String name = "the lease " + Long.toHexString(filedId);
        long id = 0;
        long ttlSeconds = 0;
        try {
            CodedInputStream in = CodedInputStream.newInstance(record.sharedArray());
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (tag) {
                    case ID -> id = in.readInt64();
                    case TTL -> ttlSeconds = in.readInt64();
                    case REMAINING_TTL -> in.skipField(tag); // its holder may have renewed it after the snapshot
                    default ->
                        throw new UnknownContentException(
                                "the field " + WireFormat.getTagFieldNumber(tag) + " of " + name);
                }
            }
        } catch (IOException damaged) {
            throw new MalformedDataException(name + " cannot be decoded");
        }
        if (id == 0 || id != filedId || ttlSeconds < 1 || ttlSeconds > TTL_SECONDS_MAX) {
            throw new MalformedDataException(
                    name + " has the id " + Long.toHexString(id) + " and a TTL of " + ttlSeconds + " s");
        }
        keyspace.lease(id, TimeUnit.SECONDS.toMillis(ttlSeconds));
    }
}
