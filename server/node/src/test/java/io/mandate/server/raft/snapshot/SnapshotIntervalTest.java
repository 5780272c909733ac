package io.mandate.server.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotIntervalTest {
    private final SnapshotInterval interval = new SnapshotInterval(100);

    @Test
    void aSnapshotIsDueAfterTheCommands() {
        interval.applied(99, 1_000);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 1_000);
        assertThat(interval.isOver()).isTrue();
    }

    @Test
    void muchDataIsNotSavedAgainForFewBytesInTheLog() {
        interval.saved(1_000_000);
        interval.applied(100_000, 499_999);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 1);
        assertThat(interval.isOver()).isTrue();
    }

    @Test
    void theIntervalBeginsAgainWithEachSnapshot() {
        interval.applied(100, 1_000);
        interval.restart();
        interval.saved(500);
        interval.applied(99, 250);
        assertThat(interval.isOver()).isFalse();
        interval.applied(1, 0);
        assertThat(interval.isOver()).isTrue();
    }
}
