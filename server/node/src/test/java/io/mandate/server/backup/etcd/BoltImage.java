package io.mandate.server.backup.etcd;

import io.mandate.keyspace.api.Bytes;
import io.mandate.server.files.Sha256;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes small snapshots with what no real etcd writes. Page 3 is a branch above page 2, which has all buckets. */
final class BoltImage {
    static final int PAGE_BYTES = 1_024;
    static final int LEAF_AT = 2 * PAGE_BYTES;
    static final int BRANCH_AT = 3 * PAGE_BYTES;

    private static final int PAGES = 4;

    private final Map<String, SortedMap<Bytes, byte[]>> buckets =
            new TreeMap<>(Map.of("key", new TreeMap<>(), "meta", new TreeMap<>()));

    BoltImage with(String bucket, Bytes key, byte[] value) {
        buckets.computeIfAbsent(bucket, name -> new TreeMap<>()).put(key, value);
        return this;
    }

    BoltImage without(String bucket) {
        buckets.remove(bucket);
        return this;
    }

    /** The file without its checksum. */
    ByteBuffer database() {
        SortedMap<Bytes, byte[]> inline = new TreeMap<>();
        buckets.forEach((name, entries) -> {
            byte[] page = leaf(0, entries, 0);
            inline.put(Bytes.utf8(name), buffer(16 + page.length).put(16, page).array());
        });
        ByteBuffer file = buffer(PAGES * PAGE_BYTES);
        for (int page = 0; page < 2; page++) {
            ByteBuffer header = buffer(BoltHeader.BYTES).putLong(page).putLong(4);
            header.putInt(BoltHeader.MAGIC).putInt(2).putLong(PAGE_BYTES);
            header.putLong(3).putLong(0).putLong(-1).putLong(PAGES).putLong(9 - page);
            file.put(page * PAGE_BYTES, content(header.putLong(BoltHeader.checksum(header))));
        }
        file.put(LEAF_AT, leaf(2, inline, 1));
        file.position(BRANCH_AT).putLong(3).putShort((short) 1).putShort((short) 1);
        return file.putInt(0).putInt(16).putInt(0).putLong(2);
    }

    static byte[] sealed(ByteBuffer database) {
        return buffer(database.capacity() + Sha256.BYTES)
                .put(content(database))
                .put(Sha256.digest().digest(content(database)))
                .array();
    }

    static byte[] content(ByteBuffer buffer) {
        byte[] content = new byte[buffer.limit()];
        buffer.get(0, content);
        return content;
    }

    private static byte[] leaf(long number, SortedMap<Bytes, byte[]> entries, int flags) {
        ByteBuffer page = buffer(PAGE_BYTES).putLong(number).putShort((short) 2);
        page.putShort((short) entries.size()).putInt(0);
        int end = 16 + 16 * entries.size();
        for (Map.Entry<Bytes, byte[]> entry : entries.entrySet()) {
            byte[] key = entry.getKey().toArray();
            int offset = end - page.position();
            page.putInt(flags).putInt(offset).putInt(key.length).putInt(entry.getValue().length);
            page.put(end, key).put(end + key.length, entry.getValue());
            end += key.length + entry.getValue().length;
        }
        byte[] used = new byte[end];
        page.get(0, used);
        return used;
    }

    private static ByteBuffer buffer(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }
}
