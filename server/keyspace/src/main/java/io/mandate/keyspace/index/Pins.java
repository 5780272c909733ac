package io.mandate.keyspace.index;

import java.lang.invoke.VarHandle;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The revisions of long reads, beyond which the trimmer must not go. Thread-safe.
 *
 * <p>A reader pins a revision, and then checks whether the trimmer has passed it. The trimmer publishes how far it will
 * go, and then reads the pins. With a full fence between the two steps on both sides, at least one of them sees the
 * other and yields.
 */
public final class Pins {
    private final Set<Pin> pins = ConcurrentHashMap.newKeySet();

    /** A pin, compared by identity. */
    public final class Pin implements AutoCloseable {
        private final long revision;

        private Pin(long revision) {
            this.revision = revision;
        }

        public long revision() {
            return revision;
        }

        @Override
        public void close() {
            pins.remove(this);
        }
    }

    public Pin pin(long revision) {
        Pin pin = new Pin(revision);
        pins.add(pin);
        VarHandle.fullFence();
        return pin;
    }

    /** The lowest pinned revision; {@link Long#MAX_VALUE} if there is none. */
    public long lowest() {
        VarHandle.fullFence();
        long lowest = Long.MAX_VALUE;
        for (Pin pin : pins) {
            lowest = Math.min(lowest, pin.revision);
        }
        return lowest;
    }
}
