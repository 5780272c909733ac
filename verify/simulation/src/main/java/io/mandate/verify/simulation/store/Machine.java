package io.mandate.verify.simulation.store;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.log.FailedLogException;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.host.RaftDriver;
import io.mandate.verify.simulation.disk.DiskDamage;
import io.mandate.verify.simulation.disk.LogDirectory;
import io.mandate.verify.simulation.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A machine with a disk and a node, which crashes, stands still, and comes back with what its disk has. */
final class Machine {
    /** How much quicker or slower a clock may run. */
    static final double DRIFT_MAX = 0.005;

    static final int PORT = 2380;

    /** Longer than any seed. */
    static final long FOR_GOOD = 3_600_000_000_000L;

    private static final long STOP_NANOS_MAX = 2_500_000_000L;

    /** How a node reports an exception that it did not expect. */
    private static final Pattern BUG = Pattern.compile("(java|io)\\.[\\w.$]+(Exception|Error)\\b");

    /** The disk has no power. */
    private static final class PowerCut extends RuntimeException {
        private static final long serialVersionUID = 1;

        PowerCut() {
            super("the power is cut", null, false, false);
        }
    }

    private final Environment environment;
    private final long id;
    private final boolean initialMember;
    private final ReplicaOptions options;
    private final double clockRate;
    private final long clockOffsetNanos;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final DiskDamage damage = new DiskDamage(disk);
    private final DiskHealth health;
    private boolean initialized;
    private boolean damaged;
    private boolean refusesToStart;
    private long diskCallsLeft = Long.MAX_VALUE;
    private boolean powered = true;
    private boolean retired;
    private @Nullable NodeProcess process;
    private long downUntilNanos;
    private long pausedUntilNanos;
    private final List<Pause> pauses = new ArrayList<>();

    private record Pause(long fromNanos, long untilNanos) {}

    /**
     * Creates a machine.
     *
     * @param members the peer URLs of all members that are known to it, by id, with its own
     * @param initialMember whether the cluster begins with it; otherwise the others have added it
     */
    Machine(Environment environment, long id, Map<Long, String> members, boolean initialMember) {
        this.environment = environment;
        this.id = id;
        this.initialMember = initialMember;
        this.health = new DiskHealth(environment);
        Map<Long, InetSocketAddress> addresses = new TreeMap<>();
        members.forEach((member, url) -> addresses.put(member, ClusterMember.address(url)));
        this.options = new ReplicaOptions(
                "node " + id,
                environment.origin.generation() + 1L,
                id,
                addresses,
                Objects.requireNonNull(addresses.get(id)),
                disk.getPath("/data"),
                false,
                environment.settings,
                "http",
                null);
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
        disk.beforeEachChange(health::beforeChange);
    }

    static String peerUrl(long member) {
        return "http://node-" + member + ":" + PORT;
    }

    String peerUrl() {
        return options.peerUrl(options.ownAddress());
    }

    /** What the node knows at its start. */
    ReplicaOptions options() {
        return options;
    }

    boolean isInitialMember() {
        return initialMember;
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

    DiskDamage damage() {
        return damage;
    }

    DiskHealth health() {
        return health;
    }

    /** A node whose files are damaged may end, and may refuse to start. */
    void setDamaged(boolean fromNowOn) {
        damaged = fromNowOn;
    }

    boolean isDamaged() {
        return damaged;
    }

    boolean refusesToStart() {
        return refusesToStart;
    }

    /** Whether a node has created its log on the disk. */
    boolean isInitialized() {
        return initialized;
    }

    /** @param beforeFsync runs before each fsync of a file */
    SegmentLog openLog(Runnable beforeFsync) {
        SegmentLog log = openLogOn(disk, beforeFsync);
        initialized = true;
        return log;
    }

    /** @param files the machine's disk, or a copy of it */
    SegmentLog openLogOn(SimulatedDisk files, Runnable beforeFsync) {
        try {
            return new SegmentLog(
                    new LogDirectory(files, "/data/log", beforeFsync),
                    new SegmentLogOptions(
                            environment.settings.groups(), (16 << 10) + environment.entryBytesMax, 2, !initialized));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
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

    /** Of the running node's replica of a group. */
    Optional<ReplicaStatus> status(int group) {
        return Optional.ofNullable(process)
                .map(running -> running.driver().replicas().get(group).status());
    }

    /** Whether the running node holds that it leads a group. */
    boolean leads(int group) {
        return status(group).filter(ReplicaStatus::isLeader).isPresent();
    }

    /** Calls the node, if it runs, from another thread of its process. */
    void call(int group, Consumer<NodeProcess.Group> request) {
        NodeProcess called = process;
        if (called != null) {
            long nanos = environment.random.nextLong(environment.conditions().delayNanosMax());
            later(called, nanos, () -> request.accept(called.group(group)));
        }
    }

    /** Starts a node, if none runs. */
    void start() {
        if (process != null || retired || refusesToStart || health.hangs() || isKeptDown()) {
            return;
        }
        environment.tell(this, "starts");
        powered = true;
        health.started();
        try {
            NodeProcess starting = new NodeProcess(environment, this);
            process = starting;
            environment.runOn(this, starting::start);
        } catch (RuntimeException | AssertionError failed) {
            if (powered) {
                notStarted(failed);
            }
        }
    }

    private void notStarted(Throwable failed) {
        if (damaged && failed instanceof DamagedFileException) {
            refusesToStart = true;
            end("refuses to start: " + failed.getMessage(), true);
        } else if (health.fails() && (failed instanceof UncheckedIOException || failed instanceof FailedLogException)) {
            end("cannot start: " + failed.getMessage(), true);
        } else {
            environment.timeline.violated("Recovery", this + " cannot start: " + failed);
        }
    }

    /** A node has given up. Only a faulty disk is a reason for that, and it must say so. */
    void failed(NodeProcess failed, String reason) {
        if (!powered) {
            return;
        }
        if ((damaged || health.hasFailed()) && !BUG.matcher(reason).lookingAt()) {
            later(failed, 0, () -> end("ends: " + reason, true));
        } else {
            environment.timeline.violated("No Failure", this + " failed: " + reason);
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

    /**
     * The node hands over what it leads, completes the writes that it has held, fails the rest, and ends.
     *
     * @param ended runs then, unless the node has crashed before
     */
    void stop(Runnable ended) {
        NodeProcess stopping = process;
        if (stopping != null) {
            environment.tell(this, "stops");
            later(stopping, STOP_NANOS_MAX, () -> {
                kill();
                ended.run();
            });
            RaftDriver driver = stopping.driver();
            stopping.loop()
                    .execute(() -> driver.handOver()
                            .thenCompose(done -> driver.drain())
                            .thenCompose(done -> driver.stop())
                            .thenRun(() -> later(stopping, 0, () -> {
                                stopping.closeLog();
                                end("has stopped", true);
                                environment.count(Fault.ORDERLY_STOPS);
                                ended.run();
                            })));
        }
    }

    /** The node was removed from the cluster, and ends for ever. */
    void retire() {
        retired = true;
        end("ends for ever", true);
    }

    boolean isRetired() {
        return retired;
    }

    /** The process ends, and what it has written stays. */
    void kill() {
        countIfRunning(Fault.KILLS);
        end("is killed", true);
    }

    /** Kills the node, and lets nobody start it for so long. */
    void keepDown(long nanos) {
        kill();
        environment.tell(this, "stays down for " + nanos / 1_000_000 + " ms");
        downUntilNanos = environment.timeline.nowNanos() + nanos;
    }

    boolean isKeptDown() {
        return environment.timeline.nowNanos() < downUntilNanos;
    }

    /** Starts the node, also if it was kept down. */
    void release() {
        downUntilNanos = 0;
        start();
    }

    /** What was not fsynced may be lost, and nobody is told that the node is gone. */
    void losePower() {
        countIfRunning(Fault.POWER_FAILURES);
        end("loses power", false);
        powered = false;
        diskCallsLeft = Long.MAX_VALUE;
        disk.powerFailed(environment.random);
    }

    private void countIfRunning(Fault fault) {
        if (process != null) {
            environment.count(fault);
        }
    }

    private void end(String how, boolean noticed) {
        NodeProcess ended = process;
        if (ended != null) {
            environment.tell(this, how);
            process = null;
            ended.ended();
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
            countIfRunning(Fault.PAUSES);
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
        return options.node();
    }
}
