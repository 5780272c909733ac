package io.mandate.verify.fuzz;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.server.backup.Backup;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.files.Sha256;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.snapshot.SnapshotReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** Snapshots and backups. Where a checksum would stop the fuzzer, it is added to the input. */
final class SnapshotForms {
    private static final int PREAMBLE_BYTES = 12;
    private static final int FRAME_HEADER_BYTES = 8;
    private static final int DIGEST_BYTES = 32;
    private static final int TIME_OFFSET = 20;
    private static final String READER = "server.raft.snapshot.SnapshotReader";
    private static final Hidden OPEN = Hidden.method(READER, "open", 2);
    private static final Hidden READ_KEYSPACE = Hidden.method(READER, "readKeyspace", 2);
    private static final Hidden OWNER = Hidden.constructor("server.raft.snapshot.SnapshotOwner", 2);

    private SnapshotForms() {}

    static List<Form> all() throws Exception {
        List<byte[]> snapshots = IntStream.of(0, 6, 19, Samples.requests().size())
                .mapToObj(requests -> Samples.snapshot(Samples.keyspace(requests)))
                .toList();
        Path file = Files.createTempFile("mandate-fuzz", "");
        file.toFile().deleteOnExit();
        byte[] preamble = Arrays.copyOf(snapshots.getLast(), PREAMBLE_BYTES);
        return List.of(
                new Form("a keyspace", MalformedDataException.class, SnapshotForms::restore, snapshots),
                new Form(
                        "the records of a keyspace",
                        MalformedDataException.class,
                        records -> restore(framed(preamble, records)),
                        snapshots.stream()
                                .map(whole ->
                                        Arrays.copyOfRange(whole, PREAMBLE_BYTES + FRAME_HEADER_BYTES, whole.length))
                                .toList()),
                new Form(
                        "a group's snapshot",
                        DamagedLogException.class,
                        input -> readFile(file, input),
                        List.of(groupFile(snapshots.get(1)))),
                new Form(
                        "a backup",
                        IOException.class,
                        input -> readBackup(file, input),
                        List.of(backup(), snapshots.get(1))));
    }

    /** What was accepted must be readable, writable, and fit for another snapshot. */
    private static void restore(byte[] snapshot) {
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
        reader.accept(ByteBuffer.wrap(snapshot));
        use(Keyspace.restore(reader));
    }

    static void use(Keyspace keyspace) {
        keyspace.range(TxnOperation.Range.latest(KeyRange.ALL));
        keyspace.history(keyspace.compactedRevision(), KeyRange.ALL, Integer.MAX_VALUE);
        Samples.snapshot(keyspace);
    }

    private static byte[] framed(byte[] preamble, byte[] records) {
        CRC32C checksum = new CRC32C();
        checksum.update(new byte[Long.BYTES]); // the number of the frame
        checksum.update(records);
        return ByteBuffer.allocate(PREAMBLE_BYTES + FRAME_HEADER_BYTES + records.length)
                .put(preamble)
                .putInt(records.length)
                .putInt((int) checksum.getValue())
                .put(records)
                .array();
    }

    private static Path written(Path file, byte[] content, byte[] end) throws IOException {
        return Files.write(Files.write(file, content), end, StandardOpenOption.APPEND);
    }

    private static void readFile(Path file, byte[] input) throws Exception {
        CRC32C checksum = new CRC32C();
        checksum.update(input);
        byte[] end = ByteBuffer.allocate(Integer.BYTES)
                .putInt((int) checksum.getValue())
                .array();
        try (SnapshotReader reader = (SnapshotReader) OPEN.call(written(file, input, end), OWNER.call(1L, 0))) {
            LongConsumer grown = bytes -> {};
            READ_KEYSPACE.on(reader, new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT), grown);
        }
    }

    private static byte[] groupFile(byte[] keyspace) {
        ByteBuffer file = ByteBuffer.allocate(Fuzz.INPUT_BYTES_MAX);
        file.put("MNDTGRP6".getBytes(StandardCharsets.US_ASCII));
        file.putLong(1).putInt(0).put((byte) 1); // cluster, group, origin
        file.putLong(6).putLong(1); // the last entry
        EntryCodec.writeConfiguration(PeerForms.CONFIGURATION, file);
        return Arrays.copyOf(file.put(keyspace).array(), file.position());
    }

    private static void readBackup(Path file, byte[] input) throws IOException {
        BackupFile.open(written(file, input, Sha256.digest().digest(input))).forEachGroup((keyspace, group) -> {});
    }

    private static byte[] backup() throws Exception {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        List<KeyspaceSnapshot> groups =
                List.of(Samples.keyspace(6).capture(), Samples.keyspace(0).capture());
        try (Backup backup =
                (Backup) Hidden.constructor("server.backup.Backup", 2).call(1L, groups)) {
            backup.writeTo(file);
        }
        return ByteBuffer.wrap(Arrays.copyOf(file.toByteArray(), file.size() - DIGEST_BYTES))
                .putLong(TIME_OFFSET, 1) // so that the seed is always the same
                .array();
    }
}
