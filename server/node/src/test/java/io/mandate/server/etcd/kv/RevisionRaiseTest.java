package io.mandate.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.RevisionClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class RevisionRaiseTest {
    @Test
    void theCommandHasTheNumberAndTheTime() {
        assertThat(RevisionRaise.of("7", 9)).isEqualTo(new Command.RaiseRevision(7, 9));
    }

    @Test
    void aNumberOutOfBoundsAndAClockThatIsDecadesAheadAreRefused() {
        for (String wrong : List.of("", "-1", "x", "9".repeat(19), Long.toString(RevisionClock.ABOVE_MAX + 1))) {
            assertThatThrownBy(() -> RevisionRaise.of(wrong, 0)).hasMessageContaining("is not a number from 0");
        }
        assertThatThrownBy(() -> RevisionRaise.of("7", 4_000_000_000_000_000L)).hasMessageContaining("set the clock");
    }
}
