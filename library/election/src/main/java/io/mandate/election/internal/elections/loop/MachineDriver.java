package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives a state machine on a loop: sends it events with the time, executes its effects in order, and wakes it when it
 * has asked for that. Only this class holds the machine, and it sends every event through the loop's {@link Mailbox}.
 * Confined to the loop.
 *
 * @param <E> the events
 * @param <F> the effects
 */
public final class MachineDriver<E, F> {
    /** The delay of the next tick after a machine has thrown, and so has not scheduled one itself. */
    private static final long WAKE_AFTER_DEFECT_NANOS = 1_000_000_000;

    private final Scheduler loop;
    private final Mailbox mailbox;
    private final BiFunction<E, Moment, List<F>> machine;
    private final E tick;
    private final Consumer<F> execute;
    private Scheduler.@Nullable Timer wake;
    private @Nullable Moment wakeAt;

    /**
     * A driver that has not sent an event yet.
     *
     * @param mailbox shared by all machines of the loop
     * @param tick the event to send when a wake-up is due
     * @param execute executes one effect
     */
    public MachineDriver(
            Scheduler loop, Mailbox mailbox, BiFunction<E, Moment, List<F>> machine, E tick, Consumer<F> execute) {
        this.loop = loop;
        this.mailbox = mailbox;
        this.machine = machine;
        this.tick = tick;
        this.execute = execute;
    }

    /** Sends an event and executes its effects: now, or after the effects that are being executed on the loop. */
    public void on(E event) {
        mailbox.post(() -> decide(event).forEach(effect -> mailbox.attempt(() -> execute.accept(effect))));
    }

    private List<F> decide(E event) {
        Moment now = loop.now();
        try {
            return machine.apply(event, now);
        } catch (RuntimeException | Error defect) {
            wakeAt(now.plusNanos(WAKE_AFTER_DEFECT_NANOS));
            throw defect;
        }
    }

    /** Schedules a wake-up, which replaces the previous wake-up. */
    public void wakeAt(Moment when) {
        stop();
        wakeAt = when;
        wake = loop.schedule(when.nanosSince(loop.now()), this::wake);
    }

    /** Whether the time of the scheduled wake-up has come, although the loop has not run its timer yet. */
    boolean isDue(Moment now) {
        return wakeAt != null && wakeAt.nanosSince(now) <= 0;
    }

    /** Sends the tick event now, and cancels the scheduled wake-up. */
    void wake() {
        stop();
        on(tick);
    }

    /** Cancels the planned wake-up. */
    public void stop() {
        wakeAt = null;
        if (wake != null) {
            wake.cancel();
        }
    }
}
