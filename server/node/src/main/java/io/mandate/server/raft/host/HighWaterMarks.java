package io.mandate.server.raft.host;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthState;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.identity.DiskRepair;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the file {@code high-water}, a second copy of two numbers that {@code --force-new-cluster} needs even if
 * the log and the snapshots are damaged. One is the offset (lead) of the {@code RevisionClock}, without which fencing
 * tokens could decrease. The other is the version of the users, without which the store could come back with
 * authentication disabled. The file exists only once one of them is set, and is written in the background after each
 * change. Thread-safe.
 */
final class HighWaterMarks {
    private static final Logger LOG = LoggerFactory.getLogger(HighWaterMarks.class);
    private static final String LEAD = "lead";
    private static final String AUTH_VERSION = "auth-version";

    private final Path file;
    private final Map<String, String> marks = new ConcurrentHashMap<>();
    private Map<String, String> written;
    private boolean closed;

    /** Reads the marks of a directory; there are none if the file is missing or damaged. */
    HighWaterMarks(Path directory) {
        this.file = directory.resolve(DiskRepair.HIGH_WATER);
        this.written = DurableProperties.readIfWhole(file);
        marks.putAll(written);
    }

    /** The largest lead of any group's revision clock. */
    long lead() {
        return mark(LEAD);
    }

    /** The largest {@link AuthState#version} since authentication was first enabled; 0 before. */
    long authVersion() {
        return mark(AUTH_VERSION);
    }

    private long mark(String name) {
        return Long.parseLong(marks.getOrDefault(name, "0"));
    }

    /**
     * Returns the lead of a keyspace's revision clock. If release 1230f2af restored the keyspace, which recorded no
     * lead, it is inferred from the revision.
     */
    static long leadOf(Keyspace keyspace) {
        return keyspace.revisionClock().covering(keyspace.revision(), 0).lead();
    }

    /** Adds a listener that updates the file as the replica changes. Must be called before the replica starts. */
    void follow(Replica replica, Executor background) {
        replica.addListener(new StateMachineListener() {
            private long authVersion;

            @Override
            public void applied(long term, List<Applied> batch) {
                AuthState auth = replica.keyspace().auth();
                if (auth.version() != authVersion && (auth.isEnabled() || marks.containsKey(AUTH_VERSION))) {
                    authVersion = auth.version();
                    raise(AUTH_VERSION, authVersion, background);
                }
            }

            // Updates both numbers. This is also called when the revision was raised, which may change the lead.
            @Override
            public void restored() {
                raise(LEAD, leadOf(replica.keyspace()), background);
                applied(0, List.of());
            }
        });
    }

    private void raise(String name, long value, Executor background) {
        if (value > mark(name)) {
            marks.merge(name, Long.toString(value), (old, next) -> Long.parseLong(old) > value ? old : next);
            try {
                background.execute(this::write);
            } catch (RejectedExecutionException stopping) {
                // The node is stopping, and close() writes the file.
            }
        }
    }

    private synchronized void write() {
        Map<String, String> present = Map.copyOf(marks);
        if (!closed && !present.equals(written)) {
            try {
                DurableProperties.write(file, present);
                written = present;
            } catch (UncheckedIOException failed) {
                LOG.warn("high-water-not-saved cause={}", Quoted.of(failed.getMessage()));
            }
        }
    }

    /** Writes the file for the last time. A later write could hit a directory that has been replaced meanwhile. */
    synchronized void close() {
        write();
        closed = true;
    }
}
