package io.mandate.verify.faults;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * With its default timeouts, a cluster on a busy machine keeps its leader, and replaces a dead one once. Run by
 * {@code ./dev test BusyMachineTest}; {@code -Dbusy.seconds}, {@code -Dbusy.kills} and {@code -Dbusy.loops} set its
 * size.
 */
@Tag("long")
class BusyMachineTest {
    private static final int BUSY_LOOPS = Integer.getInteger("busy.loops", 2);
    private static final int CLIENTS = 64;
    private static final int CLIENTS_OF_KILLS = 4;

    /** The history of ten minutes of full load would exceed the space quota. */
    private static final String COMPACTION = "--auto-compaction-retention=2m";

    /** Time to compile the code of three JVMs, on shared cores. */
    private static final Duration WARM_UP = Duration.ofSeconds(20);

    private static final Duration BETWEEN_KILLS = Duration.ofSeconds(3);
    private static final Duration ERRORS_ALLOWED = Duration.ofSeconds(1);

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void noLeaderIsLostUnderFullLoadBesideBusyLoops() {
        int seconds = Integer.getInteger("busy.seconds", 600);
        try (ProcessCluster cluster = ProcessCluster.of(TestedServer.mandate(), 3, directory, COMPACTION)
                        .start();
                BusyLoops loops = BusyLoops.start(BUSY_LOOPS);
                SteadyLoad load = SteadyLoad.start(cluster, CLIENTS)) {
            Pause.of(WARM_UP);
            long termBefore = term(cluster);
            long acknowledgedBefore = load.acknowledged();

            Pause.of(Duration.ofSeconds(seconds));

            loops.requireBusy();
            long acknowledged = load.acknowledged() - acknowledgedBefore;
            System.out.println(seconds + " s beside " + BUSY_LOOPS + " busy loops: " + acknowledged + " puts");
            assertThat(term(cluster)).as(cluster.logTails()).isEqualTo(termBefore);
            assertThat(load.failures()).isEmpty();
            assertThat(acknowledged).isGreaterThan(100L * seconds);
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void eachDeadLeaderIsReplacedOnceBesideBusyLoops() {
        int kills = Integer.getInteger("busy.kills", 20);
        try (ProcessCluster cluster =
                        ProcessCluster.of(TestedServer.mandate(), 3, directory).start();
                BusyLoops loops = BusyLoops.start(BUSY_LOOPS);
                SteadyLoad load = SteadyLoad.start(cluster, CLIENTS_OF_KILLS)) {
            Pause.of(WARM_UP);
            long elections = 0;
            List<Kill> killed = new ArrayList<>();
            for (int kill = 0; kill < kills; kill++) {
                int leader = cluster.awaitLeader();
                long termBefore = term(cluster);
                cluster.node(leader).kill9();
                long killedNanos = System.nanoTime();
                long before = load.acknowledged();
                eventually("a put is acknowledged after the kill", () -> load.acknowledged() > before);
                Pause.of(BETWEEN_KILLS);
                cluster.restart(leader);
                killed.add(new Kill(leader, killedNanos, System.nanoTime()));
                Pause.of(BETWEEN_KILLS);
                elections += term(cluster) - termBefore;
            }

            loops.requireBusy();
            List<SteadyLoad.Failure> failures = load.failures();
            System.out.println(kills + " kills beside " + BUSY_LOOPS + " busy loops: " + failures.size() + " errors");
            assertThat(elections).as(cluster.logTails()).isEqualTo(kills);
            assertThat(failures).allMatch(failure -> killed.stream().anyMatch(kill -> kill.excuses(failure)));
        }
    }

    private record Kill(int node, long nanos, long backNanos) {
        /** A dead node does not answer, and for a second its successor need not be known. */
        boolean excuses(SteadyLoad.Failure failure) {
            long sinceNanos = failure.sentNanos() - nanos;
            boolean toTheDead = failure.node() == node && sinceNanos >= 0 && failure.sentNanos() - backNanos < 0;
            // A put that was sent before the kill can have died with the leader, up to its own deadline earlier.
            return toTheDead
                    || (sinceNanos < ERRORS_ALLOWED.toNanos()
                            && sinceNanos > -Duration.ofSeconds(10).toNanos());
        }
    }

    /** The highest Raft term that a running node reports. */
    private static long term(ProcessCluster cluster) {
        return IntStream.range(0, cluster.size())
                .filter(node -> cluster.node(node).isRunning())
                .mapToLong(node -> cluster.status(node).getRaftTerm())
                .max()
                .orElseThrow();
    }

    /** Processes that use all the CPU time they get. */
    private record BusyLoops(List<Process> processes) implements AutoCloseable {
        static BusyLoops start(int count) {
            List<Process> started = new ArrayList<>();
            try {
                for (int i = 0; i < count; i++) {
                    started.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
                }
            } catch (IOException failed) {
                started.forEach(Process::destroyForcibly);
                throw new UncheckedIOException(failed);
            }
            return new BusyLoops(started);
        }

        /** Requires that all loops still run: otherwise the machine was not as busy as reported. */
        void requireBusy() {
            if (!processes.stream().allMatch(Process::isAlive)) {
                throw new IllegalStateException("VOID: a busy loop has ended by itself");
            }
        }

        @Override
        public void close() {
            processes.forEach(Process::destroyForcibly);
        }
    }
}
