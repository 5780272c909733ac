package io.mandate.verify.nemesis.cluster;

import io.mandate.verify.nemesis.cluster.Fault.Injected;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ServerProcess;
import java.time.Duration;

/** Faults of a node's process. */
final class ProcessFaults {
    private static final Duration STARVED = Duration.ofMillis(270);
    private static final Duration RUNNING = Duration.ofMillis(30);

    private ProcessFaults() {}

    static Injected killOne(Testbed unused, Machine victim) {
        victim.node().kill9();
        return () -> {
            victim.node().launch();
            return true;
        };
    }

    static Injected killAll(Testbed testbed, Machine unused) {
        testbed.cluster.killAll();
        return () -> {
            testbed.cluster.nodes().forEach(ClusterNode::launch);
            return true;
        };
    }

    static Injected pause(Testbed unused, Machine victim) {
        victim.process().suspend();
        return () -> {
            victim.process().resume();
            return true;
        };
    }

    /** As the kernel throttles a container: it runs for a tenth of each period. */
    static Injected starve(Testbed testbed, Machine victim) {
        ServerProcess process = victim.process();
        return new Repeated(testbed, () -> {
            process.suspend();
            Pause.of(STARVED);
            process.resume();
            Pause.of(RUNNING);
            return true;
        });
    }

    static Injected jumpClock(Testbed testbed, Machine victim) {
        testbed.journal.note(
                "the clock of " + victim + " jumps by " + victim.clock().jump(testbed.random));
        return victim.clock()::correct;
    }
}
