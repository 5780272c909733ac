package io.mandate.demo;

import java.time.Duration;

/** One run of a scene. If a busy machine cannot renew a term in time, the scene starts again with a longer TTL. */
record Attempt(int number, Duration ttl) {
    /** A part of the demo, which may run more than once. */
    @FunctionalInterface
    interface Scene {
        /**
         * Runs the scene, with the names and the TTL of this attempt.
         *
         * @throws TermLostException if it should run again
         */
        void run(Attempt attempt) throws Exception;
    }

    /** Called before a scene runs again. */
    @FunctionalInterface
    interface Retry {
        void prepare(TermLostException lost, Attempt next) throws Exception;
    }

    /** Short, because the demo waits until leases end. */
    private static final Duration TTL_FIRST = Duration.ofSeconds(1);

    /** Each attempt starts new processes, which takes longest on the machines where attempts fail. */
    private static final int TTL_FACTOR = 4;

    /** Whenever the store changes its own leader, all leases last another TTL. */
    private static final Duration TTL_MAX = Duration.ofSeconds(16);

    /**
     * Runs a scene until no term is lost in it.
     *
     * @param ttlMin the shortest TTL that the store offers
     */
    static void until(Duration ttlMin, Scene scene, Retry retry) throws Exception {
        Attempt attempt = new Attempt(1, ttlMin.compareTo(TTL_FIRST) < 0 ? TTL_FIRST : ttlMin);
        while (true) {
            try {
                scene.run(attempt);
                return;
            } catch (TermLostException lost) {
                Duration longer = attempt.ttl.multipliedBy(TTL_FACTOR);
                attempt = new Attempt(attempt.number + 1, longer.compareTo(TTL_MAX) < 0 ? longer : TTL_MAX);
                retry.prepare(lost, attempt);
            }
        }
    }

    /** A name that differs from those of other attempts. */
    String named(String name) {
        return number == 1 ? name : name + "-" + number;
    }
}
