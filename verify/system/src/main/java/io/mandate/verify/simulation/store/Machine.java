package io.mandate.verify.simulation.store;

import io.mandate.server.raft.host.RaftDriver;
import io.mandate.verify.simulation.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A machine with a disk and a node, which crashes, stands still, and comes back with what its disk has. */
final class Machine {
    /** How much quicker or slower a clock may run. */
    static final double DRIFT_MAX = 0.005;

    static final int PORT = 2380;

    private static final long STOP_NANOS_MAX = 2_500_000_000L;

    /** The disk has no power. */
    private static final class PowerCut extends RuntimeException {
        private static final long serialVersionUID = 1;

        PowerCut() {
            super("the power is cut", null, false, false);
        }
    }

    private final Environment environment;
    private final long id;
    private final boolean founder;
    private final Map<Long, InetSocketAddress> members = new TreeMap<>();
    private final double clockRate;
    private final long clockOffsetNanos;
    private final SimulatedDisk disk = new SimulatedDisk();
    private boolean initialized;
    private long diskCallsLeft = Long.MAX_VALUE;
    private boolean powered = true;
    private boolean retired;
    private @Nullable NodeProcess process;
    private long pausedUntilNanos;
    private final List<Pause> pauses = new ArrayList<>();

    private record Pause(long fromNanos, long untilNanos) {}

    /**
     * Creates a machine.
     *
     * @param members the ids of all members that are known to it
     * @param founder whether the cluster begins with it; otherwise the others have added it
     */
    Machine(Environment environment, long id, Set<Long> members, boolean founder) {
        this.environment = environment;
        this.id = id;
        this.founder = founder;
        members.forEach(member -> this.members.put(member, address(member)));
        this.members.put(id, address(id));
        this.clockRate = 1 + DRIFT_MAX * (2 * environment.random.nextDouble() - 1);
        this.clockOffsetNanos = environment.random.nextLong() >> 2;
        try {
            for (String directory : List.of("/data", "/data/log", "/data/snapshots")) {
                Files.createDirectory(disk.getPath(directory));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        disk.beforeEachCall(this::diskCalled);
    }

    static String peerUrl(long member) {
        return "http://node-" + member + ":" + PORT;
    }

    private static InetSocketAddress address(long member) {
        return InetSocketAddress.createUnresolved("node-" + member, PORT);
    }

    /** The addresses of the members that the node knows at its start, by id. */
    Map<Long, InetSocketAddress> members() {
        return members;
    }

    boolean isFounder() {
        return founder;
    }

    private void diskCalled() {
        if (diskCallsLeft == 0) {
            powered = false;
            environment.timeline.in(0, this::losePower);
            throw new PowerCut();
        }
        diskCallsLeft--;
    }

    /** Whether the disk works. */
    boolean hasPower() {
        return powered;
    }

    long id() {
        return id;
    }

    SimulatedDisk disk() {
        return disk;
    }

    Path data() {
        return disk.getPath("/data");
    }

    /** Whether a node has created its log on the disk. */
    boolean isInitialized() {
        return initialized;
    }

    void initialize() {
        initialized = true;
    }

    /** The machine's monotonic clock. */
    long clockNanos() {
        return clockOffsetNanos + (long) (environment.timeline.nowNanos() * clockRate);
    }

    /** The running node, if there is one. */
    @Nullable
    NodeProcess process() {
        return process;
    }

    /** Starts a node, if none runs. */
    void start() {
        if (process != null || retired) {
            return;
        }
        environment.tell(this, "starts");
        powered = true;
        try {
            NodeProcess starting = new NodeProcess(environment, this);
            process = starting;
            environment.runOn(this, starting::start);
        } catch (RuntimeException | AssertionError failed) {
            if (powered) {
                environment.timeline.violated("Recovery", this + " cannot start: " + failed);
            }
        }
    }

    /** The power is cut when the node has used the disk so often, perhaps in the middle of a write. */
    void losePowerAfter(long diskCalls) {
        diskCallsLeft = diskCalls;
    }

    /** Nothing more happens to the machine, and it runs. */
    void heal() {
        diskCallsLeft = Long.MAX_VALUE;
        start();
    }

    /** The node hands over what it leads, completes the writes that it has held, fails the rest, and ends. */
    void stop() {
        NodeProcess stopping = process;
        if (stopping != null) {
            environment.tell(this, "stops");
            later(stopping, STOP_NANOS_MAX, this::kill);
            RaftDriver driver = stopping.driver();
            stopping.loop()
                    .execute(() -> driver.handOver()
                            .thenCompose(done -> driver.drain())
                            .thenCompose(done -> driver.stop())
                            .thenRun(() -> later(stopping, 0, this::kill)));
        }
    }

    /** The node was removed from the cluster, and ends for ever. */
    void retire() {
        retired = true;
        kill();
    }

    /** The process ends, and what it has written stays. */
    void kill() {
        end("is killed", true);
    }

    /** What was not forced may be lost, and nobody is told that the node is gone. */
    void losePower() {
        end("loses power", false);
        powered = false;
        diskCallsLeft = Long.MAX_VALUE;
        disk.powerFailed(environment.random);
    }

    private void end(String how, boolean noticed) {
        NodeProcess ended = process;
        if (ended != null) {
            environment.tell(this, how);
            process = null;
            environment.machines().forEach(other -> {
                NodeProcess running = other.process;
                if (running != null) {
                    running.network().ended(ended, noticed);
                }
            });
        }
    }

    void pause(long nanos) {
        environment.tell(this, "stands still for " + nanos / 1_000_000 + " ms");
        long nowNanos = environment.timeline.nowNanos();
        if (nowNanos >= pausedUntilNanos) {
            pausedUntilNanos = nowNanos + nanos;
            pauses.add(new Pause(nowNanos, pausedUntilNanos));
        }
    }

    /** How long the machine has stood still since then, without as much of each time as a node may not notice. */
    long noticedPausesNanos(long sinceNanos, long unnoticedNanosMax) {
        return pauses.stream()
                .filter(pause -> pause.fromNanos >= sinceNanos && pause.untilNanos <= environment.timeline.nowNanos())
                .mapToLong(pause -> Math.max(0, pause.untilNanos - pause.fromNanos - unnoticedNanosMax))
                .sum();
    }

    /** Runs a part of a process after some time, unless the process has ended by then, and not while it is paused. */
    void later(NodeProcess owner, long nanos, Runnable action) {
        environment.timeline.in(nanos, () -> {
            if (owner == process) {
                long pausedNanos = pausedUntilNanos - environment.timeline.nowNanos();
                if (pausedNanos > 0) {
                    later(owner, pausedNanos, action);
                } else {
                    owner.run(action);
                }
            }
        });
    }

    /** The real time that passes during a time of the machine's clock. */
    long realNanos(long clockNanos) {
        return (long) Math.ceil(clockNanos / clockRate);
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
