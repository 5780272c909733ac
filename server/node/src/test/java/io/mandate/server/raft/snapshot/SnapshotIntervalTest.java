package io.mandate.server.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotIntervalTest {
    private final SnapshotInterval interval = new SnapshotInterval(100, 1_000);

    @Test
    void aSnapshotIsDueAfterTheCommands() {
        interval.applied(1, 99, 1_000);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 1, 1_000);
        assertThat(interval.isOver()).isTrue();
    }

    @Test
    void aSnapshotIsDueAfterFewLargeCommands() {
        interval.applied(1, 50, SnapshotInterval.BYTES_MIN - 1);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 1, 1);
        assertThat(interval.isOver()).isTrue();
    }

    @Test
    void aSnapshotIsDueBeforeTheIndexOfTheLogOutgrowsItsShare() {
        interval.saved(1_000_000);
        interval.applied(999, 999, 999);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 1, 1);
        assertThat(interval.isOver()).isTrue();
        interval.restart();
        assertThat(interval.isOver()).isFalse();
    }

    @Test
    void muchDataIsNotSavedAgainForFewBytesInTheLog() {
        interval.saved(1_000_000);
        interval.applied(1, 100_000, 499_999);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 1, 1);
        assertThat(interval.isOver()).isTrue();
    }

    @Test
    void theIntervalBeginsAgainWithEachSnapshot() {
        interval.applied(1, 100, 1_000);
        interval.restart();
        interval.saved(500);
        interval.applied(1, 99, 250);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 1, 0);
        assertThat(interval.isOver()).isTrue();
    }
}
