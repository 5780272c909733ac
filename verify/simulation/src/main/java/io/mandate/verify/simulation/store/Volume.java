package io.mandate.verify.simulation.store;

import io.mandate.raft.Position;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.verify.simulation.disk.DiskDamage;
import io.mandate.verify.simulation.disk.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;

/**
 * What the disk of a machine has of one group.
 *
 * @param last the last entry of the log
 * @param committedIndex up to which the log has the entries that were committed, whether the node knows that or not
 */
record Volume(long term, Position last, long committedIndex) {
    /** Reads a copy of a disk that is whole, and returns what it has of each group. */
    static List<Volume> of(Environment environment, Machine machine) {
        SimulatedDisk copy = new SimulatedDisk();
        new DiskDamage(copy).goBackTo(machine.damage().image());
        List<Volume> groups = new ArrayList<>();
        try (SegmentLog log = machine.openLogOn(copy, () -> {})) {
            for (GroupChecker checker : environment.checkers) {
                long term = EntryCodec.readHardState(log.note(groups.size())).term();
                groups.add(new Volume(term, checker.lastIn(log), checker.committedIn(log)));
            }
        }
        return groups;
    }

    /** Whether a member with this volume would refuse its vote to a candidate whose log ends there (§3.6.1). */
    boolean isAheadOf(Position other) {
        return last.term() > other.term() || (last.term() == other.term() && last.index() > other.index());
    }

    /** The later term and the later log of both. */
    Volume max(Volume other) {
        Volume ahead = isAheadOf(other.last) ? this : other;
        return new Volume(Math.max(term, other.term), ahead.last, Math.max(committedIndex, other.committedIndex));
    }
}
