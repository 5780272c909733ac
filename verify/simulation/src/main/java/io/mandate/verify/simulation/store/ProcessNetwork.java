package io.mandate.verify.simulation.store;

import io.mandate.server.meter.TransportMeters;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a process to the others, in virtual time. Messages can be lost, repeated and reordered. A call
 * arrives once; if it or its answer is lost, so is the connection, as soon as that is noticed.
 */
final class ProcessNetwork implements PeerNetwork {
    private static final long MILLIS = 1_000_000;
    private static final long RETRY_NANOS_MAX = 500 * MILLIS;

    /** How soon the end of a process is noticed whose machine closes its connections, and of one that has no power. */
    private static final long CLOSED_NANOS_MAX = 10 * MILLIS;

    private static final long SILENT_NANOS_MAX = 3_000 * MILLIS;

    private record Destination(int group, int kind) {}

    private record Call(CompletableFuture<byte[]> response, Future<?> timeout) {}

    /** A connection, or the attempt to establish one. */
    private static final class Link {
        @Nullable
        NodeProcess other;

        final Set<Call> calls = new LinkedHashSet<>();
    }

    private final Environment environment;
    private final Machine machine;
    private final NodeProcess process;
    private final TransportMeters meters;
    private final Map<Long, Link> links = new TreeMap<>();
    private final Map<Destination, CallHandler> handlers = new HashMap<>();

    ProcessNetwork(Environment environment, Machine machine, NodeProcess process) {
        this.environment = environment;
        this.machine = machine;
        this.process = process;
        machine.options().peers().keySet().stream()
                .filter(member -> member != machine.id())
                .forEach(member -> links.put(member, new Link()));
        this.meters = new TransportMeters(links.keySet());
    }

    /** Connects to all others. */
    void connect() {
        links.keySet().forEach(member -> connectIn(environment.random.nextLong(5 * MILLIS), member));
    }

    private void connectIn(long nanos, long member) {
        machine.later(process, nanos, () -> connect(member));
    }

    private void connect(long member) {
        Link link = links.get(member);
        if (link == null) {
            return; // it is no member any more
        }
        Machine remote = environment.machine(member);
        NodeProcess other = remote == null ? null : remote.process();
        boolean cut = environment.isCut(machine.id(), member) || environment.isCut(member, machine.id());
        if (other != null && !cut && other.driver().peers().isRemoved(machine.id())) {
            machine.retire();
            return;
        }
        if (other != null && !cut && other.driver().peers().mayConnect(machine.id())) {
            other.driver().peers().isAt(machine.id(), machine.peerUrl());
            link.other = other;
            process.driver().execute(() -> process.driver().connected(member));
            return;
        }
        if (other == null && !cut && remote != null && remote.hasPower()) {
            process.driver().execute(() -> process.driver().died(member)); // its port is closed
        }
        connectIn(20 * MILLIS + environment.random.nextLong(RETRY_NANOS_MAX), member);
    }

    /**
     * Another process has ended, or has closed the connection.
     *
     * @param closed whether its machine closes the connections, and does not just fall silent
     */
    void ended(NodeProcess other, boolean closed) {
        Link link = links.get(other.machine().id());
        if (link != null && link.other == other) {
            loseIn(environment.random.nextLong(closed ? CLOSED_NANOS_MAX : SILENT_NANOS_MAX), other);
        }
    }

    private void loseIn(long nanos, NodeProcess other) {
        machine.later(process, nanos, () -> {
            long member = other.machine().id();
            Link link = links.get(member);
            if (link != null && link.other == other) {
                lose(link);
                connectIn(0, member);
            }
        });
    }

    private static void lose(Link link) {
        link.other = null;
        List.copyOf(link.calls).forEach(call -> fail(link, call, "the connection is lost"));
    }

    private static void fail(Link link, Call call, String reason) {
        if (link.calls.remove(call)) {
            call.timeout().cancel(false);
            call.response().completeExceptionally(new TransportException(reason));
        }
    }

    @Override
    public boolean isConnected(long member) {
        Link link = links.get(member);
        return link != null && link.other != null;
    }

    @Override
    public int connected() {
        return (int) links.values().stream().filter(link -> link.other != null).count();
    }

    @Override
    public void changeMembers(Map<Long, List<InetSocketAddress>> others) {
        for (long member : List.copyOf(links.keySet())) {
            if (!others.containsKey(member)) {
                requireLeaving(member);
                lose(Objects.requireNonNull(links.remove(member)));
            }
        }
        for (Machine other : environment.machines()) {
            NodeProcess disconnected = other.process();
            if (disconnected != null && disconnected != process && !others.containsKey(other.id())) {
                disconnected.network().ended(process, true);
            }
        }
        for (long member : new TreeMap<>(others).keySet()) {
            if (links.putIfAbsent(member, new Link()) == null) {
                connectIn(0, member);
            }
        }
    }

    /** A node keeps the members that it has begun with, also while it catches up on a log that names earlier ones. */
    private void requireLeaving(long dropped) {
        if (machine.options().peers().containsKey(dropped) && !environment.askedToLeave.contains(dropped)) {
            environment.timeline.violated(
                    "No Member Dropped", "node " + machine.id() + " gives up its connection to member " + dropped);
        }
    }

    @Override
    public void handleJoins(CallHandler handler) {
        // A new member starts when it was added, and does not ask for its place.
    }

    @Override
    public void handle(int group, int kind, CallHandler handler) {
        handlers.put(new Destination(group, kind), handler);
    }

    @Override
    public CompletableFuture<byte[]> call(long member, int group, int kind, byte[] request, long timeoutMillis) {
        Link link = links.get(member);
        NodeProcess other = link == null ? null : link.other;
        if (link == null || other == null) {
            return CompletableFuture.failedFuture(new TransportException("not connected to node " + member, true));
        }
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        Call[] call = new Call[1];
        Future<?> timeout = process.loop()
                .schedule(
                        () -> fail(link, call[0], "no response within " + timeoutMillis + " ms"),
                        timeoutMillis * MILLIS);
        call[0] = new Call(response, timeout);
        link.calls.add(call[0]);
        Runnable lost = () -> loseIn(environment.random.nextLong(SILENT_NANOS_MAX), other);
        boolean part = kind == PeerMessages.SNAPSHOT_PART;
        deliver(
                other,
                part ? environment.sendPart(machine, other.machine()) : 0,
                lost,
                () -> other.network()
                        .answer(new Destination(group, kind), request)
                        .whenComplete((answer, failure) -> other.network().deliver(process, 0, lost, () -> {
                            if (failure != null) {
                                fail(link, call[0], String.valueOf(failure.getMessage()));
                            } else if (link.calls.remove(call[0])) {
                                timeout.cancel(false);
                                response.complete(answer);
                            }
                        })));
        return response;
    }

    private CompletableFuture<byte[]> answer(Destination destination, byte[] request) {
        CallHandler handler = handlers.get(destination);
        try {
            return handler == null
                    ? CompletableFuture.failedFuture(new TransportException("no handler for " + destination))
                    : handler.handle(request);
        } catch (IllegalArgumentException | IllegalStateException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** Runs something on the loop of another process, after the way there. */
    private void deliver(NodeProcess other, long transferNanos, Runnable lost, Runnable arrival) {
        long sendingNanos = process.loop().blockedNanos() + transferNanos;
        environment.deliver(
                machine.id(),
                other.machine().id(),
                sendingNanos,
                ifSent(sendingNanos, () -> other.loop().execute(arrival)),
                lost);
    }

    /** Nothing arrives if the process ends while its loop is still blocked, or in the middle of a transfer. */
    private Runnable ifSent(long sendingNanos, Runnable arrival) {
        long sentNanos = environment.timeline.nowNanos() + sendingNanos;
        return () -> {
            if (process.ranUntil(sentNanos)) {
                arrival.run();
            }
        };
    }

    @Override
    public ByteBuf frame() {
        return Unpooled.buffer();
    }

    @Override
    public boolean send(long member, ByteBuf messages) {
        Link link = links.get(member);
        NodeProcess other = link == null ? null : link.other;
        if (other == null) {
            return false;
        }
        environment.deliverUnreliably(
                machine.id(),
                member,
                process.loop().blockedNanos(),
                ifSent(process.loop().blockedNanos(), () -> other.loop().execute(() -> arrive(other, messages))));
        return true;
    }

    private void arrive(NodeProcess other, ByteBuf messages) {
        other.driver().receive(machine.id(), messages.duplicate());
        environment.frames().received(process, other, messages.duplicate());
    }

    @Override
    public TransportMeters meters() {
        return meters;
    }
}
