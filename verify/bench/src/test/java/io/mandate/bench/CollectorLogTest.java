package io.mandate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CollectorLogTest {

    @Test
    void onlyPausesCountAndNotConcurrentWork() {
        CollectorLog log = CollectorLog.of(List.of(
                "[1.2s] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 24M->9M(96M) 12.500ms",
                "[1.2s] GC(0) User=0.25s Sys=0.25s Real=0.01s",
                "[5.0s] GC(1) Concurrent Mark Cycle 3000.125ms",
                "[9.9s] GC(2) Pause Full (G1 Compaction Pause) 90M->50M(96M) 700,250ms"));

        assertThat(log).isEqualTo(new CollectorLog(2, 1, 700.25, 500));
    }
}
