package io.mandate.election.internal.elections.loop;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.elections.session.HeldLease;
import java.time.Duration;

/**
 * Is notified when the shared lease of a {@link StoreLoop} begins, is about to expire, or ends. Every method is called
 * on the loop.
 */
public interface LeaseListener {
    /** The loop holds this lease from now on. */
    void leaseBegan(HeldLease lease);

    /** Renewals are overdue, and the lease ends after the remaining time unless one succeeds. */
    void leaseEndangered(Duration remaining);

    /** The lease has ended, and the loop requests another one unless it is being closed. */
    void leaseEnded(TermEnd why);

    /** The store is closed, so there will be no further lease. */
    void storeClosed();
}
