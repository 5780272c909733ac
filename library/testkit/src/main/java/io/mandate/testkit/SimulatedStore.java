package io.mandate.testkit;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A linearizable store that runs in {@link VirtualTime} behind an unreliable network, for deterministic simulations.
 * The same seed always gives the same run.
 *
 * <pre>{@code
 * VirtualTime time = new VirtualTime();
 * SimulatedStore store = new SimulatedStore(time, seed);
 * store.faults(StoreFaults.SOME);
 * VirtualScheduler process = new VirtualScheduler(time, "host-7", 0.99);
 * LeaseStore connection = store.client(process);
 * }</pre>
 *
 * <p>Each simulated process has its own connection ({@link #client}), whose requests, responses and watches are subject
 * to the current {@link StoreFaults}. The store's clock is the simulation's true time. The methods whose names begin
 * with {@code operator} take effect immediately, and methods such as {@link #entries} return the store's actual state
 * without a simulated request.
 *
 * <p>Use this class only on the thread that runs the simulation.
 *
 * @apiNote For applications.
 */
public final class SimulatedStore {
    static final StoreGuarantees GUARANTEES =
            new StoreGuarantees("the simulated store", StoreGuarantees.Expiry.STORE, 100, 1, true, true);

    private final VirtualTime time;
    private final RandomGenerator random;
    private final MemoryKeyspace keyspace = new MemoryKeyspace(this::changed);
    private final Set<SimulatedWatch> watches = new LinkedHashSet<>();
    private StoreFaults faults = StoreFaults.NONE;
    private long awayUntilNanos;
    private long watchesStalledUntilNanos;
    private long expiryCheckNanos = Long.MAX_VALUE;

    /** Creates an empty store with a reliable network. The seed determines all of the store's random choices. */
    public SimulatedStore(VirtualTime time, long seed) {
        this.time = time;
        this.random = new SplittableRandom(seed);
    }

    /** Returns a new in-memory store that runs in real time, for unit tests of code that uses the library. */
    public static InMemoryStore inMemory() {
        return new InMemoryStore();
    }

    /**
     * Opens a connection for a process. Responses and watch notifications are delivered only while the process is not
     * paused, and outside its event loop.
     */
    public SimulatedConnection client(VirtualScheduler process) {
        return new SimulatedConnection(this, process);
    }

    /** Sets the faults that apply from now on. */
    public void faults(StoreFaults next) {
        faults = next;
    }

    StoreFaults faults() {
        return faults;
    }

    /** Makes the store violate its contract in the given way, to verify that a test detects the fault. */
    public void plant(PlantedStoreFault fault) {
        keyspace.plant(fault);
    }

    /**
     * Makes the store unavailable for the given duration. Afterwards every lease has at least its full TTL again,
     * because the store may have missed renewals.
     */
    public void goAway(Duration duration) {
        awayUntilNanos = Math.max(awayUntilNanos, time.nanos() + duration.toNanos());
        keyspace.expire(time.nanos());
        keyspace.restartLeases(awayUntilNanos);
    }

    boolean isAway() {
        return time.nanos() < awayUntilNanos;
    }

    /** Holds back all watch notifications for the given duration, and then notifies each watch once. */
    public void stallWatches(Duration duration) {
        watchesStalledUntilNanos = Math.max(watchesStalledUntilNanos, time.nanos() + duration.toNanos());
        watches.forEach(SimulatedWatch::callOnceWhenPossible);
    }

    long watchesStalledUntilNanos() {
        return watchesStalledUntilNanos;
    }

    /** Breaks all open watches, so that they are never notified again. */
    public void loseWatches() {
        watches.clear();
    }

    /** Revokes a lease, as an operator might. */
    public void operatorRevokes(long leaseId) {
        keyspace.revoke(leaseId, time.nanos());
    }

    /**
     * Deletes a key, as an operator might.
     *
     * @return whether the key existed
     */
    public boolean operatorDeletes(String key) {
        Optional<Entry> present = keyspace.read(key, time.nanos());
        return present.isPresent() && keyspace.delete(key, present.get().creation(), time.nanos());
    }

    /** Writes a key without a lease, as an operator or another program might, and returns the new entry. */
    public Entry operatorWrites(String key, String value) {
        long version = keyspace.read(key, time.nanos()).map(Entry::version).orElse(0L);
        if (keyspace.compareAndSet(key, version, value, 0, time.nanos()) instanceof CasResult.Written written) {
            return written.entry();
        }
        throw new AssertionError("a write without a lease at the present version was refused: " + key);
    }

    /** Returns the entries whose keys begin with a prefix, in the order of their creation. */
    public List<Entry> entries(String prefix) {
        return keyspace.list(prefix, Integer.MAX_VALUE, time.nanos());
    }

    /** Returns the ids of the leases that have not ended. */
    public List<Long> leases() {
        return keyspace.leases(time.nanos());
    }

    /** Returns whether a lease exists and has not ended. */
    public boolean lives(long leaseId) {
        return keyspace.lives(leaseId, time.nanos());
    }

    /** Returns the revision of the last write. */
    public long revision() {
        return keyspace.revision();
    }

    VirtualTime time() {
        return time;
    }

    RandomGenerator random() {
        return random;
    }

    boolean happens(double fraction) {
        return fraction > 0 && random.nextDouble() < fraction;
    }

    long nanosUpTo(long most) {
        return most == 0 ? 0 : random.nextLong(most + 1);
    }

    long latencyNanos() {
        StoreFaults.Latency latency = faults.latency();
        return nanosUpTo(latency.nanosMax()) + (happens(latency.slow()) ? nanosUpTo(latency.slowNanosMax()) : 0);
    }

    /** The keyspace, for requests that have arrived. */
    MemoryKeyspace keyspace() {
        return keyspace;
    }

    LeaseGrant grant(long ttlMillis) {
        LeaseGrant granted = keyspace.grant(ttlMillis, nanosUpTo(faults.expiryNanosMax()), time.nanos());
        scheduleExpiryCheck();
        return granted;
    }

    Optional<Long> renew(long leaseId) {
        return keyspace.renew(leaseId, nanosUpTo(faults.expiryNanosMax()), time.nanos());
    }

    /** Ends expired leases even without requests, so that watches are notified. */
    private void scheduleExpiryCheck() {
        long nextNanos = keyspace.nextExpiryNanos();
        if (nextNanos < expiryCheckNanos) {
            expiryCheckNanos = nextNanos;
            time.after(nextNanos - time.nanos(), () -> {
                expiryCheckNanos = Long.MAX_VALUE;
                keyspace.expire(time.nanos());
                scheduleExpiryCheck();
            });
        }
    }

    void add(SimulatedWatch watch) {
        watches.add(watch);
    }

    void remove(SimulatedWatch watch) {
        watches.remove(watch);
    }

    private void changed(String key) {
        watches.forEach(watch -> watch.changed(key));
    }
}
