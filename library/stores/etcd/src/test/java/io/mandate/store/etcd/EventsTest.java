package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventsTest {
    @Test
    void anEventThatArisesDuringAnotherWaitsForItAndCallbacksWaitForBoth() {
        Events events = new Events();
        List<String> seen = new ArrayList<>();

        events.handle(() -> {
            events.afterwards(() -> seen.add("callback, locked: " + Thread.holdsLock(events)));
            events.handle(() -> seen.add("second"));
            seen.add("first");
        });

        assertThat(seen).containsExactly("first", "second", "callback, locked: false");
    }
}
