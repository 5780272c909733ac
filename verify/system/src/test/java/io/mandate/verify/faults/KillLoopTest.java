package io.mandate.verify.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.faults.FaultLoop.Fault;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerKind;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No acknowledged write is lost, applied twice or seen out of order, whichever node is killed. {@code ./dev test
 * KillLoopTest#METHOD} also runs the long tests; {@code -Dkills.seed} and {@code -Dkills} set their seed and length.
 */
@Tag("slow")
@Tag("rehearsal")
class KillLoopTest {
    private static final int CLIENTS = 64;
    private static final int KEYS = 300;

    @TempDir
    Path directory;

    private long seed;

    /** Only the long tests draw a seed. */
    @BeforeEach
    void chooseSeed(TestInfo test) {
        seed = Long.getLong("kills.seed", test.getTags().contains("long") ? System.nanoTime() : 1);
        System.out.println(test.getDisplayName() + ": seed " + seed);
    }

    /**
     * A kill and a pause of the leader and of any node, a kill of all nodes, and an ordered restart of all. Takes half
     * a minute, and three where all processes share one processor with a busy loop.
     */
    @Test
    @Timeout(600)
    @Tag("long")
    void faultsOfEachKindUnderLoadLoseNothingAndTellNothingOld() {
        run(
                ServerKind.MANDATE,
                List.of(
                        Fault.KILL_ONE,
                        Fault.KILL_ONE,
                        Fault.PAUSE_ONE,
                        Fault.PAUSE_ONE,
                        Fault.KILL_ALL,
                        Fault.TERMINATE_ALL),
                1,
                1_000);
    }

    /** etcd passes the same test. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Timeout(180)
    void etcdLosesNothingEither(Fault fault) {
        run(ServerKind.ETCD, Collections.nCopies(3, fault), 1, 500);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void nothingIsLostByAnyFaultManyTimes(Fault fault) {
        run(ServerKind.MANDATE, Collections.nCopies(10, fault), 1, 2_000);
    }

    /** Plants old reads, to show that the checker detects them. */
    @Test
    @Timeout(180)
    @Tag("long")
    void oldReadsAreConvicted() {
        try (ProcessCluster cluster = ProcessCluster.of(TestedServer.of(ServerKind.MANDATE), 3, directory)
                .start()) {
            FaultLoop.Report report = FaultLoop.run(
                    cluster, new FaultLoop.Options(List.of(Fault.PAUSE_ONE), 1, CLIENTS, KEYS, 500, true, seed));
            assertThat(report.failures())
                    .as("seed %d", seed)
                    .isNotEmpty()
                    .allMatch(failure -> failure.startsWith("STALE_READ"));
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void thirtyKillsUnderLoadLoseNothing(ServerKind kind) {
        int kills = Integer.getInteger("kills", 30);
        run(kind, Collections.nCopies(kills, Fault.KILL_ONE), 1, 1_000L * kills);
    }

    @Test
    @Tag("long")
    @Timeout(600)
    void aFullStoreThatDropsItsHistoryLosesNothing() {
        try (ProcessCluster cluster = ProcessCluster.of(
                        TestedServer.mandate(), 3, directory, "--quota-backend-bytes=500KB")
                .start()) {
            FaultLoop.Report report = FaultLoop.run(
                    cluster,
                    new FaultLoop.Options(
                            Collections.nCopies(6, Fault.KILL_ONE), 1, CLIENTS, KEYS, 30_000, false, seed));

            System.out.println(report);
            assertThat(report.failures())
                    .as("seed %d%s", seed, cluster.logTails())
                    .isEmpty();
            assertThat(cluster.nodes()).anyMatch(node -> node.process().log().contains("the store is full"));
        }
    }

    @Test
    @Timeout(180)
    void killsLoseNothingInAnyGroup() {
        run(ServerKind.MANDATE, Collections.nCopies(2, Fault.KILL_ONE), 4, 1_000);
    }

    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void manyKillsLoseNothingInAnyOfSixteenGroups() {
        int kills = Integer.getInteger("kills", 30);
        run(ServerKind.MANDATE, Collections.nCopies(kills, Fault.KILL_ONE), 16, 1_000L * kills);
    }

    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void killsOfAllNodesLoseNothingInAnyOfSixteenGroups() {
        run(ServerKind.MANDATE, Collections.nCopies(5, Fault.KILL_ALL), 16, 1_000);
    }

    private void run(ServerKind kind, List<Fault> faults, int groups, long acknowledgedFloor) {
        try (ProcessCluster cluster = ProcessCluster.of(TestedServer.of(kind), 3, directory, flags(groups))
                .start()) {
            FaultLoop.Report report = FaultLoop.run(
                    cluster, new FaultLoop.Options(faults, groups, CLIENTS, KEYS, acknowledgedFloor, false, seed));
            System.out.println(kind + " " + report);
            assertThat(report.failures())
                    .as("%s, seed %d%s", kind, seed, cluster.logTails())
                    .isEmpty();
        }
    }

    private static String[] flags(int groups) {
        return groups == 1 ? new String[0] : new String[] {"--groups", Integer.toString(groups)};
    }
}
