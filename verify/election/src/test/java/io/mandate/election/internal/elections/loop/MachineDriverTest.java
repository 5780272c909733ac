package io.mandate.election.internal.elections.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class MachineDriverTest {
    private final VirtualTime time = new VirtualTime();
    private final VirtualScheduler loop = new VirtualScheduler(time, "process");
    private final Mailbox mailbox = new Mailbox();
    private final List<String> executed = new ArrayList<>();
    private Consumer<String> alsoDo = effect -> {};

    /** Each event has two effects. */
    private MachineDriver<String, String> machine() {
        return new MachineDriver<>(
                loop,
                mailbox,
                (event, now) -> {
                    if (event.equals("defect")) {
                        throw new AssertionError("planted");
                    }
                    return List.of(event + "1", event + "2");
                },
                "tick",
                effect -> {
                    executed.add(effect);
                    alsoDo.accept(effect);
                });
    }

    @Test
    void eventsThatAnEffectCausesComeAfterAllEffectsOfThePresentEvent() {
        MachineDriver<String, String> one = machine();
        MachineDriver<String, String> other = machine();
        alsoDo = effect -> {
            if (effect.equals("a1")) {
                other.on("b");
                one.on("c");
            }
        };
        one.on("a");
        assertThat(executed).containsExactly("a1", "a2", "b1", "b2", "c1", "c2");
    }

    @Test
    void anEffectThatThrowsKeepsNoOtherFromBeingExecuted() {
        MachineDriver<String, String> machine = machine();
        alsoDo = effect -> {
            if (effect.equals("a1")) {
                machine.on("b");
                throw new IllegalStateException("planted");
            }
        };
        assertThatThrownBy(() -> machine.on("a")).hasMessage("planted");
        machine.on("c");
        assertThat(executed).containsExactly("a1", "a2", "b1", "b2", "c1", "c2");
    }

    @Test
    void aMachineThatThrowsIsWokenAgain() {
        assertThatThrownBy(() -> machine().on("defect")).hasMessage("planted");
        time.runFor(Duration.ofSeconds(2));
        assertThat(executed).containsExactly("tick1", "tick2");
    }
}
