package io.mandate.election.partition;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Registers a member under its name. The member leads an election of that name, and the value of its key is the
 * {@link MemberRecord}, which the other members read. While another process has the name, this process waits. After its
 * term has ended, the member campaigns again. Confined to the loop.
 */
final class MemberRegistration {
    /** Learns on the loop when the member becomes registered, and when it loses its registration. */
    interface Listener {
        /** Called when the member's record is in the store, so that the other members see this member. */
        void registered();

        void unregistered();
    }

    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(200), Duration.ofSeconds(2));

    private final LeaseStore store;
    private final Scheduler loop;
    private final RandomGenerator random;
    private final String name;
    private final Election election;
    private final MemberErrors errors;
    private final Listener listener;
    private MemberRecord record;
    private @Nullable Leadership leadership;
    private boolean registered;
    private boolean writing;
    private int failuresInARow;
    private boolean closed;

    /** @param name the name of {@code election}, whose leader has the member's name */
    MemberRegistration(
            LeaseStore store,
            Scheduler loop,
            RandomGenerator random,
            String name,
            Election election,
            MemberRecord record,
            MemberErrors errors,
            Listener listener) {
        this.store = store;
        this.loop = loop;
        this.random = random;
        this.name = name;
        this.election = election;
        this.record = record;
        this.errors = errors;
        this.listener = listener;
    }

    boolean isRegistered() {
        return registered;
    }

    /** Campaigns for the name. */
    void begin() {
        election.lead()
                .whenComplete((led, failure) -> loop.execute(() -> {
                    if (led != null && closed) {
                        led.release();
                    } else if (led != null) {
                        lead(led);
                    }
                }));
    }

    private void lead(Leadership led) {
        leadership = led;
        led.term().ended().thenAccept(why -> loop.execute(() -> termEnded(led)));
        write();
    }

    private void termEnded(Leadership ended) {
        if (leadership != ended) {
            return;
        }
        leadership = null;
        if (registered) {
            registered = false;
            listener.unregistered();
        }
        ended.release()
                .whenComplete((released, failure) -> loop.execute(() -> {
                    if (!closed) {
                        begin();
                    }
                }));
    }

    /** Tells the other members whether this member gives its partitions away. */
    void setDraining(boolean draining) {
        record = record.draining(draining);
        write();
    }

    /** Shows operators how many of this member's partitions wait for a thread. */
    void setNotBegun(int partitions) {
        record = record.notBegun(partitions);
        write();
    }

    /** Writes the record to the member's key, which the election created with the member's name as its value. */
    private void write() {
        Leadership led = leadership;
        if (led == null || writing) {
            return;
        }
        writing = true;
        MemberRecord written = record;
        ElectionQueue.first(store, name)
                .thenCompose(first ->
                        write(first, TermAccess.stateOf(led.term()).origin().creation(), written.text()))
                .whenComplete((done, failure) -> loop.execute(() -> {
                    writing = false;
                    if (failure == null) {
                        errors.solved("registration-failed");
                    } else {
                        errors.logUnlessStoreFailed("registration-failed", failure);
                    }
                    if (led == leadership && !Boolean.TRUE.equals(done)) {
                        loop.schedule(RETRIES.pause(failuresInARow++, random).toNanos(), this::write);
                        return;
                    }
                    failuresInARow = 0;
                    if (led != leadership || !written.equals(record)) {
                        write();
                    } else if (!registered) {
                        registered = true;
                        listener.registered();
                    }
                }));
    }

    /**
     * Writes the text to the first key of the election, if that key is this member's. Completes with true if the key
     * then has the text.
     */
    private CompletionStage<Boolean> write(Optional<Entry> first, long creation, String text) {
        if (first.isEmpty() || first.get().creation() != creation) {
            return CompletableFuture.completedFuture(false);
        }
        Entry own = first.get();
        return own.value().equals(text)
                ? CompletableFuture.completedFuture(true)
                : store.compareAndSet(own.key(), own.version(), text, own.leaseId())
                        .thenApply(CasResult.Written.class::isInstance);
    }

    /** Leaves the election, so that the member's name is free again. Completes when the member's key is deleted. */
    CompletableFuture<Void> close() {
        closed = true;
        Leadership led = leadership;
        leadership = null;
        if (led != null) {
            led.release();
        }
        return election.closeAsync();
    }
}
