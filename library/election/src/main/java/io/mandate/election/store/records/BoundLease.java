package io.mandate.election.store.records;

import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.LeaseBinding;

/**
 * The holder's side of early take-over for an emulated lease. It keeps a connection to the store open, and has the
 * connection's name written into the lease record, or removed while the connection is lost. Other clients can then end
 * the lease soon after that connection closes; see {@link ClosedConnections}. Thread-safe.
 */
final class BoundLease implements CasStore.ConnectionListener {
    private final Leases leases;
    private final Scheduler loop;
    private final long leaseId;
    private final long graceMillis;
    private final LeaseBinding.Listener holder;
    private volatile boolean closed;

    BoundLease(Leases leases, Scheduler loop, long leaseId, long graceMillis, LeaseBinding.Listener holder) {
        this.leases = leases;
        this.loop = loop;
        this.leaseId = leaseId;
        this.graceMillis = graceMillis;
        this.holder = holder;
    }

    LeaseBinding open(CasStore store, long ttlMillis) {
        LeaseBinding kept = store.keepConnection(ttlMillis, this);
        return () -> {
            closed = true;
            loop.execute(() -> leases.bind(leaseId, LeaseRecord.Connection.NONE));
            kept.close();
        };
    }

    @Override
    public void opened(String name) {
        become(new LeaseRecord.Connection(name, graceMillis));
    }

    @Override
    public void lost() {
        become(LeaseRecord.Connection.NONE);
    }

    private void become(LeaseRecord.Connection connection) {
        loop.execute(() -> {
            if (!closed) {
                leases.bind(leaseId, connection);
                holder.renewNow();
            }
        });
    }

    @Override
    public void unsupported(String reason) {
        holder.unsupported(reason);
    }
}
