package io.mandate.server.raft.snapshot;

import static io.mandate.server.raft.snapshot.TestSnapshots.bodyOf;
import static io.mandate.server.raft.snapshot.TestSnapshots.flipped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.raft.Position;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import io.mandate.server.raft.transport.PeerNetwork;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a {@link SnapshotSender} sends, and what a {@link SnapshotReceiver} makes of it. */
class SnapshotTransferTest {
    private static final SnapshotOwner OWNER = new SnapshotOwner(77, 0);
    private static final Position LAST = new Position(100, 4);
    private static final long SENDER_TERM = 5;

    /** With so many groups a part has 16 KiB. */
    private static final int GROUPS = 64;

    @TempDir
    Path root;

    private final List<byte[]> parts = new ArrayList<>();
    private SnapshotFiles leader;
    private SnapshotFiles follower;

    @BeforeEach
    void createDirectories() {
        leader = new SnapshotFiles(root.resolve("leader"), OWNER);
        follower = new SnapshotFiles(root.resolve("follower"), OWNER);
    }

    /** Collects the parts. */
    private void send() {
        PeerNetwork network = (PeerNetwork) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PeerNetwork.class}, (_, _, arguments) -> {
                    assertThat(arguments[2]).isEqualTo(PeerMessages.SNAPSHOT_PART);
                    parts.add((byte[]) arguments[3]);
                    return CompletableFuture.completedFuture(new byte[0]);
                });
        parts.clear();
        new SnapshotSender(network, 1, GROUPS, leader, Runnable::run)
                .send(2, SENDER_TERM)
                .join();
    }

    private void receiveAll() {
        SnapshotReceiver receiver = new SnapshotReceiver(follower);
        parts.forEach(part -> receiver.accept(part));
    }

    private void assertRefused(SnapshotFiles files, byte[] part) {
        assertThatThrownBy(() -> new SnapshotReceiver(files).accept(part)).isInstanceOf(IllegalArgumentException.class);
        assertThat(files.latestFirst()).isEmpty();
        assertThat(files.unfinished(Origin.RECEIVED)).doesNotExist();
    }

    @Test
    void aSnapshotArrivesInParts() throws IOException {
        StoredSnapshot sent = TestSnapshots.write(leader, LAST, LAST, 40_000);
        send();
        assertThat(parts).hasSize(3);
        receiveAll();
        StoredSnapshot arrived = follower.latest().orElseThrow();
        assertThat(arrived.origin()).isEqualTo(Origin.RECEIVED);
        assertThat(bodyOf(arrived.file())).isEqualTo(bodyOf(sent.file()));
    }

    @Test
    void theLastPartOfADamagedFileIsNeverSent() throws IOException {
        Path file = TestSnapshots.write(leader, LAST, LAST, 40_000).file();
        Files.write(file, flipped(Files.readAllBytes(file), 1_000, 0));
        assertThatThrownBy(this::send).hasCauseInstanceOf(DamagedFileException.class);
        assertThat(parts).hasSize(2);
    }

    @Test
    void aPartWithAFlippedBitOrOfAnotherGroupIsRefused() {
        TestSnapshots.write(leader, LAST, LAST, 1);
        send();
        byte[] part = parts.get(0);
        for (int at = 0; at < part.length; at++) {
            assertRefused(follower, flipped(part, at, 0));
        }
        assertRefused(new SnapshotFiles(root.resolve("follower"), new SnapshotOwner(77, 1)), part);
    }

    @Test
    void damageFromBeforeThePartsChecksumReplacesNothing() throws IOException {
        TestSnapshots.write(leader, LAST, LAST, 100);
        send();
        receiveAll();
        byte[] whole = Files.readAllBytes(follower.latestFirst().getFirst());
        int end = parts.getFirst().length - Integer.BYTES;
        byte[] damaged = flipped(parts.getFirst(), end - 50, 0);
        CRC32C checksum = OWNER.checksum();
        checksum.update(damaged, 0, end);
        parts.set(
                0,
                ByteBuffer.wrap(damaged).putInt(end, (int) checksum.getValue()).array());
        assertThatThrownBy(this::receiveAll).hasMessageContaining("checksum of frame 0");
        assertThat(follower.latestFirst().getFirst()).hasBinaryContent(whole);
    }

    @Test
    void aPartOfAnotherSenderDoesNotEndATransfer() {
        TestSnapshots.write(leader, LAST, LAST, 20_000);
        send();
        SnapshotReceiver receiver = new SnapshotReceiver(follower);
        receiver.accept(parts.get(0));
        byte[] stray = ByteBuffer.wrap(parts.get(1).clone()).putLong(0, 3).array();
        assertThatThrownBy(() -> receiver.accept(stray)).hasMessageContaining("does not follow");
        assertThat(receiver.accept(parts.get(1))).isPresent();
    }
}
