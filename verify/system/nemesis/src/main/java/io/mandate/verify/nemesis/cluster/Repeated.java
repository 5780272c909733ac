package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A short fault that comes again and again, on a thread of its own. It has fired if one of its turns has. */
final class Repeated implements Fault.Injected {
    private final CompletableFuture<Void> turns;
    private volatile boolean fired;
    private volatile boolean healed;

    Repeated(Testbed testbed, BooleanSupplier turn) {
        this.turns = CompletableFuture.runAsync(
                () -> {
                    while (!healed) {
                        if (turn.getAsBoolean()) {
                            fired = true;
                        }
                    }
                },
                task -> new Thread(task, "repeated-fault").start());
        testbed.atClose(() -> {
            healed = true;
            turns.handle((ended, failure) -> true).join();
        });
    }

    /** A node that was cut off has had nothing to write until now. */
    @Override
    public boolean heal() {
        holdsWithin(DiskFaults.NOTICE_TIMEOUT, () -> fired || turns.isDone());
        healed = true;
        turns.join();
        return fired;
    }
}
