package io.mandate.election.partition;

import java.util.concurrent.CompletableFuture;

/** @deprecated use {@link PartitionAdmin}, where {@code state(true)} is {@code detailedState()} */
@Deprecated
public final class PartitionControl {
    private final PartitionAdmin admin;

    PartitionControl(PartitionAdmin admin) {
        this.admin = admin;
    }

    public CompletableFuture<WorkloadState> state(boolean since) {
        return since ? admin.detailedState() : admin.state();
    }

    public CompletableFuture<Void> pin(int partition, String member) {
        return admin.pin(partition, member);
    }

    public CompletableFuture<Void> unpin(int partition) {
        return admin.unpin(partition);
    }

    public CompletableFuture<Void> drain(String member) {
        return admin.drain(member);
    }

    public CompletableFuture<Void> undrain(String member) {
        return admin.undrain(member);
    }

    public CompletableFuture<Void> pause() {
        return admin.pause();
    }

    public CompletableFuture<Void> resume() {
        return admin.resume();
    }
}
