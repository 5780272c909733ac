package io.mandate.keyspace.index;

import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.PinRevokedException;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that long reads have pinned. The trimmer, which frees compacted versions, must not pass the oldest of
 * them. Thread-safe.
 *
 * <p>A reader pins a revision, and then checks whether the trimmer has passed it. The trimmer publishes how far it will
 * go, and then reads the pins. With a full fence between the two steps on both sides, at least one of them sees the
 * other and yields. A revocation is published before the trimmer passes the pin, so a reader that finds its pin held
 * after it has read has missed nothing.
 */
public final class Pins {
    private final Set<Held> pins = ConcurrentHashMap.newKeySet();

    /** A pin that is in this set until it is closed or revoked. */
    public final class Held implements Pin.Own {
        private final long revision;
        private final AtomicInteger progress = new AtomicInteger();
        private volatile Holder holder;
        private volatile @Nullable String revocation;
        private volatile Runnable onRevoked = () -> {};

        private Held(long revision, Holder holder) {
            this.revision = revision;
            this.holder = holder;
        }

        @Override
        public Holder holder() {
            return holder;
        }

        public void holder(Holder newHolder) {
            holder = newHolder;
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public long progress() {
            return progress.get();
        }

        @Override
        public void advanced() {
            progress.incrementAndGet();
        }

        @Override
        public boolean isHeld() {
            return pins.contains(this);
        }

        @Override
        public void onRevoked(Runnable action) {
            onRevoked = action;
        }

        @Override
        public void revoke(String reason) {
            if (isHeld()) {
                revocation = reason;
                pins.remove(this);
                onRevoked.run();
            }
        }

        /**
         * Returns why the pin was revoked, or null if it was not. Null proves that everything read before this call is
         * complete.
         */
        public @Nullable String revocation() {
            VarHandle.acquireFence();
            return revocation;
        }

        @Override
        public void requireNotRevoked() {
            String reason = revocation();
            if (reason != null) {
                throw new PinRevokedException(reason);
            }
        }

        @Override
        public void close() {
            pins.remove(this);
        }
    }

    public Held pin(long revision, Pin.Holder holder) {
        Held pin = new Held(revision, holder);
        pins.add(pin);
        VarHandle.fullFence();
        return pin;
    }

    public List<Pin> all() {
        return List.copyOf(pins);
    }

    /** The lowest pinned revision; {@link Long#MAX_VALUE} if there is none. */
    public long lowest() {
        VarHandle.fullFence();
        long lowest = Long.MAX_VALUE;
        for (Held pin : pins) {
            lowest = Math.min(lowest, pin.revision);
        }
        return lowest;
    }
}
