package io.mandate.keyspace.index;

import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.LeaseCheckpoint;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The leases with their keys. One writer, any number of readers. */
public final class LeaseTable extends LongTable<LeaseEntry> {
    private long heapBytes;

    /** Adds a lease whose id is new. Writer only. */
    public void start(LeaseEntry lease) {
        put(lease);
        heapBytes += lease.heapBytes();
    }

    /** Removes a lease. Writer only. */
    public void end(LeaseEntry lease) {
        remove(lease.id());
        heapBytes -= lease.heapBytes();
    }

    /** Records the checkpoint's expiry times, and clears the expiry times of renewed leases. Writer only. */
    public void checkpoint(LeaseCheckpoint checkpoint) {
        checkpoint.renewed().forEach(leaseId -> forgetEnd(get(leaseId)));
        for (LeaseCheckpoint.End end : checkpoint.ends()) {
            LeaseEntry lease = get(end.leaseId());
            if (lease != null && lease.grantIndex() == end.grantIndex()) {
                put(lease.withEnd(end.endNanos()));
            }
        }
    }

    /** Clears the recorded expiry times of all leases. Writer only. */
    public void forgetEnds() {
        forEach(this::forgetEnd);
    }

    private void forgetEnd(@Nullable LeaseEntry lease) {
        if (lease != null && lease.endNanos() != Lease.NO_END) {
            put(lease.withEnd(Lease.NO_END));
        }
    }

    /** A view of all leases, in no particular order. */
    public Collection<Lease> view() {
        return new LiveView<>(this, this::size, LeaseEntry::toLease);
    }

    /** The heap of the leases and their sets of keys. Writer only. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Attaches a key to a lease; no effect if there is no such lease. Writer only. */
    public void attach(long leaseId, byte[] key) {
        LeaseEntry lease = leaseId == 0 ? null : get(leaseId);
        if (lease != null) {
            heapBytes -= lease.heapBytes();
            lease.attach(key);
            heapBytes += lease.heapBytes();
        }
    }

    /** Detaches a key from a lease; no effect if there is no such lease. Writer only. */
    public void detach(long leaseId, byte[] key) {
        LeaseEntry lease = leaseId == 0 ? null : get(leaseId);
        if (lease != null) {
            heapBytes -= lease.heapBytes();
            lease.detach(key);
            heapBytes += lease.heapBytes();
        }
    }
}
