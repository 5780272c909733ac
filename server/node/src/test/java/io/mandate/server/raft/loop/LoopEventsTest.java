package io.mandate.server.raft.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LoopEventsTest {
    private final List<String> seen = new ArrayList<>();
    private final LoopEvents events = new LoopEvents(LoggerFactory.getLogger(LoopEventsTest.class), seen::add);

    @Test
    void anEventThatArisesDuringAnotherWaitsForItsEnd() {
        events.handle(() -> {
            events.handle(() -> seen.add("second"));
            events.handle(() -> seen.add("third"));
            seen.add("first");
        });
        assertThat(seen).containsExactly("first", "second", "third");
    }

    @Test
    void noEventIsHandledAfterOneHasThrown() {
        events.handle(() -> {
            events.handle(() -> seen.add("waiting"));
            throw new AssertionError("planted");
        });
        events.handle(() -> seen.add("later"));
        assertThat(seen).containsExactly("java.lang.AssertionError: planted");
    }
}
