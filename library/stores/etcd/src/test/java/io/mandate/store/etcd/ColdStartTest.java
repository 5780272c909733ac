package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ColdStartTest {
    private Duration age = Duration.ofSeconds(10);
    private Duration cpuTime = Duration.ofSeconds(1);
    private final ColdStart start = new ColdStart(() -> age, () -> cpuTime);

    @Test
    void aYoungProcessIsStartingForAsLongAsItWorks() {
        assertThat(start.goesOn()).isTrue();
        cpuTime = cpuTime.plusMillis(200);
        assertThat(start.goesOn()).isTrue();
        cpuTime = cpuTime.plusMillis(10);
        assertThat(start.goesOn()).isFalse();
    }

    @Test
    void anOldProcessIsNotStartingHoweverBusyItIs() {
        age = Duration.ofMinutes(1);
        assertThat(start.goesOn()).isFalse();
    }
}
