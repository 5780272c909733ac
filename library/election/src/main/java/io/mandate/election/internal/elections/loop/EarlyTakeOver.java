package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The holder's side of the option {@code earlyTakeOver}: binds each lease of a {@link StoreLoop} to a connection to the
 * store. If the process dies and the connection closes, the lease ends after a short grace period instead of the full
 * TTL. Does nothing if the option is off, and only warns if the store does not support it. Thread-safe.
 */
final class EarlyTakeOver implements LeaseBinding.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyTakeOver.class);

    private final LeaseStore store;
    private final SessionOptions options;
    private final Runnable renew;
    private final AtomicBoolean warned = new AtomicBoolean();
    private LeaseBinding binding = LeaseBinding.NONE;
    private boolean closed;

    /**
     * Creates the object without binding a lease yet.
     *
     * @param renew renews the lease at once; it may be called on any thread
     */
    EarlyTakeOver(LeaseStore store, SessionOptions options, Runnable renew) {
        this.store = store;
        this.options = options;
        this.renew = renew;
    }

    synchronized void leaseBegan(long leaseId) {
        if (options.graceMillis() > 0 && !closed) {
            binding = store.bindToConnection(new LeaseGrant(leaseId, options.ttlMillis()), options.graceMillis(), this);
        }
    }

    synchronized void leaseEnded() {
        binding.close();
        binding = LeaseBinding.NONE;
    }

    synchronized void close() {
        closed = true;
        leaseEnded();
    }

    @Override
    public void renewNow() {
        renew.run();
    }

    @Override
    public void unsupported(String reason) {
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "early-take-over-unsupported store=\"{}\" cause=\"{}\" consequence=\"a dead leader is replaced"
                            + " after the TTL\"",
                    LogText.escaped(store.guarantees().store()),
                    LogText.escaped(reason));
        }
    }
}
