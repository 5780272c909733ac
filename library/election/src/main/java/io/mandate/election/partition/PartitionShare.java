package io.mandate.election.partition;

import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link PartitionMembership}, where {@code resume} is {@code undrain}
 */
@Deprecated
public final class PartitionShare implements AutoCloseable {
    private final PartitionMembership membership;

    PartitionShare(PartitionMembership membership) {
        this.membership = membership;
    }

    /** Replaced by {@link PartitionMembership#workload()}. */
    public String workload() {
        return membership.workload();
    }

    /** Replaced by {@link PartitionMembership#member()}. */
    public String member() {
        return membership.member();
    }

    /** Replaced by {@link PartitionMembership#joined()}. */
    public CompletableFuture<Void> joined() {
        return membership.joined();
    }

    /** Replaced by {@link PartitionMembership#owned}. */
    public SortedMap<Integer, Long> owned() {
        return membership.owned();
    }

    /** Replaced by {@link PartitionMembership#drain}. */
    public void drain() {
        membership.drain();
    }

    /** Replaced by {@link PartitionMembership#undrain}. */
    public void resume() {
        membership.undrain();
    }

    /** Replaced by {@link PartitionMembership#closeAsync}. */
    public CompletableFuture<Void> closeAsync() {
        return membership.closeAsync();
    }

    @Override
    public void close() {
        membership.close();
    }
}
