package io.mandate.election.store.records;

import io.mandate.election.internal.stores.emulation.EmulationAccess;
import io.mandate.election.internal.stores.emulation.EmulationAccess.Parts;
import io.mandate.election.internal.stores.requests.PendingAnswers;
import io.mandate.election.internal.threads.OwnedThreads;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.time.SystemScheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A {@link LeaseStore} on top of a {@link CasStore}, which has no leases of its own.
 *
 * <p>A lease is a record that its holder changes at each renewal. Another client that waits for a key of the lease ends
 * the lease after it has seen the record unchanged for the TTL, by its own monotonic clock. Kubernetes' leader election
 * and the DynamoDB lock client also work in this way. Here, however, a lease ends only by compare-and-set, so a paused
 * holder that wakes cannot take back an ended lease (dynamodb-lock-client #62, #116).
 *
 * <p>A lease ends only while a client observes it. The candidate directly behind the leader checks the leader's lease
 * after each renewal, so a dead leader is replaced within 1.2 TTLs. The lease of that candidate lasts almost two TTLs,
 * and the leases of the other candidates last five TTLs, because their death need not be noticed at once. A client that
 * would not observe a lease for so long calls {@link #endIfAbandoned}.
 *
 * <p>Versions are unique within a directory, which consists of the keys that are equal up to their last slash. A list
 * has the keys of one directory, without the keys of its subdirectories. A watch polls the store, unless the store
 * reports changes itself; a watch that observes a leader notices a change after a third of the TTL.
 *
 * <p>If a lease ends while a key is being written with it, the write fails with a {@link StoreException}. The key then
 * does not exist, but the write may have replaced an earlier key of that name.
 *
 * <p>The first request tests whether the store enforces the conditions of writes. If the store does not, all requests
 * fail with a message that says so. This class is thread-safe, and runs one thread from the first request until it is
 * closed.
 *
 * @apiNote For integrations.
 */
public final class EmulatedLeases implements LeaseStore, RequestTimeout.Owner {
    /** How much the clocks of two machines may differ in speed, as a fraction. */
    private static final double DRIFT_BOUND_DEFAULT = 0.01;

    private static final double DRIFT_BOUND_MAX = 0.5;

    static {
        EmulationAccess.install(EmulatedLeases::new, leases -> leases.parts);
    }

    private final Parts parts;
    private final CasStore store;
    private final RequestTimeout timeout;
    private final Scheduler loop;
    private final StoreGuarantees guarantees;
    private final PendingAnswers pending;
    private final Records records;
    private final StoreProbe probe;
    private final Deletions deletions = new Deletions();
    private final Leases leases;
    private final AbandonedLeases abandoned;
    private final KeyWatches watches;
    private final Keys keys;

    /** Creates a lease store on the given store, for clocks whose speeds differ by at most one percent. */
    public EmulatedLeases(CasStore store) {
        this(store, DRIFT_BOUND_DEFAULT);
    }

    /**
     * Creates a lease store on the given store, with the given drift bound.
     *
     * @param store the underlying store, which is closed together with this object. Only this class may write to it
     * @param driftBound how much faster this machine's clocks may run than the clocks of a holder, as a fraction from 0
     *     to 0.5
     * @throws IllegalArgumentException if the drift bound is out of its bounds
     */
    public EmulatedLeases(CasStore store, double driftBound) {
        this(new Parts(
                store,
                new SystemScheduler(new OwnedThreads().named("mandate-emulated-leases")),
                driftBound,
                new SplittableRandom()));
    }

    private EmulatedLeases(Parts parts) {
        this.parts = parts;
        double driftBound = parts.driftBound();
        RandomGenerator random = parts.random();
        if (!(driftBound >= 0 && driftBound <= DRIFT_BOUND_MAX)) {
            throw new IllegalArgumentException("a drift bound of " + driftBound + " is not between 0 and "
                    + DRIFT_BOUND_MAX + ": clocks that differ by more are broken");
        }
        this.store = new CheckedCasStore(parts.store());
        this.timeout = parts.store() instanceof RequestTimeout.Owner owner
                ? owner.requestTimeout()
                : RequestTimeout.fixed(Duration.ZERO);
        this.loop = parts.loop();
        CasGuarantees promised = this.store.guarantees();
        this.guarantees = new StoreGuarantees(
                promised.store(),
                StoreGuarantees.Expiry.OBSERVER,
                promised.ttlMillisMin(),
                1,
                promised.failoverSafe(),
                true);
        this.pending = new PendingAnswers(promised.store());
        this.records = new Records(this.store, loop);
        this.probe = new StoreProbe(records, random);
        this.leases = new Leases(records, deletions, loop, driftBound, random);
        this.abandoned = new AbandonedLeases(leases, records, loop);
        this.watches = new KeyWatches(records, leases, loop, random);
        this.keys = watches.keys();
    }

    @Override
    public StoreGuarantees guarantees() {
        return guarantees;
    }

    /**
     * Returns the timeout of the underlying adapter, or a timeout of zero if the adapter is not a
     * {@link RequestTimeout.Owner}.
     */
    @Override
    public RequestTimeout requestTimeout() {
        return timeout;
    }

    /**
     * Tests whether the store wrongly accepts a conditional write that expects a version of a missing record, as some
     * S3-compatible servers do. Elections are still safe on such a store, because they delete no records. If the store
     * accepts the write, a small record stays behind.
     *
     * @return a stage with true if the store accepts the write; it fails with a {@link StoreException} if the store
     *     does not answer
     */
    public CompletionStage<Boolean> probeReplacementOfMissingRecord() {
        return ask(probe::replacesMissingRecord);
    }

    /**
     * Returns a read-only view of the store, for a tool that must not write to it. The other methods of this class may
     * write even when they only read, because they test the store and end the leases of dead holders.
     */
    public RecordReader reader() {
        return new RecordReader(parts.store());
    }

    private <A> CompletionStage<A> ask(Supplier<CompletionStage<A>> request) {
        return pending.track(() -> onLoop(request));
    }

    private <A> CompletionStage<A> askForLease(Supplier<CompletionStage<A>> request) {
        return pending.trackWithoutLimit(() -> onLoop(request));
    }

    /**
     * Sends a request from the loop, once the store has passed the {@link StoreProbe}. The request always runs as a new
     * task of the loop, so a caller that is on the loop never re-enters the step that is running.
     */
    private <A> CompletionStage<A> onLoop(Supplier<CompletionStage<A>> request) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        loop.execute(() -> probe.pass().thenCompose(passed -> request.get()).whenComplete((value, failure) -> {
            if (failure == null) {
                answer.complete(value);
            } else {
                answer.completeExceptionally(Causes.unwrap(failure));
            }
        }));
        return answer;
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        RequestLimits.requireKey(key);
        return ask(() -> keys.read(key));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        RequestLimits.requirePrefix(prefix);
        RequestLimits.requireLimit(limit);
        return ask(() -> {
            watches.pollWithRead();
            return keys.list(prefix).thenApply(all -> all.subList(0, Math.min(limit, all.size())));
        });
    }

    @Override
    public CompletionStage<List<Entry>> scan(List<String> prefixes) {
        prefixes.forEach(RequestLimits::requirePrefix);
        KeyScan scan = new KeyScan(records, loop, prefixes);
        CompletionStage<List<Entry>> found = ask(scan::run);
        found.whenComplete((entries, failure) -> scan.stop());
        return found;
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        RequestLimits.requireWrite(key, expectedVersion, value);
        return ask(() ->
                keys.compareAndSet(key, expectedVersion, value, leaseId).thenCompose(swap -> confirm(swap, leaseId)));
    }

    /**
     * Checks after a write that the key's lease is still alive, and fails otherwise. A lease that is alive after the
     * write was alive during the write, because an ended lease never comes back.
     */
    private CompletionStage<CasResult> confirm(CasResult swap, long leaseId) {
        if (leaseId == 0 || !(swap instanceof CasResult.Written written) || leases.hasTimeLeftHere(leaseId)) {
            return CompletableFuture.completedFuture(swap);
        }
        return leases.hasEnded(leaseId).thenApply(ended -> {
            if (ended) {
                throw new StoreException("lease " + Long.toHexString(leaseId) + " ended while "
                        + written.entry().key() + " was written with it to " + guarantees.store()
                        + ": the key is gone; ask for another lease");
            }
            return swap;
        });
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        RequestLimits.requireKey(key);
        return ask(() -> keys.delete(key, creation));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        RequestLimits.requireTtl(ttlMillis, guarantees);
        timeout.granting(ttlMillis);
        return askForLease(() -> leases.grant(ttlMillis));
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return askForLease(() -> renew(leaseId, Holder.LEADING));
    }

    @Override
    public CompletionStage<Optional<Long>> renewStandby(long leaseId) {
        return askForLease(() -> renew(leaseId, watches.observesLeader() ? Holder.NEXT : Holder.WAITING));
    }

    /**
     * Renews a lease, and then deletes again those of its keys that were deleted in an earlier epoch (see
     * {@link Deletions}). This is done here because the first renewal after a failover finds the new epoch. The renewal
     * does not wait for these deletions.
     */
    private CompletionStage<Optional<Long>> renew(long leaseId, Holder holder) {
        return leases.renew(leaseId, holder).thenApply(ttl -> {
            ttl.ifPresent(timeout::renewed);
            for (Deletions.Deletion deletion : deletions.of(leaseId)) {
                if (deletion.epoch() < leases.epoch()) {
                    keys.delete(deletion.key(), deletion.creation()).thenRun(() -> deletions.repeated(deletion));
                }
            }
            return ttl;
        });
    }

    @Override
    public LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        return new BoundLease(leases, loop, lease.leaseId(), graceMillis, listener).open(store, lease.ttlMillis());
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return askForLease(() -> leases.revoke(leaseId));
    }

    @Override
    public CompletionStage<Boolean> endIfAbandoned(long leaseId) {
        return ask(() -> abandoned.endIfAbandoned(leaseId));
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        RequestLimits.requirePrefix(prefix);
        AtomicBoolean closed = new AtomicBoolean();
        CompletableFuture<Watch> begun = new CompletableFuture<>();
        loop.execute(() -> begun.complete(watches.watch(prefix, () -> {
            if (!closed.get()) {
                changed.run();
            }
        })));
        return () -> {
            closed.set(true);
            begun.thenAccept(Watch::close);
        };
    }

    @Override
    public void close() {
        pending.close();
        store.close();
        loop.close();
    }

    @Override
    public boolean isClosed() {
        return pending.isClosed();
    }
}
