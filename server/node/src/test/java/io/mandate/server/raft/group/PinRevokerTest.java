package io.mandate.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PinRevokerTest {
    private static final int NEVER = 1_000;

    private final Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
    private final PinRevoker revoker = new PinRevoker(0, 0);
    private long nowNanos;

    private void compact() {
        keyspace.apply(1, 1, Request.of(TxnOperation.Put.of(Bytes.ZERO, Bytes.EMPTY)));
        keyspace.apply(1, 1, Request.of(new Command.Compact(keyspace.revision())));
    }

    private void poll(Keyspace present, boolean entriesWait, int afterSeconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(afterSeconds);
        revoker.poll(present, entriesWait, nowNanos);
    }

    /** The seconds from the first poll until the keyspace has no pin. */
    private int secondsUntilRevoked(Keyspace present, boolean entriesWait, Runnable holder) {
        for (int seconds = 0; seconds < NEVER; seconds++) {
            holder.run();
            poll(present, entriesWait, 1);
            if (!keyspace.isPinned()) {
                return seconds;
            }
        }
        return NEVER;
    }

    @ParameterizedTest
    @CsvSource({
        "BACKUP, false, false, 3",
        "BACKUP, true, false, 1000",
        "BACKUP, true, true, 3",
        "SPOOLED_BACKUP, false, false, 3",
        "SPOOLED_BACKUP, true, false, 1000",
        "SPOOLED_BACKUP, true, true, 60",
        "SNAPSHOT, false, false, 1000",
        "SNAPSHOT, false, true, 10",
        "SNAPSHOT, true, true, 1000",
        "HASH, false, false, 1000",
        "HASH, false, true, 3",
        "READ, false, true, 3",
        "ANSWER, true, false, 1000",
        "ANSWER, false, false, 10",
        "ANSWER, true, true, 1",
        "OTHER, true, true, 60"
    })
    void aPinOnCompactedHistoryIsRevokedByWhoHoldsItAndWhoWaits(
            Pin.Holder holder, boolean advances, boolean entriesWait, int seconds) {
        KeyspaceSnapshot snapshot = keyspace.capture().heldBy(holder);
        compact();
        assertThat(secondsUntilRevoked(keyspace, entriesWait, advances ? snapshot::advanced : () -> {}))
                .isEqualTo(seconds);
    }

    @Test
    void aPinThatKeepsNothingStaysUntilALeadersSnapshotNeedsTheMemory() {
        compact();
        KeyspaceSnapshot hanging = keyspace.capture().heldBy(Pin.Holder.BACKUP);
        assertThat(secondsUntilRevoked(keyspace, true, () -> {})).isEqualTo(NEVER);
        revoker.released(keyspace);
        assertThat(secondsUntilRevoked(keyspace.released(), false, () -> {})).isZero();
        assertThatThrownBy(hanging::nextChunk).hasMessageContaining("no progress");
    }

    @Test
    void aPauseOfTheProcessRevokesNothing() {
        try (KeyspaceSnapshot snapshot = keyspace.capture().heldBy(Pin.Holder.BACKUP)) {
            compact();
            poll(keyspace, true, 1);
            poll(keyspace, true, 600);
            assertThat(snapshot.nextChunk()).isPresent();
        }
    }

    private int secondsOfAHangingSnapshot() {
        revoker.snapshotBegins();
        try (KeyspaceSnapshot snapshot = keyspace.capture().heldBy(Pin.Holder.SNAPSHOT)) {
            snapshot.advanced();
            compact();
            return secondsUntilRevoked(keyspace, true, () -> {});
        }
    }

    @Test
    void theNodesSnapshotGetsMoreTimeUntilOneSucceeds() {
        int first = secondsOfAHangingSnapshot();
        assertThat(secondsOfAHangingSnapshot()).isGreaterThan(first + 5);
        revoker.snapshotBegins();
        assertThat(secondsOfAHangingSnapshot()).isEqualTo(first);
    }
}
