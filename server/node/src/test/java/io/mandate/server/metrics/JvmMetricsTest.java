package io.mandate.server.metrics;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.meter.TextMetrics;
import java.lang.management.ManagementFactory;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class JvmMetricsTest {
    /** The JVM may report other collections before this one. */
    private static final Pattern REQUESTED =
            Pattern.compile("jvm_gc_pause_seconds_count\\{action=\".+\",cause=\"System.gc..\",gc=\".+\"} [1-9]");

    @Test
    void aCollectionIsCountedWithWhatItLeft() {
        TextMetrics metrics = new TextMetrics();
        JvmMetrics following = new JvmMetrics(metrics);
        try (following) {
            assertThat(metrics.text()).containsPattern("jvm_memory_used_bytes\\{area=\"heap\",id=\"[^\"]+\"} [1-9]");

            ManagementFactory.getMemoryMXBean().gc();

            eventually(
                    "the report of the collection",
                    metrics::text,
                    text -> REQUESTED.matcher(text).find() && !text.contains("\njvm_gc_live_data_size_bytes 0\n"));
            assertThat(metrics.text())
                    .containsPattern("\njvm_gc_max_data_size_bytes [1-9]")
                    .contains("# TYPE jvm_gc_pause_seconds summary", "# TYPE jvm_gc_pause_seconds_max gauge");
        }
    }
}
