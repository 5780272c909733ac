package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Request;
import io.mandate.raft.Configuration;
import io.mandate.raft.HardState;
import io.mandate.server.backup.RestoreFinisher;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.host.RaftDriver;
import io.mandate.server.watch.WatchHub;
import io.mandate.server.watch.WatchLimits;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A process of the server on a machine, from its start to its end: everything that {@code Node} assembles but the ports
 * for clients, with virtual loops and a simulated network and disk.
 */
final class NodeProcess {
    /** Small, so that full queues are met. */
    private static final WatchLimits WATCHES = new WatchLimits(100, 100, 20, 1 << 20, Duration.ofMinutes(10));

    private static final long PUBLISH_RETRY_NANOS = 200_000_000;

    /**
     * A replica with the parts that serve its clients.
     *
     * @param memory null unless the group gets large requests
     */
    record Group(
            NodeProcess process,
            RaftReplica replica,
            WatchHub hub,
            LeaseKeeper keeper,
            GroupChecker.View view,
            @Nullable MemoryChecker memory) {}

    private final Environment environment;
    private final Machine machine;
    private final VirtualLoop loop;
    private final ProcessNetwork network;
    private final ReplicaOptions options;
    private final RaftDriver driver;
    private final RestoreFinisher recoveries;
    private final List<Group> groups = new ArrayList<>();
    private @Nullable SegmentLog log;
    private long endedNanos = Long.MAX_VALUE;

    NodeProcess(Environment environment, Machine machine) {
        this.environment = environment;
        this.machine = machine;
        this.loop = new VirtualLoop(environment, machine, this);
        this.network = new ProcessNetwork(environment, machine, this);
        this.options = machine.options();
        this.driver = RaftDriver.create(
                options,
                loop,
                network,
                new BackgroundTasks(environment, machine, this),
                new BackgroundTasks(environment, machine, this),
                environment.random.split(),
                environment.memory);
        this.recoveries = new RestoreFinisher(
                driver.replicas(),
                () -> Instant.EPOCH.plus(environment.wallMicros(), ChronoUnit.MICROS),
                millis -> task -> machine.later(this, millis * Environment.MILLIS, task));
    }

    /** Restores what the disk has, and joins the others. */
    void start() {
        VirtualWorkers watchLoop = new VirtualWorkers(environment, machine, this);
        VirtualWorkers leaseLoop = new VirtualWorkers(environment, machine, this);
        for (RaftReplica replica : driver.replicas()) {
            WatchHub hub = new WatchHub(replica::keyspace, WATCHES, loop::nanoTime);
            replica.addListener(hub);
            LeaseKeeper keeper = new LeaseKeeper(replica, loop::nanoTime);
            GroupChecker checker = environment.checkers.get(replica.group());
            MemoryChecker memory = checker.keepsHistory() ? null : new MemoryChecker(environment, machine, replica);
            if (memory != null) {
                replica.addListener(memory);
            }
            groups.add(new Group(this, replica, hub, keeper, checker.view(machine, replica), memory));
            hub.start(watchLoop);
            keeper.start(leaseLoop);
        }
        SegmentLog opened = machine.openLog(loop::force);
        log = opened;
        groups.forEach(group -> group.view().opened(opened));
        // At this time no revision leaps, which the checkers could not follow.
        driver.giveUp(environment.givenUp, () -> Instant.EPOCH);
        driver.start(opened, machine.isInitialMember() ? Members.initialConfiguration(options) : Configuration.EMPTY);
        driver.failure().thenAccept(reason -> machine.failed(this, reason));
        network.connect();
        groups.forEach(this::publish);
    }

    /** Tells a group the member's name, until it knows it. */
    private void publish(Group group) {
        Member self = new Member(machine.id(), machine.toString(), List.of(), List.of("client-" + machine.id()));
        group.replica()
                .propose(Request.of(new Command.PublishMember(self)))
                .thenCompose(published -> recoveries.finish(group.replica().group()))
                .whenComplete((recovered, failure) -> {
                    if (failure != null) {
                        machine.later(this, PUBLISH_RETRY_NANOS, () -> publish(group));
                    }
                });
    }

    /** Whether the node holds that its log of a group may lack something that it has acknowledged. */
    boolean isPossiblyTruncated(int group) {
        return log != null && hardState(group).isPossiblyTruncated();
    }

    /** Whether the node's log is possibly truncated in a group that still has this member. */
    boolean mayWaitFor(long member) {
        return driver.replicas().stream()
                .anyMatch(replica -> isPossiblyTruncated(replica.group())
                        && replica.appliedConfiguration().isMember(member));
    }

    /** The term, the vote and the possible loss that the disk has. */
    HardState hardState(int group) {
        return EntryCodec.readHardState(Objects.requireNonNull(log).note(group));
    }

    long lastIndex(int group) {
        return Objects.requireNonNull(log).lastIndex(group);
    }

    /** The last step of an orderly stop. */
    void closeLog() {
        Objects.requireNonNull(log).close();
    }

    void ended() {
        endedNanos = environment.timeline.nowNanos();
    }

    /** Whether the process has run until that time. */
    boolean ranUntil(long nanos) {
        return nanos <= endedNanos;
    }

    Machine machine() {
        return machine;
    }

    boolean isRunning() {
        return machine.process() == this;
    }

    VirtualLoop loop() {
        return loop;
    }

    ProcessNetwork network() {
        return network;
    }

    RaftDriver driver() {
        return driver;
    }

    Group group(int number) {
        return groups.get(number);
    }

    void compareContent() {
        groups.forEach(group -> group.view().compareContent());
    }

    /** Runs a part of the process; afterwards the checkers look at what it did. */
    void run(Runnable action) {
        try {
            environment.runOn(machine, action);
        } catch (RuntimeException | AssertionError bug) {
            machine.failed(this, bug.toString());
        }
        for (Group group : groups) {
            group.view().inspect();
            MemoryChecker memory = group.memory();
            if (memory != null) {
                memory.inspect();
            }
        }
    }
}
