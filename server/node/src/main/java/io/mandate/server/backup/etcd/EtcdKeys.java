package io.mandate.server.backup.etcd;

import io.mandate.keyspace.KeyspaceImport;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.MalformedDataException;
import java.nio.ByteBuffer;

/**
 * Reads the history of keys from the bucket {@code key} of an etcd snapshot. The bbolt key of a change consists of its
 * revision, an underscore and its sub-revision, both numbers as 8 big-endian bytes. A trailing {@code t} marks a
 * deletion.
 */
final class EtcdKeys {
    private static final int REVISION_BYTES = 2 * Long.BYTES + 1;

    private EtcdKeys() {}

    static void add(Bytes place, Bytes record, KeyspaceImport keyspace) {
        long revision = revision(place);
        boolean deletes = place.size() > REVISION_BYTES;
        if (deletes && (place.size() > REVISION_BYTES + 1 || place.sharedArray()[REVISION_BYTES] != 't')) {
            throw new UnknownContentException("the mark of the change " + place);
        }
        if (record.isEmpty() && !deletes) {
            keyspace.advanceTo(revision); // what 'etcdutl snapshot restore --bump-revision' leaves
            return;
        }
        String name = "the change at revision " + revision;
        io.mandate.etcdapi.KeyValue change = Records.parse(io.mandate.etcdapi.KeyValue.parser(), record, name);
        if (deletes) {
            keyspace.delete(Records.bytes(change.getKey()), revision);
            return;
        }
        if (change.getModRevision() != revision) {
            throw new MalformedDataException(name + " says that it is of revision " + change.getModRevision());
        }
        keyspace.put(new KeyValue(
                Records.bytes(change.getKey()),
                Records.bytes(change.getValue()),
                change.getCreateRevision(),
                revision,
                change.getVersion(),
                change.getLease()));
    }

    static long revision(Bytes place) {
        if (place.size() < REVISION_BYTES || place.sharedArray()[Long.BYTES] != '_') {
            throw new MalformedDataException(place + " is a record key that is not a revision");
        }
        return ByteBuffer.wrap(place.sharedArray()).getLong();
    }
}
