package io.mandate.outbox;

import java.time.Duration;

/** Checks the durations that an application sets. */
final class Bounds {
    private Bounds() {}

    static Duration require(String what, Duration given, Duration least, Duration most) {
        if (given.compareTo(least) < 0 || given.compareTo(most) > 0) {
            throw new IllegalArgumentException(what + " is " + given + ": choose from " + least + " to " + most);
        }
        return given;
    }
}
