package io.mandate.election.partition;

import java.util.concurrent.CompletableFuture;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link PartitionAdmin}, where {@code state(true)} is {@code detailedState()}
 */
@Deprecated
public final class PartitionControl {
    private final PartitionAdmin admin;

    PartitionControl(PartitionAdmin admin) {
        this.admin = admin;
    }

    /** Replaced by {@link PartitionAdmin#state()} and {@link PartitionAdmin#detailedState}. */
    public CompletableFuture<WorkloadState> state(boolean since) {
        return since ? admin.detailedState() : admin.state();
    }

    /** Replaced by {@link PartitionAdmin#pin}. */
    public CompletableFuture<Void> pin(int partition, String member) {
        return admin.pin(partition, member);
    }

    /** Replaced by {@link PartitionAdmin#unpin}. */
    public CompletableFuture<Void> unpin(int partition) {
        return admin.unpin(partition);
    }

    /** Replaced by {@link PartitionAdmin#drain}. */
    public CompletableFuture<Void> drain(String member) {
        return admin.drain(member);
    }

    /** Replaced by {@link PartitionAdmin#undrain}. */
    public CompletableFuture<Void> undrain(String member) {
        return admin.undrain(member);
    }

    /** Replaced by {@link PartitionAdmin#pause}. */
    public CompletableFuture<Void> pause() {
        return admin.pause();
    }

    /** Replaced by {@link PartitionAdmin#resume}. */
    public CompletableFuture<Void> resume() {
        return admin.resume();
    }
}
