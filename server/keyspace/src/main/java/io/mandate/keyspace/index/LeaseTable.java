package io.mandate.keyspace.index;

/** The leases with their keys. One writer, any number of readers. */
public final class LeaseTable extends LongTable<LeaseEntry> {
    /** Attaches a key to a lease; no effect if there is no such lease. Writer only. */
    public void attach(long leaseId, byte[] key) {
        LeaseEntry lease = leaseId == 0 ? null : get(leaseId);
        if (lease != null) {
            lease.attach(key);
        }
    }

    /** Detaches a key from a lease; no effect if there is no such lease. Writer only. */
    public void detach(long leaseId, byte[] key) {
        LeaseEntry lease = leaseId == 0 ? null : get(leaseId);
        if (lease != null) {
            lease.detach(key);
        }
    }
}
