package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.verify.nemesis.cluster.Fault.Injected;
import io.mandate.verify.process.Pause;
import java.time.Duration;
import java.util.List;

/** Faults of a node's disk. */
final class DiskFaults {
    private static final Duration FROZEN = Duration.ofMillis(300);
    private static final Duration THAWED = Duration.ofMillis(20);

    /** How long a fault may last beyond its time, until the node has met it. */
    static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(15);

    /** A node that ends because of its disk does so soon. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private DiskFaults() {}

    static Injected slowDown(Testbed testbed, Machine victim) {
        return new Repeated(testbed, () -> {
            victim.disk().freeze();
            Pause.of(FROZEN);
            boolean met = victim.process().waitsForDisk();
            victim.disk().thaw();
            Pause.of(THAWED);
            return met;
        });
    }

    static Injected hang(Testbed unused, Machine victim) {
        victim.disk().freeze();
        return () -> {
            boolean met = holdsWithin(NOTICE_TIMEOUT, victim.process()::waitsForDisk);
            victim.disk().thaw();
            return met;
        };
    }

    static Injected fail(Testbed unused, Machine victim) {
        victim.disk().cutOff();
        return () -> {
            boolean met = holdsWithin(NOTICE_TIMEOUT, () -> victim.hasLogged("input/output error"));
            victim.node().kill9();
            victim.disk().remount();
            victim.node().launch();
            return met;
        };
    }

    static Injected fill(Testbed unused, Machine victim) {
        victim.disk().fill();
        return () -> {
            boolean met = holdsWithin(NOTICE_TIMEOUT, () -> victim.hasLogged("no space left"));
            victim.disk().makeRoom();
            if (holdsWithin(EXIT_TIMEOUT, () -> !victim.node().isRunning())) {
                victim.node().launch();
            }
            return met;
        };
    }

    static Injected flipBit(Testbed testbed, Machine victim) {
        victim.node().kill9();
        String place = victim.disk().flipBit(testbed.random);
        testbed.journal.note("flipped a bit in " + place);
        return () -> {
            victim.node().launch();
            Operator.replaceUnlessBack(testbed, victim, "a flipped bit in " + place);
            return true;
        };
    }

    static Injected losePowerOfOne(Testbed unused, Machine victim) {
        return losePower(List.of(victim));
    }

    static Injected losePowerOfAll(Testbed testbed, Machine unused) {
        return losePower(testbed.machines);
    }

    /** The processes run until their disks are gone, so that a write can be interrupted. */
    static void cutPower(List<Machine> machines) {
        machines.parallelStream().forEach(machine -> machine.disk().cutOff());
        machines.parallelStream().forEach(machine -> machine.node().kill9());
        machines.forEach(machine -> machine.disk().remount());
    }

    private static Injected losePower(List<Machine> machines) {
        cutPower(machines);
        return () -> {
            machines.forEach(machine -> machine.node().launch());
            return true;
        };
    }
}
