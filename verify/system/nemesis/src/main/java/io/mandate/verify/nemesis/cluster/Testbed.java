package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.grpc.StatusRuntimeException;
import io.mandate.verify.faults.CheckedLoad;
import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The cluster of one scenario on its machines, and all else that a fault needs. */
final class Testbed implements AutoCloseable {
    final Workshop workshop;
    final ProcessCluster cluster;
    final List<Machine> machines = new ArrayList<>();
    final SplittableRandom random;
    final Journal journal;
    final Harm harm;
    private final List<Runnable> ends = new ArrayList<>();
    private final List<Disk> disks = new ArrayList<>();
    private @Nullable Clients clients;

    /** The nodes' logs stay in the directory. */
    Testbed(Workshop workshop, Scenario scenario, Path directory, Journal journal) {
        this.workshop = workshop;
        this.random = new SplittableRandom(scenario.seed()).split();
        this.journal = journal;
        this.harm = new Harm(scenario.nodes());
        List<String> flags =
                new ArrayList<>(List.of("--snapshot-count", Integer.toString(scenario.size().snapshotCount)));
        if (scenario.groups() > 1) {
            flags.addAll(List.of("--groups", Integer.toString(scenario.groups())));
        }
        Subject subject = scenario.upgrades() ? Subject.RELEASED : workshop.subject();
        if (subject != Subject.FAULTY) {
            flags.addAll(List.of("--listen-metrics-urls", ProcessFaults.monitoringUrl("0.0.0.0")));
        }
        ServerBinary first = subject.binary();
        this.cluster =
                ProcessCluster.at(first, Network.hosts(scenario.nodes()), directory, flags.toArray(String[]::new));
        for (int index = 0; index < scenario.nodes(); index++) {
            Machine machine = workshop.machine(index, cluster.node(index));
            machine.install(first);
            machines.add(machine);
            disks.add(machine.disk());
        }
    }

    /** Makes the load that runs on the cluster known to the faults. */
    void serve(CheckedLoad load) {
        clients = new Clients(load, journal);
    }

    Clients clients() {
        return Objects.requireNonNull(clients, "no load runs");
    }

    /** Mounts a disk that holds no node's data. */
    Disk furtherDisk(Path root) {
        Disk disk = new Disk(workshop.scratch().resolve("disk-" + disks.size()), root);
        disks.add(disk);
        return disk;
    }

    void kill(Machine machine) {
        journal.note("killing " + machine);
        machine.node().kill9();
    }

    void launch(Machine machine, String... flags) {
        journal.note(("starting " + machine + " " + String.join(" ", flags)).strip());
        machine.node().launch(flags);
    }

    /** Waits until the node takes part in elections, or has ended. etcd tells no status before it has a leader. */
    void awaitStarted(Machine machine) {
        BooleanSupplier started = workshop.subject() == Subject.ETCD ? machine::listens : () -> tellsStatus(machine);
        if (!holdsWithin(ProcessCluster.READY_TIMEOUT, () -> !machine.node().isRunning() || started.getAsBoolean())) {
            throw new IllegalStateException(
                    machine + " has not started" + machine.process().logTail());
        }
    }

    private boolean tellsStatus(Machine machine) {
        try {
            return cluster.status(machine.index()).hasHeader();
        } catch (StatusRuntimeException starting) {
            machine.node().channel().resetConnectBackoff();
            return false;
        }
    }

    /** Fails with its log if a node has ended. */
    void awaitAllReady() {
        cluster.nodes().forEach(node -> node.awaitReady(ProcessCluster.READY_TIMEOUT));
    }

    /** The leader of the first group, and then the others in a random order. */
    List<Machine> leaderFirst() {
        return shuffledBehind(machines.get(cluster.awaitLeader())).stream()
                .map(machines::get)
                .toList();
    }

    /** The victim first, and then the others in a random order. */
    List<Integer> shuffledBehind(Machine victim) {
        List<Integer> order = new ArrayList<>(List.of(victim.index()));
        for (Machine other : machines) {
            if (!other.equals(victim)) {
                order.add(1 + random.nextInt(order.size()), other.index());
            }
        }
        return order;
    }

    /** For a thread or a process of a fault, which a scenario that fails would leave behind. */
    void atClose(Runnable end) {
        ends.add(end);
    }

    /** Ends what a scenario that fails has left of its faults, but starts no node. */
    void endFaults() {
        ends.forEach(Runnable::run);
        ends.clear();
        workshop.network().heal();
        disks.forEach(Disk::thawIfFrozen);
    }

    @Override
    public void close() {
        endFaults();
        cluster.close();
        disks.forEach(Disk::close);
    }
}
