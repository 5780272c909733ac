package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Request;
import io.mandate.raft.Configuration;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.host.RaftDriver;
import io.mandate.server.raft.transport.PeerVersions;
import io.mandate.server.watch.WatchHub;
import io.mandate.server.watch.WatchLimits;
import io.mandate.verify.simulation.disk.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A process of the server on a machine, from its start to its end: everything that {@code Node} assembles but the ports
 * for clients, with virtual loops and a simulated network and disk.
 */
final class NodeProcess {
    /** Small, so that full queues are met. */
    private static final WatchLimits WATCHES = new WatchLimits(100, 100, 20, 1 << 20, Duration.ofMinutes(10));

    private static final long PUBLISH_RETRY_NANOS = 200_000_000;

    /** A replica with the parts that serve its clients. */
    record Group(NodeProcess process, RaftReplica replica, WatchHub hub, LeaseKeeper keeper, GroupWitness.View view) {}

    private final Environment environment;
    private final Machine machine;
    private final VirtualLoop loop;
    private final ProcessNetwork network;
    private final ReplicaOptions options;
    private final RaftDriver driver;
    private final List<Group> groups = new ArrayList<>();

    NodeProcess(Environment environment, Machine machine) {
        this.environment = environment;
        this.machine = machine;
        this.loop = new VirtualLoop(environment, machine, this);
        this.network = new ProcessNetwork(environment, machine, this);
        this.options = new ReplicaOptions(
                machine.toString(),
                1,
                machine.id(),
                machine.members(),
                Objects.requireNonNull(machine.members().get(machine.id())),
                machine.data(),
                false,
                environment.settings,
                "http",
                null);
        this.driver = RaftDriver.create(
                options,
                PeerVersions.SUPPORTED,
                loop,
                network,
                new BackgroundTasks(environment, machine, this),
                new BackgroundTasks(environment, machine, this),
                environment.random.split(),
                MemoryBudget.ofHeap(1L << 30));
    }

    /** Restores what the disk has, and joins the others. */
    void start() {
        VirtualWorkers watchLoop = new VirtualWorkers(environment, machine, this);
        VirtualWorkers leaseLoop = new VirtualWorkers(environment, machine, this);
        for (RaftReplica replica : driver.replicas()) {
            WatchHub hub = new WatchHub(replica::keyspace, WATCHES, loop::nanoTime);
            replica.addListener(hub);
            LeaseKeeper keeper = new LeaseKeeper(replica, loop::nanoTime);
            GroupWitness.View view = environment.witnesses.get(replica.group()).view(machine, replica);
            groups.add(new Group(this, replica, hub, keeper, view));
            hub.start(watchLoop);
            keeper.start(leaseLoop);
        }
        SegmentLog log = openLog();
        groups.forEach(group -> group.view().opened(log));
        machine.initialize();
        driver.start(
                log,
                machine.isFounder()
                        ? new Configuration(
                                List.copyOf(machine.members().keySet()), List.of(), Members.initial(options))
                        : Configuration.EMPTY);
        driver.failure().thenAccept(loop::failed);
        network.connect();
        groups.forEach(this::publish);
    }

    /** Tells a group the member's name, until it knows it. */
    private void publish(Group group) {
        Member self = new Member(machine.id(), machine.toString(), List.of(), List.of("client-" + machine.id()));
        group.replica().propose(Request.of(new Command.PublishMember(self))).whenComplete((published, failure) -> {
            if (failure != null) {
                machine.later(this, PUBLISH_RETRY_NANOS, () -> publish(group));
            }
        });
    }

    private SegmentLog openLog() {
        try {
            return new SegmentLog(
                    new LogDirectory(machine.disk(), "/data/log", loop::force),
                    new SegmentLogOptions(
                            environment.settings.groups(),
                            (16 << 10) + 4 * environment.valueBytesMax,
                            2,
                            !machine.isInitialized()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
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

    /** Runs a part of the process; afterwards the witnesses look at what it did. */
    void run(Runnable action) {
        try {
            environment.runOn(machine, action);
        } catch (RuntimeException | AssertionError bug) {
            loop.failed(bug.toString());
        }
        groups.forEach(group -> group.view().inspect());
    }
}
