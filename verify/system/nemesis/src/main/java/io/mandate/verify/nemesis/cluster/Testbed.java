package io.mandate.verify.nemesis.cluster;

import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The cluster of one scenario on its machines, and all else that a fault needs. */
final class Testbed implements AutoCloseable {
    /** So that snapshots are written and sent within a scenario. */
    private static final String SNAPSHOT_COUNT = "300";

    final Workshop workshop;
    final ProcessCluster cluster;
    final List<Machine> machines = new ArrayList<>();
    final SplittableRandom random;
    final Journal journal;
    private final List<Runnable> ends = new ArrayList<>();

    /** The nodes' logs stay in the directory. */
    Testbed(Workshop workshop, Scenario scenario, Path directory, Journal journal) {
        this.workshop = workshop;
        this.random = new SplittableRandom(scenario.seed()).split();
        this.journal = journal;
        List<String> flags = new ArrayList<>(List.of("--snapshot-count", SNAPSHOT_COUNT));
        if (scenario.groups() > 1) {
            flags.addAll(List.of("--groups", Integer.toString(scenario.groups())));
        }
        ServerBinary first = (scenario.upgrades() ? Subject.RELEASED : workshop.subject()).binary();
        this.cluster =
                ProcessCluster.at(first, Network.hosts(scenario.nodes()), directory, flags.toArray(String[]::new));
        for (int index = 0; index < scenario.nodes(); index++) {
            Machine machine = workshop.machine(index, cluster.node(index));
            machine.install(first);
            machines.add(machine);
        }
    }

    /** Fails with its log if a node has ended. */
    void awaitAllReady() {
        cluster.nodes().forEach(node -> node.awaitReady(ProcessCluster.READY_TIMEOUT));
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

    @Override
    public void close() {
        ends.forEach(Runnable::run);
        workshop.network().heal();
        machines.forEach(machine -> machine.disk().thawIfFrozen());
        cluster.close();
        machines.forEach(machine -> machine.disk().close());
    }
}
