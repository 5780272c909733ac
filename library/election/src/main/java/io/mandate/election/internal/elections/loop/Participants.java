package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.threads.FutureAfterWork;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the participants of a runtime when the runtime is closed or the JVM shuts down, so that the next leaders start
 * at once and not a TTL later. Thread-safe.
 */
final class Participants {
    private static final Logger LOG = LoggerFactory.getLogger(Participants.class);

    /** How long the shutdown hook waits before it interrupts work. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(25);

    /** How long it waits afterwards. By default, Kubernetes kills a process 30 s after SIGTERM. */
    private static final Duration CLEAN_UP_MAX = Duration.ofSeconds(4);

    private static final String REMEDY = "let the work return when Term.resignRequested completes";

    private final boolean hasHook;
    private final Set<Participant> open = new LinkedHashSet<>();
    private @Nullable Thread hook;
    private @Nullable CompletableFuture<Void> closing;

    /**
     * Creates an empty registry.
     *
     * @param hasHook whether to install a JVM shutdown hook when the first participant that leaves at shutdown is added
     */
    Participants(boolean hasHook) {
        this.hasHook = hasHook;
    }

    static IllegalStateException runtimeClosed() {
        return new IllegalStateException("the election runtime is closed: create another one, and choose it by"
                + " runtime(…) on the builders of elections and workloads");
    }

    synchronized void requireOpen() {
        if (closing != null) {
            throw runtimeClosed();
        }
    }

    /**
     * Registers a participant.
     *
     * @throws IllegalStateException if the runtime is closed; the participant is closed then
     */
    void add(Participant participant) {
        synchronized (this) {
            if (closing == null) {
                if (hasHook && hook == null && participant.leavesAtShutdown()) {
                    hook = addHook();
                }
                open.add(participant);
                return;
            }
        }
        participant.closeAsync();
        throw runtimeClosed();
    }

    synchronized void remove(Participant participant) {
        open.remove(participant);
    }

    synchronized boolean has(String name) {
        return open.stream().anyMatch(participant -> participant.name().equals(name));
    }

    private Thread addHook() {
        Thread added = new Thread(this::leaveAtShutdown, "mandate-shutdown");
        // The hook must not retain the class loader of the application that began the first election.
        added.setContextClassLoader(Participants.class.getClassLoader());
        Runtime.getRuntime().addShutdownHook(added);
        return added;
    }

    private void leaveAtShutdown() {
        leaveWithin(DRAIN_MAX, CLEAN_UP_MAX);
    }

    /** Closes the participants, interrupts work that outlasts the first wait, and waits for its clean-up. */
    void leaveWithin(Duration drain, Duration cleanUp) {
        CompletableFuture<Void> left = closeAll(leavingAtShutdown());
        if (completesWithin(left, drain)) {
            return;
        }
        List<String> interrupted = leavingAtShutdown().stream()
                .filter(late -> late.interrupt().getAsBoolean())
                .map(Participant::name)
                .toList();
        if (!interrupted.isEmpty()) {
            LOG.warn(
                    "shutdown-interrupts work-of=\"{}\" after={} remedy=\"{}\"",
                    LogText.escaped(interrupted),
                    drain,
                    REMEDY);
        }
        if (interrupted.isEmpty() || !completesWithin(left, cleanUp)) {
            LOG.warn(
                    "shutdown-did-not-wait for=\"{}\" remedy=\"{}\"",
                    LogText.escaped(
                            leavingAtShutdown().stream().map(Participant::name).toList()),
                    REMEDY);
        }
    }

    private static boolean completesWithin(CompletableFuture<Void> left, Duration time) {
        try {
            left.get(time.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException | ExecutionException | TimeoutException late) {
            return false;
        }
    }

    synchronized boolean interruptAll() {
        return open.stream().filter(each -> each.interrupt().getAsBoolean()).count() > 0;
    }

    /** Returns the participants that the end of the JVM waits for. */
    synchronized List<Participant> leavingAtShutdown() {
        return hook == null
                ? List.of()
                : open.stream().filter(Participant::leavesAtShutdown).toList();
    }

    /**
     * Closes all participants. If a participant's own work waits for the returned future, the wait throws an
     * {@link IllegalStateException}, because it would deadlock.
     *
     * @param afterwards runs once, when all have left and before the future completes
     */
    CompletableFuture<Void> closeAsync(Runnable afterwards) {
        List<Participant> leaving;
        CompletableFuture<Void> closed;
        synchronized (this) {
            if (closing != null) {
                return closing.copy();
            }
            leaving = List.copyOf(open);
            closed = new FutureAfterWork<>(call -> requireOtherThread(leaving, call));
            closing = closed;
        }
        closeAll(leaving).whenComplete((left, failure) -> {
            afterwards.run();
            forgetAll();
            closed.complete(null);
        });
        return closed.copy();
    }

    private static CompletableFuture<Void> closeAll(Collection<Participant> leaving) {
        return CompletableFuture.allOf(
                leaving.stream().map(Participant::closeAsync).toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Prevents a deadlock in a call that waits for the participants' work.
     *
     * @throws IllegalStateException if the work of a participant calls this method
     */
    void requireOtherThread(String call) {
        List<Participant> all;
        synchronized (this) {
            all = List.copyOf(open);
        }
        requireOtherThread(all, call);
    }

    private static void requireOtherThread(List<Participant> participants, String call) {
        participants.forEach(participant -> participant.requireOtherThread().accept(call));
    }

    private synchronized void forgetAll() {
        open.clear();
        if (hook != null) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException shuttingDown) {
                // The JVM is already shutting down, so the hook cannot be removed. It will find nothing to close.
            }
            hook = null;
        }
    }
}
