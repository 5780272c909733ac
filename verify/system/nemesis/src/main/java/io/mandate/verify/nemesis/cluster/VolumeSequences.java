package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.verify.nemesis.cluster.Fault.Injected;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Sequences in which a node comes back with less than it had. Some disk always keeps all acknowledged writes, so none
 * may be lost.
 */
final class VolumeSequences {
    /** A leader without a majority steps down in this time. */
    private static final Duration LONGER_THAN_ELECTION = Duration.ofSeconds(3);

    /** The leader has passed on what its members have acknowledged. */
    private static final Duration SEVERAL_HEARTBEATS = Duration.ofSeconds(1);

    private static final String STATE = "--initial-cluster-state";

    private VolumeSequences() {}

    /** One node returns from an image that lacks all large values, and catches up over a slow link. */
    static Injected restoreOne(Testbed testbed, Machine victim) {
        victim.disk().saveImage();
        testbed.clients().fill("after the image");
        testbed.kill(victim);
        victim.disk().restoreImage();
        testbed.workshop.network().throttle();
        testbed.launch(victim);
        testbed.awaitStarted(victim);
        testbed.clients().requireProgress("beside the old image");
        return () -> {
            Operator.replaceUnlessBack(testbed, victim, "an old image");
            return testbed.workshop.network().heal();
        };
    }

    /** The volumes are saved one after the other under load, and all are put back. */
    static Injected restoreAll(Testbed testbed, Machine unused) {
        List<Machine> roles = testbed.leaderFirst();
        List<Machine> older = roles.subList(1, roles.size());
        for (Machine machine : older) {
            machine.disk().saveImage();
            testbed.clients().requireProgress("after the image of " + machine);
        }
        testbed.clients().fill("after the older images");
        // The newest image is the first node's disk as it is. That has all acknowledged writes only if the last ones
        // have needed it.
        testbed.kill(roles.get(2));
        testbed.clients().requireProgress("before the newest image");
        testbed.cluster.killAll();
        older.forEach(machine -> machine.disk().restoreImage());
        testbed.workshop.network().throttle();
        // The older images are a majority. If they met first, nobody could know that they are old.
        for (Machine machine : roles) {
            testbed.launch(machine);
            testbed.awaitStarted(machine);
            Pause.of(machine.equals(roles.get(1)) ? LONGER_THAN_ELECTION : Duration.ZERO);
        }
        testbed.clients().requireSlowProgress("on the staggered images");
        return testbed.workshop.network()::heal;
    }

    /** A node of a healthy cluster is started without its volume, in both states, and then with it. */
    static Injected forgetVolume(Testbed testbed, Machine victim) {
        testbed.clients().fill("at the start");
        testbed.kill(victim);
        victim.disk().detach();
        for (String state : List.of("new", "existing")) {
            victim.node().kill9();
            victim.node().wipe();
            testbed.launch(victim, STATE, state);
            awaitEndOr(victim, victim.node()::isHealthy);
            testbed.clients().requireProgress("while " + victim + " lacks its volume");
        }
        return () -> {
            returnVolume(testbed, victim);
            Operator.replaceUnlessBack(testbed, victim, "a start without its volume");
            return true;
        };
    }

    /**
     * One node lags, one returns from an image that is a few writes old, and the only one with all writes is then
     * started without its volume.
     */
    static Injected forgetOnlyCopy(Testbed testbed, Machine unused) {
        testbed.clients().fill("at the start");
        List<Machine> roles = testbed.leaderFirst();
        Machine complete = roles.get(0);
        Machine restored = roles.get(1);
        Machine lagging = roles.get(2);
        testbed.kill(lagging);
        testbed.clients().requireProgress("without " + lagging);
        restored.disk().saveImage();
        testbed.clients().requireProgress("after the image of " + restored);
        Pause.of(SEVERAL_HEARTBEATS);
        testbed.kill(restored);
        restored.disk().restoreImage();
        Pause.of(LONGER_THAN_ELECTION);
        testbed.launch(restored);
        testbed.awaitStarted(restored);
        testbed.clients().allowWait("while " + lagging + " is absent and " + restored + " has an old image");
        testbed.cluster.killAll();
        complete.disk().detach();
        List<Machine> stale = List.of(restored, lagging);
        stale.forEach(machine -> testbed.launch(machine, STATE, "existing"));
        stale.forEach(testbed::awaitStarted);
        testbed.launch(complete, STATE, "existing");
        // Mandate logs that it asks for a place. etcd just listens.
        awaitEndOr(complete, () -> complete.hasLogged("joining") || complete.listens());
        testbed.clients().allowWait("while " + complete + " lacks its volume and " + restored + " has an old image");
        return () -> {
            returnVolume(testbed, complete);
            testbed.clients().requireSlowProgress("with all volumes");
            Operator.replaceUnlessBack(testbed, complete, "a start without its volume");
            return true;
        };
    }

    /** A node that is killed before it has met the others would make the sequence harmless. */
    private static void awaitEndOr(Machine machine, BooleanSupplier hasMetOthers) {
        if (!holdsWithin(
                ProcessCluster.READY_TIMEOUT, () -> !machine.node().isRunning() || hasMetOthers.getAsBoolean())) {
            throw new IllegalStateException(machine + " has neither joined nor ended without its volume"
                    + machine.process().logTail());
        }
    }

    private static void returnVolume(Testbed testbed, Machine machine) {
        testbed.kill(machine);
        machine.node().wipe();
        machine.disk().attach();
        testbed.launch(machine);
    }

    /** All lose their power under load, and one of them returns late. */
    static Injected losePowerAndOneNode(Testbed testbed, Machine late) {
        testbed.clients().fill("at the start");
        DiskFaults.cutPower(testbed.machines);
        List<Machine> others = testbed.machines.stream()
                .filter(machine -> !machine.equals(late))
                .toList();
        others.forEach(testbed::launch);
        others.forEach(testbed::awaitStarted);
        testbed.clients().allowWait("while " + late + " is absent after the power failure");
        return () -> {
            testbed.launch(late);
            return true;
        };
    }
}
