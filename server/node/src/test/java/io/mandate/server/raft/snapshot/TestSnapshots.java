package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/** Snapshot files for tests, whole and damaged. */
public final class TestSnapshots {
    private TestSnapshots() {}

    static ReplicaOptions node(Path data) {
        return new InitialCluster("n1", Map.of("n1", URI.create("http://127.0.0.1:2380")), "token").stopped(data, 1);
    }

    /** Writes a snapshot whose keyspace has one value, which the entry {@code applied} has put. */
    static StoredSnapshot write(SnapshotFiles files, Position applied, Position last, int valueBytes) {
        Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        keyspace.apply(
                applied.index(),
                applied.term(),
                Request.of(TxnOperation.Put.of(Bytes.utf8("key"), Bytes.utf8("v".repeat(valueBytes)))));
        return files.write(
                keyspace.capture(), new Snapshot(last, Members.initialConfiguration(node(files.dataDirectory()))));
    }

    /** The same snapshot in directory format 5. */
    public static byte[] bodyOf(Path file) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        return Arrays.copyOfRange(whole, SnapshotWriter.PREFIX_BYTES, whole.length - Integer.BYTES);
    }

    public static byte[] flipped(byte[] bytes, int at, int bit) {
        byte[] flipped = bytes.clone();
        flipped[at] ^= (byte) (1 << bit);
        return flipped;
    }
}
