package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.verify.nemesis.cluster.Fault.Injected;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Sequences in which some work takes longer than an election. No file is damaged, so the cluster must serve. */
final class SlowSequences {
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);
    private static final long TRANSFER_BEGUN_BYTES = 4_000_000;
    private static final Duration LONGER_THAN_ELECTION = Duration.ofSeconds(3);

    /** Three times the ballast is more than a node may keep, so a backup cannot hold on to all of it. */
    private static final int FILLS_BESIDE_BACKUP = 3;

    private SlowSequences() {}

    /** The majority needs a member that catches up over a slow link, and pauses until its leader has stepped down. */
    static Injected interruptTransfer(Testbed testbed, Machine unused) {
        List<Machine> roles = testbed.leaderFirst();
        Machine absent = roles.get(1);
        Machine behind = roles.get(2);
        testbed.kill(behind);
        testbed.clients().fill("without " + behind);
        testbed.kill(absent);
        Network network = testbed.workshop.network();
        network.throttle();
        testbed.launch(behind);
        boolean begun = holdsWithin(STEP_TIMEOUT, () -> network.bytes() > TRANSFER_BEGUN_BYTES);
        testbed.journal.note(behind + " pauses after " + network.bytes() + " bytes");
        behind.process().suspend();
        Pause.of(LONGER_THAN_ELECTION);
        behind.process().resume();
        testbed.clients().requireSlowProgress("after the interrupted transfer");
        return () -> {
            testbed.launch(absent);
            return network.heal() && begun;
        };
    }

    static Injected slowDownDisks(Testbed testbed, Machine unused) {
        testbed.clients().fill("at the start");
        List<ServerProcess> tracers = testbed.machines.stream()
                .map(machine -> delayFsyncs(testbed, machine))
                .toList();
        boolean slow =
                holdsWithin(STEP_TIMEOUT, () -> tracers.stream().allMatch(tracer -> tracer.logContains("(DELAYED)")));
        testbed.clients().requireSlowProgress("while all disks are slow");
        return () -> {
            tracers.forEach(ServerProcess::close);
            return slow;
        };
    }

    static Injected killLeaderOfSlowDisks(Testbed testbed, Machine any) {
        Injected slowDisks = slowDownDisks(testbed, any);
        Machine leader = testbed.leaderFirst().get(0);
        testbed.kill(leader);
        testbed.clients().requireSlowProgress("while all disks are slow and the leader is dead");
        return () -> {
            testbed.launch(leader);
            return slowDisks.heal();
        };
    }

    /** A frozen file system lets many fsyncs pass at each thaw, and etcd's calls pass no preloaded library. */
    private static ServerProcess delayFsyncs(Testbed testbed, Machine machine) {
        Path scratch = testbed.workshop.scratch();
        ServerProcess tracer = ServerProcess.start(
                "strace",
                List.of(
                        "strace",
                        "--follow-forks",
                        "--trace=fsync,fdatasync",
                        "--inject=fsync,fdatasync:delay_exit=1s",
                        "--attach=" + machine.process().pid()),
                scratch,
                scratch.resolve("fsyncs-" + machine.index()));
        testbed.atClose(tracer::close);
        return tracer;
    }

    /** The leader saves scheduled backups to a directory that hangs. etcd has none, and only gets the same load. */
    static Injected hangBackups(Testbed testbed, Machine victim) {
        boolean saves = testbed.workshop.subject() != Subject.ETCD;
        Path directory = testbed.workshop.scratch().resolve("backups");
        Disk disk = testbed.furtherDisk(directory);
        victim.node().stop(ProcessCluster.STOP_TIMEOUT);
        if (saves) {
            testbed.launch(
                    victim,
                    "--snapshot-schedule",
                    "3s",
                    "--snapshot-keep",
                    "1",
                    "--snapshot-dir",
                    directory.toString());
        } else {
            testbed.launch(victim);
        }
        testbed.awaitAllReady();
        Operator.moveLeader(testbed, victim);
        disk.freeze();
        boolean met = !saves || holdsWithin(STEP_TIMEOUT, victim::hangsOnDisk);
        int fills = 0;
        while (fills < FILLS_BESIDE_BACKUP && testbed.clients().fill("while the backup directory hangs")) {
            fills++;
        }
        return () -> {
            disk.thaw();
            return met;
        };
    }
}
