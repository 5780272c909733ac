package io.mandate.verify.simulation.lease;

import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.verify.simulation.lease.KeptConnections.Connection;
import io.mandate.verify.simulation.shared.InterceptedStore;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A process' side of {@link KeptConnections}, in the place of an adapter. A lease of the store is renewed on its
 * connection, and bound when the answer arrives. For an emulated lease a connection is kept beside the requests.
 */
final class BindingClient extends InterceptedStore {
    /** Is read for a round trip that suffers the faults of all requests. */
    private static final String ANY_KEY = "connections";

    private static final long RECONNECT_NANOS = 100 * World.MILLI;

    private final KeptConnections store;
    private final VirtualScheduler process;
    private final Duration grace;
    private @Nullable Binding binding;

    /** The connections of one lease. */
    private abstract class Binding implements LeaseBinding {
        /** Those whose end may end the lease. */
        final List<Connection> decisive = new ArrayList<>();
        /** Those of whose loss the library was told. */
        final List<Connection> lost = new ArrayList<>();

        @Nullable
        Connection present;

        Connection open() {
            Connection opened = store.accept(process, grace);
            decisive.add(opened);
            present = opened;
            return opened;
        }

        abstract void reportLoss();

        @Override
        public void close() {
            if (binding == this) {
                binding = null;
            }
            if (present != null) {
                store.close(present);
            }
        }
    }

    /** @param grace zero for a process without the setting */
    BindingClient(LeaseStore requests, KeptConnections store, VirtualScheduler process, Duration grace) {
        super(requests);
        this.store = store;
        this.process = process;
        this.grace = grace;
    }

    Duration grace() {
        return grace;
    }

    /** The connection that the process believes to be open. */
    Optional<Connection> present() {
        return Optional.ofNullable(binding).map(bound -> bound.present);
    }

    /** The process finds a connection broken, after a delay and when it runs. */
    void notice(Connection broken, long delayNanos) {
        process.deliver(delayNanos, () -> {
            Binding bound = binding;
            if (bound != null && bound.present == broken) {
                bound.present = null;
                bound.reportLoss();
                bound.lost.add(broken);
            }
        });
    }

    /** Resets both sides at a time when nothing hinders a renewal, so that it excuses nothing. */
    void resetHarmlessly() {
        Binding bound = binding;
        if (bound != null && bound.present != null) {
            Connection reset = bound.present;
            bound.decisive.remove(reset);
            store.close(reset);
            notice(reset, 0);
        }
    }

    /** See {@link EarlyTakeOvers#mayBeDeposed}. Observers count the grace by their own clocks. */
    boolean mayBeDeposed() {
        long latestNanos = process.time().nanos() - (long) (grace.toNanos() / (1 + World.DRIFT_BOUND));
        return binding != null && binding.decisive.stream().anyMatch(closed -> closed.closedNanos <= latestNanos);
    }

    /** The store as the library uses it: an acknowledged renewal makes up for the connections lost before it. */
    LeaseStore checked(LeaseStore leases) {
        return new InterceptedStore(leases) {
            @Override
            protected <A> CompletionStage<A> intercept(Request request, Supplier<CompletionStage<A>> send) {
                Binding bound = binding;
                if (bound == null || request.operation() != Operation.RENEW) {
                    return send.get();
                }
                List<Connection> lostBefore = List.copyOf(bound.lost);
                return send.get().thenApply(answer -> {
                    if (answer instanceof Optional<?> ttl && ttl.isPresent()) {
                        bound.decisive.removeAll(lostBefore);
                    }
                    return answer;
                });
            }
        };
    }

    @Override
    protected <A> CompletionStage<A> intercept(Request request, Supplier<CompletionStage<A>> send) {
        return send.get();
    }

    @Override
    public LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        Binding bound = new Binding() {
            @Override
            void reportLoss() {
                listener.renewNow();
            }
        };
        binding = bound;
        listener.renewNow();
        return bound;
    }

    @Override
    public CompletionStage<Optional<Long>> renewStandby(long leaseId) {
        return renew(leaseId);
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        Binding bound = binding;
        if (bound == null) {
            return inner.renew(leaseId);
        }
        Connection used = bound.present == null ? bound.open() : bound.present;
        CompletionStage<Optional<Long>> answer =
                used.openAtStore ? inner.renew(leaseId) : inner.read(ANY_KEY).thenApply(reset -> Optional.empty());
        return answer.thenCompose(ttl -> {
            if (used.openAtStore && bound.present == used) {
                return CompletableFuture.completedFuture(store.bind(leaseId, used) ? ttl : Optional.<Long>empty());
            }
            notice(used, 0);
            return CompletableFuture.failedFuture(new StoreException("connection " + used.name + " was reset"));
        });
    }

    /** As {@link CasStore#keepConnection}. */
    LeaseBinding keepConnection(CasStore.ConnectionListener listener) {
        Binding bound = new Binding() {
            @Override
            void reportLoss() {
                listener.lost();
                process.deliver(RECONNECT_NANOS, () -> connect(this, listener));
            }
        };
        binding = bound;
        connect(bound, listener);
        return bound;
    }

    private void connect(Binding bound, CasStore.ConnectionListener listener) {
        inner.read(ANY_KEY).whenComplete((answer, failure) -> {
            if (binding == bound && failure == null) {
                listener.opened(bound.open().name);
            } else if (binding == bound) {
                process.deliver(RECONNECT_NANOS, () -> connect(bound, listener));
            }
        });
    }

    /** As {@link CasStore#closedAmong}. The answer is as old as the request. */
    CompletionStage<Set<String>> closedAmong(Set<String> names) {
        Set<String> closed = store.closedAmong(names);
        return inner.read(ANY_KEY).thenApply(answer -> closed);
    }
}
