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
import io.mandate.server.raft.transport.PeerVersions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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

    /** Collects the parts for a member that speaks this version. */
    private void send(int version) {
        int code = version == PeerVersions.V2 ? PeerMessages.SNAPSHOT_PART : PeerMessages.CHECKED_SNAPSHOT_PART;
        PeerNetwork network = (PeerNetwork) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PeerNetwork.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("call")) {
                        return version;
                    }
                    assertThat(arguments[2]).isEqualTo(code);
                    parts.add((byte[]) arguments[3]);
                    return CompletableFuture.completedFuture(new byte[0]);
                });
        parts.clear();
        new SnapshotSender(network, 1, GROUPS, leader, Runnable::run)
                .send(2, SENDER_TERM)
                .join();
    }

    private void receiveAll(boolean checked) {
        SnapshotReceiver receiver = new SnapshotReceiver(follower);
        parts.forEach(part -> receiver.accept(part, checked));
    }

    private void assertRefused(SnapshotFiles files, byte[] part, boolean checked) {
        assertThatThrownBy(() -> new SnapshotReceiver(files).accept(part, checked))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(files.latestFirst()).isEmpty();
        assertThat(files.unfinished(Origin.RECEIVED)).doesNotExist();
    }

    @Test
    void aSnapshotArrivesInBothProtocolsAndInTheOlderAsAFileOfFormatFive() throws IOException {
        StoredSnapshot sent = TestSnapshots.write(leader, LAST, LAST, 40_000);
        for (int version : List.of(PeerVersions.V3, PeerVersions.V2)) {
            send(version);
            assertThat(parts).hasSize(3);
            receiveAll(version == PeerVersions.V3);
            StoredSnapshot arrived = follower.latest().orElseThrow();
            assertThat(arrived.origin()).isEqualTo(Origin.RECEIVED);
            assertThat(bodyOf(arrived.file())).isEqualTo(bodyOf(sent.file()));
            Files.delete(arrived.file());
        }
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        parts.forEach(
                part -> joined.write(part, SnapshotSender.HEADER_BYTES, part.length - SnapshotSender.HEADER_BYTES));
        assertThat(joined.toByteArray()).isEqualTo(bodyOf(sent.file()));
    }

    @Test
    void theLastPartOfADamagedFileIsNeverSent() throws IOException {
        Path file = TestSnapshots.write(leader, LAST, LAST, 40_000).file();
        Files.write(file, flipped(Files.readAllBytes(file), 1_000, 0));
        assertThatThrownBy(() -> send(PeerVersions.V2)).hasCauseInstanceOf(DamagedFileException.class);
        assertThat(parts).hasSize(2);
    }

    @Test
    void aPartWithAFlippedBitOrOfAnotherGroupIsRefused() {
        TestSnapshots.write(leader, LAST, LAST, 1);
        send(PeerVersions.V3);
        byte[] part = parts.get(0);
        for (int at = 0; at < part.length; at++) {
            assertRefused(follower, flipped(part, at, 0), true);
        }
        assertRefused(new SnapshotFiles(root.resolve("follower"), new SnapshotOwner(77, 1)), part, true);
    }

    @Test
    void rotThatAnOlderReleaseSendsReplacesNothing() throws IOException {
        TestSnapshots.write(leader, LAST, LAST, 100);
        send(PeerVersions.V2);
        byte[] part = parts.get(0);
        int index = SnapshotSender.HEADER_BYTES;
        int term = index + Long.BYTES;
        int voter = term + Long.BYTES + 2;
        for (int at : new int[] {index + 5, term + 7, voter + 3, part.length - 50}) {
            assertRefused(follower, flipped(part, at, 0), false);
        }
        assertRefused(follower, flipped(part, index + 7, 2), false);
        receiveAll(false);
        byte[] whole = Files.readAllBytes(follower.latestFirst().get(0));
        parts.set(0, flipped(part, part.length - 50, 0));
        assertThatThrownBy(() -> receiveAll(false)).hasMessageContaining("checksum of frame 0");
        assertThat(follower.latestFirst().get(0)).hasBinaryContent(whole);
    }

    @Test
    void aPartOfAnotherSenderDoesNotEndATransfer() {
        TestSnapshots.write(leader, LAST, LAST, 20_000);
        send(PeerVersions.V2);
        SnapshotReceiver receiver = new SnapshotReceiver(follower);
        receiver.accept(parts.get(0), false);
        byte[] stray = ByteBuffer.wrap(parts.get(1).clone()).putLong(0, 3).array();
        assertThatThrownBy(() -> receiver.accept(stray, false)).hasMessageContaining("does not follow");
        assertThat(receiver.accept(parts.get(1), false)).isPresent();
    }
}
