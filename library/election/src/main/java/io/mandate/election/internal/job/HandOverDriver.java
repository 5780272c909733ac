package io.mandate.election.internal.job;

import io.mandate.election.internal.handover.HandOver;
import io.mandate.election.internal.handover.HandOverEffect;
import io.mandate.election.internal.handover.HandOverEvent;
import io.mandate.election.internal.handover.JobActivity;
import io.mandate.election.internal.loop.MachineDriver;
import io.mandate.election.internal.loop.StoreLoop;
import io.mandate.election.internal.time.Moment;
import java.time.Instant;

/** Gives the jobs of one candidate access to their {@link HandOver}. Confined to the loop. */
final class HandOverDriver {
    private final HandOver machine = new HandOver();
    private final MachineDriver<HandOverEvent, HandOverEffect> driver;

    HandOverDriver(StoreLoop loop, HandOverEffect.Handler effects) {
        this.driver = loop.drive(machine::on, new HandOverEvent.Tick(), effect -> effect.accept(effects));
    }

    void on(HandOverEvent event) {
        driver.on(event);
    }

    void report(String job, JobActivity activity) {
        on(new HandOverEvent.JobChanged(job, activity));
    }

    void wakeAt(Moment when) {
        driver.wakeAt(when);
    }

    /** See {@link HandOver#allows}. Not for use during an effect, when events may still wait in the mailbox. */
    boolean allows(String job, Instant due) {
        return machine.allows(job, due);
    }

    /** See {@link HandOver#keepsLeading}. Not for use during an effect either. */
    boolean keepsLeading() {
        return machine.keepsLeading();
    }
}
