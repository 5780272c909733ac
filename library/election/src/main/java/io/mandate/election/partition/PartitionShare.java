package io.mandate.election.partition;

import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** @deprecated use {@link PartitionMembership}, where {@code resume} is {@code undrain} */
@Deprecated
public final class PartitionShare implements AutoCloseable {
    private final PartitionMembership membership;

    PartitionShare(PartitionMembership membership) {
        this.membership = membership;
    }

    public String workload() {
        return membership.workload();
    }

    public String member() {
        return membership.member();
    }

    public CompletableFuture<Void> joined() {
        return membership.joined();
    }

    public SortedMap<Integer, Long> owned() {
        return membership.owned();
    }

    public void drain() {
        membership.drain();
    }

    public void resume() {
        membership.undrain();
    }

    public CompletableFuture<Void> closeAsync() {
        return membership.closeAsync();
    }

    @Override
    public void close() {
        membership.close();
    }
}
