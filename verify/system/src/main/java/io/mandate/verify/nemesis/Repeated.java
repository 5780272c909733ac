package io.mandate.verify.nemesis;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A short fault that comes again and again, on a thread of its own. It has fired if one of its turns has. */
final class Repeated implements Fault.Injected {
    private final CompletableFuture<Boolean> fired;
    private volatile boolean healed;

    Repeated(Testbed testbed, BooleanSupplier turn) {
        this.fired = CompletableFuture.supplyAsync(
                () -> {
                    boolean any = false;
                    while (!healed) {
                        any |= turn.getAsBoolean();
                    }
                    return any;
                },
                task -> new Thread(task, "repeated-fault").start());
        testbed.atClose(() -> {
            healed = true;
            fired.exceptionally(failure -> false).join();
        });
    }

    @Override
    public boolean heal() {
        healed = true;
        return fired.join();
    }
}
