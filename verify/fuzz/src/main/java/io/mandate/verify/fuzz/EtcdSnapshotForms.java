package io.mandate.verify.fuzz;

import com.google.protobuf.ByteString;
import io.mandate.etcdapi.AlarmMember;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.Permission;
import io.mandate.etcdapi.Role;
import io.mandate.etcdapi.User;
import io.mandate.keyspace.api.Bytes;
import io.mandate.server.backup.etcd.EtcdSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Snapshots of etcd. The checksums of both headers are put right, and that of the file is not looked at. */
final class EtcdSnapshotForms {
    private static final int PAGE_BYTES = 512;
    private static final int PAGES = 6;
    private static final int HEADER_BYTES = 80;
    private static final int CHECKSUM_AT = 72;
    private static final int ELEMENT_BYTES = 16;
    private static final long LEASE = 7;
    private static final Hidden CHECKSUM = Hidden.method("server.backup.etcd.BoltHeader", "checksum", 1);

    private EtcdSnapshotForms() {}

    static List<Form> all() throws IOException {
        Path file = Files.createTempFile("mandate-fuzz", "");
        file.toFile().deleteOnExit();
        return List.of(new Form("a snapshot of etcd", IOException.class, input -> read(file, input), List.of(seed())));
    }

    private static void read(Path file, byte[] input) throws Exception {
        byte[] content = input.clone();
        for (int at = 0; at <= PAGE_BYTES && at + HEADER_BYTES <= content.length; at += PAGE_BYTES) {
            ByteBuffer header =
                    ByteBuffer.wrap(content, at, HEADER_BYTES).slice().order(ByteOrder.LITTLE_ENDIAN);
            header.putLong(CHECKSUM_AT, (Long) CHECKSUM.call(header));
        }
        SnapshotForms.use(EtcdSnapshot.read(Files.write(file, content), bytes -> {}, null));
    }

    /** Two headers; a branch; below it a leaf that has every bucket within it, and overflows into two more pages. */
    private static byte[] seed() {
        ByteBuffer file = ByteBuffer.allocate(PAGES * PAGE_BYTES);
        file.order(ByteOrder.LITTLE_ENDIAN);
        for (int page = 0; page < 2; page++) {
            file.position(page * PAGE_BYTES).putLong(page).putLong(4); // number and kind
            file.putInt(0xED0CDAED).putInt(2).putLong(PAGE_BYTES); // magic and version
            file.putLong(2).putLong(0).putLong(-1).putLong(PAGES).putLong(page); // root, free list, transaction
        }
        file.position(2 * PAGE_BYTES).putLong(2).putShort((short) 1).putShort((short) 1);
        file.putInt(0).putInt(ELEMENT_BYTES).putInt(0).putLong(3);
        Map<Bytes, byte[]> inline = new TreeMap<>();
        buckets().forEach((name, entries) -> {
            byte[] page = leaf(entries, 0);
            inline.put(
                    Bytes.utf8(name),
                    ByteBuffer.allocate(16 + page.length).put(16, page).array());
        });
        file.put(3 * PAGE_BYTES, leaf(inline, 1));
        return file.putLong(3 * PAGE_BYTES, 3).putInt(3 * PAGE_BYTES + 12, 2).array();
    }

    private static Map<String, Map<Bytes, byte[]>> buckets() {
        ByteString root = ByteString.copyFromUtf8("root");
        KeyValue.Builder key = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k"));
        Map<Bytes, byte[]> changes =
                new TreeMap<>(Map.of(place(4, "t"), key.build().toByteArray()));
        for (int revision : new int[] {2, 3, 5}) {
            key.setModRevision(revision).setCreateRevision(revision == 3 ? 2 : revision);
            key.setVersion(revision == 3 ? 2 : 1).setLease(LEASE);
            changes.put(place(revision, ""), key.build().toByteArray());
        }
        Role role = Role.newBuilder()
                .setName(root)
                .addKeyPermission(Permission.newBuilder().setKey(root).setPermType(Permission.Type.WRITE))
                .build();
        User user = User.newBuilder()
                .setName(root)
                .setPassword(root)
                .addRoles("root")
                .build();
        AlarmMember alarm = AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).build();
        return Map.of(
                "key", changes,
                "meta", Map.of(Bytes.utf8("finishedCompactRev"), place(2, "").toArray()),
                "lease", Map.of(Bytes.owning(number(LEASE)), HexFormat.of().parseHex("0807103c1805")),
                "alarm", Map.of(Bytes.owning(alarm.toByteArray()), new byte[0]),
                "auth", Map.of(Bytes.utf8("authEnabled"), new byte[] {1}, Bytes.utf8("authRevision"), number(4)),
                "authRoles", Map.of(Bytes.utf8("root"), role.toByteArray()),
                "authUsers", Map.of(Bytes.utf8("root"), user.toByteArray()));
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static Bytes place(long revision, String mark) {
        return Bytes.owning(ByteBuffer.allocate(2 * Long.BYTES + 1 + mark.length())
                .putLong(revision)
                .put((byte) '_')
                .putLong(0)
                .put(Bytes.utf8(mark).toArray())
                .array());
    }

    private static byte[] leaf(Map<Bytes, byte[]> entries, int flags) {
        ByteBuffer page = ByteBuffer.allocate(PAGES * PAGE_BYTES);
        page.order(ByteOrder.LITTLE_ENDIAN).putLong(0).putShort((short) 2);
        page.putShort((short) entries.size()).putInt(0);
        int end = page.position() + ELEMENT_BYTES * entries.size();
        for (Map.Entry<Bytes, byte[]> entry : new TreeMap<>(entries).entrySet()) {
            byte[] key = entry.getKey().toArray();
            int offset = end - page.position();
            page.putInt(flags).putInt(offset).putInt(key.length).putInt(entry.getValue().length);
            page.put(end, key).put(end + key.length, entry.getValue());
            end += key.length + entry.getValue().length;
        }
        return Arrays.copyOf(page.array(), end);
    }
}
