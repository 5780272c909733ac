package io.mandate.keyspace;

import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.index.Version;
import io.mandate.keyspace.state.State;
import io.mandate.keyspace.state.StateBuilder;
import io.mandate.keyspace.state.StateHeader;
import io.mandate.keyspace.state.Trimmer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a keyspace from the content of another store, such as an etcd snapshot, and keeps that store's revisions. The
 * caller adds the leases first, and then the changes in order. Each method throws {@link MalformedDataException} for
 * inconsistent input. Not thread-safe.
 */
public final class KeyspaceImport {
    private final StateBuilder builder;

    /** The keys whose newest version so far is on a lease that does not exist, each with the id of that lease. */
    private final SortedMap<Bytes, Long> orphans = new TreeMap<>();

    private long revision = 1;
    private long grants;

    public KeyspaceImport() {
        this(null);
    }

    /**
     * Creates an import.
     *
     * @param versions null to build the whole keyspace. Otherwise it receives each version of each key, and the
     *     keyspace gets no keys. A tombstone arrives as a key-value whose version is 0
     */
    public KeyspaceImport(@Nullable Consumer<KeyValue> versions) {
        this.builder = new StateBuilder(KeyspaceLimits.DEFAULT, versions);
    }

    public void auth(AuthState auth) {
        builder.auth(auth, 0);
    }

    /** Adds a lease. Its id must differ from the ids of all leases that were added before. */
    public void lease(long leaseId, long ttlMillis) {
        builder.addLease(leaseId, ttlMillis, ++grants, Lease.NO_END);
    }

    public void put(KeyValue put) {
        advanceTo(put.modRevision());
        if (put.createRevision() < 1 || put.createRevision() > put.modRevision() || put.version() < 1) {
            throw new MalformedDataException("the key " + put.key() + " has the create revision " + put.createRevision()
                    + " and the version " + put.version() + " at revision " + put.modRevision());
        }
        if (put.leaseId() == 0 || builder.hasLease(put.leaseId())) {
            orphans.remove(put.key());
        } else {
            orphans.put(put.key(), put.leaseId());
        }
        Version older = builder.newestVersion(keyOf(put.key()));
        builder.addVersion(
                Version.put(
                        older == null ? put.key().sharedArray() : older.key(),
                        put.value(),
                        put.modRevision(),
                        put.createRevision(),
                        put.version(),
                        put.leaseId(),
                        older),
                true);
    }

    /** Adds the deletion of a key. The key need not have been added, because a compaction may have removed its put. */
    public void delete(Bytes key, long modRevision) {
        advanceTo(modRevision);
        orphans.remove(key);
        Version older = builder.newestVersion(keyOf(key));
        builder.addVersion(
                Version.tombstone(older == null ? key.sharedArray() : older.key(), modRevision, older), true);
    }

    /** Notes that the store has reached a revision, with or without a change. */
    public void advanceTo(long reached) {
        if (reached < revision || reached > RevisionClock.ABOVE_MAX) {
            throw new MalformedDataException(
                    "the revision " + reached + " is not between " + revision + " and " + RevisionClock.ABOVE_MAX);
        }
        revision = reached;
    }

    /**
     * Returns the keyspace; this object must not be used afterwards.
     *
     * @param compactedRevision the other store's compacted revision, or -1 if there was no compaction. If that store
     *     had only begun the compaction, this method completes it. The compaction may have removed the last changes, so
     *     the keyspace's revision is raised to at least this revision
     */
    public Keyspace finish(long compactedRevision) {
        advanceTo(Math.max(revision, compactedRevision));
        State state = builder.build(new StateHeader(0, 0, revision, -1, grants, 0));
        Keyspace keyspace = new Keyspace(state, false);
        if (compactedRevision >= 0) {
            keyspace.apply(1, 1, Request.of(new Command.Compact(compactedRevision)));
            new Trimmer(state).trim(Integer.MAX_VALUE);
        }
        if (!orphans.isEmpty()) {
            throw new MalformedDataException("the key " + orphans.firstKey() + " is on the lease "
                    + Long.toHexString(orphans.values().iterator().next())
                    + ", which does not exist, so it would never end");
        }
        return keyspace;
    }

    private byte[] keyOf(Bytes key) {
        if (key.isEmpty()) {
            throw new MalformedDataException("the change at revision " + revision + " has no key");
        }
        return key.sharedArray();
    }
}
