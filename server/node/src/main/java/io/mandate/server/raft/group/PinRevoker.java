package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Pin;
import io.mandate.server.meter.Quoted;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts long reads that hold memory which the group needs. A long read, such as a backup, has a {@link Pin} that keeps
 * old revisions from being freed; revoking the pin fails the read. Runs on the node's loop.
 *
 * <p>A pin is <em>in the way</em> if it keeps compacted history, or a keyspace that a leader's snapshot replaces. It is
 * <em>awaited</em> if committed entries, or that snapshot, cannot be applied until the memory is free.
 *
 * <table>
 *   <caption>When a pin that is in the way is revoked</caption>
 *   <tr><th>holder</th><th>after it has read nothing for</th><th>after it was awaited for</th></tr>
 *   <tr><td>read, hash</td><td>–</td><td>3 s</td></tr>
 *   <tr><td>answer</td><td>10 s</td><td>0.1 s</td></tr>
 *   <tr><td>backup</td><td>3 s</td><td>3 s; the next one is spooled</td></tr>
 *   <tr><td>spooled backup</td><td>3 s</td><td>a minute</td></tr>
 *   <tr><td>the node's snapshot</td><td>10 s, if it is awaited; twice as long each time in a row</td><td>–</td></tr>
 *   <tr><td>others</td><td>–</td><td>a minute</td></tr>
 * </table>
 *
 * <p>A revoked snapshot drops its references, so a thread that hangs keeps only one chunk. No pin is held during an
 * fsync.
 */
final class PinRevoker {
    private static final Logger LOG = LoggerFactory.getLogger(PinRevoker.class);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Caps the time that is counted between two polls, because a pause of the process also stops the readers. */
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** The short limit in the table above. It is well below the request timeout, so waiting writes still succeed. */
    private static final long SHORT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The long limit in the table above. It is enough to write any store that fits into a heap to a local disk. */
    private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long SNAPSHOT_IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long the sending of an answer may make no progress. It is this long because socket buffers hide the progress
     * of a slow client for seconds.
     */
    private static final long ANSWER_IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final class Times {
        long progress;
        long idleNanos;
        long awaitedNanos;
    }

    private final int group;
    private final IdentityHashMap<Pin, Times> times = new IdentityHashMap<>();

    /** The pins on keyspaces that a leader's snapshot replaces. */
    private final List<Pin> ofReleased = new ArrayList<>();

    private long polledNanos;
    private long snapshotIdleNanosMax = SNAPSHOT_IDLE_NANOS;
    private boolean snapshotRevoked;

    PinRevoker(int group, long nowNanos) {
        this.group = group;
        this.polledNanos = nowNanos;
    }

    /** Tracks the pins of a replaced keyspace. The leader's snapshot can be loaded only when they are gone. */
    void released(Keyspace old) {
        ofReleased.addAll(old.pins());
    }

    /**
     * Called when the node begins a snapshot. Doubles the snapshot's idle timeout if the previous snapshot was revoked,
     * and otherwise resets it, so that a snapshot eventually succeeds on any slow disk.
     */
    void snapshotBegins() {
        snapshotIdleNanosMax = snapshotRevoked ? 2 * snapshotIdleNanosMax : SNAPSHOT_IDLE_NANOS;
        snapshotRevoked = false;
    }

    /**
     * Revokes the pins that have exceeded their limits, and is called in each iteration. {@code entriesWait} says
     * whether committed entries are waiting for compacted history to be freed.
     */
    void poll(Keyspace keyspace, boolean entriesWait, long nowNanos) {
        if (nowNanos - polledNanos < POLL_NANOS) {
            return;
        }
        long stepNanos = Math.min(nowNanos - polledNanos, STEP_NANOS_MAX);
        polledNanos = nowNanos;
        for (Pin pin : keyspace.pins()) {
            boolean inTheWay = pin.revision() < keyspace.compactedRevision();
            poll(pin, inTheWay, inTheWay && entriesWait, stepNanos);
        }
        ofReleased.removeIf(pin -> !pin.isHeld());
        ofReleased.forEach(pin -> poll(pin, true, true, stepNanos));
        times.keySet().removeIf(pin -> !pin.isHeld());
    }

    private void poll(Pin pin, boolean inTheWay, boolean awaited, long stepNanos) {
        Times own = times.get(pin);
        if (own == null) {
            times.put(pin, new Times());
            return;
        }
        long progress = pin.progress();
        own.idleNanos = progress == own.progress ? own.idleNanos + stepNanos : 0;
        own.progress = progress;
        if (awaited) {
            long before = own.awaitedNanos;
            own.awaitedNanos += stepNanos;
            if (before < STEP_NANOS_MAX && own.awaitedNanos >= STEP_NANOS_MAX) {
                LOG.warn(
                        "apply-waits group={} holder={} until=\"it has read the data, or its pin is revoked\"",
                        group,
                        holderOf(pin));
            }
        }
        if (inTheWay && own.idleNanos >= idleNanosMax(pin.holder(), awaited)) {
            revoke(
                    pin,
                    "it has made no progress for " + TimeUnit.NANOSECONDS.toSeconds(own.idleNanos)
                            + " s, and kept old data in memory");
        } else if (own.awaitedNanos >= awaitedNanosMax(pin.holder())) {
            revoke(
                    pin,
                    "writes have waited " + TimeUnit.NANOSECONDS.toMillis(own.awaitedNanos)
                            + " ms for the memory of the old data that it kept");
        }
    }

    private long idleNanosMax(Pin.Holder holder, boolean awaited) {
        return switch (holder) {
            case ANSWER -> ANSWER_IDLE_NANOS;
            case BACKUP, SPOOLED_BACKUP -> SHORT_NANOS;
            case SNAPSHOT -> awaited ? snapshotIdleNanosMax : Long.MAX_VALUE;
            case READ, HASH, OTHER -> Long.MAX_VALUE;
        };
    }

    private static long awaitedNanosMax(Pin.Holder holder) {
        return switch (holder) {
            case ANSWER -> POLL_NANOS; // a client may be slow, and must not delay the writes of others
            case READ, HASH, BACKUP -> SHORT_NANOS;
            case SPOOLED_BACKUP, OTHER -> LONG_NANOS;
            case SNAPSHOT -> Long.MAX_VALUE;
        };
    }

    private void revoke(Pin pin, String reason) {
        LOG.warn("pin-revoked group={} holder={} cause={}", group, holderOf(pin), Quoted.of(reason));
        snapshotRevoked |= pin.holder() == Pin.Holder.SNAPSHOT;
        pin.revoke(reason);
    }

    private static String holderOf(Pin pin) {
        return pin.holder().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
