package io.mandate.store.etcd;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Detects whether this JVM is still busy starting, so that the first connection to the store gets more time before it
 * is reported as failed. A new JVM needs some seconds of CPU time to load gRPC, which can take most of a minute on an
 * overloaded machine. Confined to one thread.
 */
final class ColdStart {
    private static final Duration AGE_MAX = Duration.ofMinutes(1);

    /**
     * The process counts as busy if it uses at least this much CPU time between two checks. A process that only waits
     * for a response uses less.
     */
    private static final Duration WORK_MIN = Duration.ofMillis(100);

    private final Supplier<Duration> age;
    private final Supplier<Duration> cpuTime;
    private Duration cpuTimeBefore = Duration.ZERO;

    ColdStart(Supplier<Duration> age, Supplier<Duration> cpuTime) {
        this.age = age;
        this.cpuTime = cpuTime;
    }

    static ColdStart ofThisProcess() {
        return new ColdStart(
                () -> ProcessHandle.current()
                        .info()
                        .startInstant()
                        .map(start -> Duration.between(start, Instant.now()))
                        .orElse(AGE_MAX),
                () -> ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO));
    }

    /** Whether the JVM is still starting: it is less than a minute old, and has been busy since the last call. */
    boolean goesOn() {
        Duration now = cpuTime.get();
        Duration worked = now.minus(cpuTimeBefore);
        cpuTimeBefore = now;
        return worked.compareTo(WORK_MIN) >= 0 && age.get().compareTo(AGE_MAX) < 0;
    }
}
