package io.mandate.keyspace.api;

import io.mandate.keyspace.Keyspace;

/** The result of {@link Keyspace#hashKv}. */
public sealed interface HashKv {

    /**
     * The hash.
     *
     * @param compactedRevision the first revision whose history is part of the hash; -1 if there was no compaction
     * @param hashRevision the last revision that is part of the hash
     * @param revision the latest revision when the hash was computed
     */
    record Hashed(int hash, long compactedRevision, long hashRevision, long revision) implements HashKv {}

    /** The requested revision is compacted or in the future. */
    record Refused(Outcome.Refused.Reason reason) implements HashKv {}
}
