package io.mandate.verify.process;

import java.time.Duration;

/** Waits between two polls of a condition that other processes change: they cannot notify this JVM. */
public final class Pause {
    private Pause() {}

    public static void of(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }
}
