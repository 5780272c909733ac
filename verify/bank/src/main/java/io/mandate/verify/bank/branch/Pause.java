package io.mandate.verify.bank.branch;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Keeps threads that have met once from meeting again each time. */
final class Pause {
    private Pause() {}

    static void upTo(int millis) {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(millis)));
    }
}
