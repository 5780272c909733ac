package io.mandate.verify.nemesis.cluster;

import io.mandate.verify.nemesis.rig.WallClock;
import io.mandate.verify.process.ClusterNode;
import java.nio.file.Path;

/**
 * What all scenarios of a run share.
 *
 * @param scratch a directory in memory, in which {@code verify/system/nemesis/run} has compiled its two programs
 */
record Workshop(Subject subject, Network network, Path scratch) {

    Machine machine(int index, ClusterNode node) {
        return new Machine(
                index,
                node,
                network,
                new Disk(scratch.resolve("disk-" + index), node.dataDirectory()),
                new WallClock(scratch.resolve("skew.so"), scratch.resolve("clock-" + index)));
    }

    Path delayProgram() {
        return scratch.resolve("delay");
    }
}
