package io.mandate.server.metrics;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.meter.Repairs;
import io.mandate.server.meter.TextMetrics;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RepairHistoryTest {
    private volatile Map<String, String> file = Map.of();

    private RepairHistory start(
            Repairs repairs, long seconds, Consumer<Map<String, String>> disk, TextMetrics metrics) {
        return new RepairHistory(file, disk, repairs, InstantSource.fixed(Instant.ofEpochSecond(seconds)), metrics);
    }

    @Test
    void aRepairAtTheStartIsSavedAtOnceAndKeepsItsTimeOverARestart() {
        Repairs repairs = new Repairs();
        repairs.add(Repairs.Kind.DAMAGED_DISK);
        start(repairs, 100, saved -> file = saved, new TextMetrics()).close();

        TextMetrics metrics = new TextMetrics();
        start(new Repairs(), 200, saved -> file = saved, metrics).close();
        assertThat(metrics.text().lines())
                .contains(
                        "mandate_repairs_total{kind=\"damaged_disk\"} 1",
                        "mandate_repair_last_timestamp_seconds{kind=\"damaged_disk\"} 100",
                        "mandate_repair_last_timestamp_seconds{kind=\"gave_way\"} 0");
    }

    @Test
    void repairsShowWhileTheDiskHangsAndAreSavedWhenItReturns() {
        file = Map.of("gave_way.count", "10");
        CompletableFuture<Void> returned = new CompletableFuture<>();
        Consumer<Map<String, String>> hanging = history -> {
            returned.join();
            file = history;
        };
        Repairs repairs = new Repairs();
        TextMetrics metrics = new TextMetrics();
        RepairHistory history = start(repairs, 100, hanging, metrics);
        try {
            for (int i = 0; i < 5; i++) {
                repairs.add(Repairs.Kind.GAVE_WAY);
            }
            assertThat(metrics.text().lines()).contains("mandate_repairs_total{kind=\"gave_way\"} 15");
        } finally {
            returned.complete(null);
            history.close();
        }
        eventually("the write", () -> "15".equals(file.get("gave_way.count")));
    }
}
