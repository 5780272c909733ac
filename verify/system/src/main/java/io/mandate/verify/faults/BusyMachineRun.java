package io.mandate.verify.faults;

import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Puts a cluster under full load on a machine whose processors also run busy loops. */
public final class BusyMachineRun {
    /** Time to compile the code of three JVMs, on shared processors. */
    private static final Duration HEATING = Duration.ofSeconds(20);

    private static final Duration BETWEEN_KILLS = Duration.ofSeconds(3);
    private static final Duration ERRORS_ALLOWED = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(50);

    private BusyMachineRun() {}

    /**
     * The result of a run.
     *
     * @param elections changes of term
     * @param lateErrors puts that failed although they were sent more than a second after the last kill, or without one
     */
    public record Report(long acknowledged, long elections, long errors, List<String> lateErrors) {
        public Report {
            lateErrors = List.copyOf(lateErrors);
        }
    }

    /** Runs the load without faults. */
    public static Report load(ProcessCluster cluster, int clients, int busyLoops, Duration duration) {
        try (BusyLoops loops = BusyLoops.start(busyLoops);
                SteadyLoad load = SteadyLoad.start(cluster, clients)) {
            Pause.of(HEATING);
            long termBefore = term(cluster);
            long acknowledgedBefore = load.acknowledged();
            Pause.of(duration);
            loops.requireBusy();
            return report(load, acknowledgedBefore, term(cluster) - termBefore, List.of());
        }
    }

    /** Kills the leader repeatedly; each time it is restarted. */
    public static Report kills(ProcessCluster cluster, int clients, int busyLoops, int kills) {
        try (BusyLoops loops = BusyLoops.start(busyLoops);
                SteadyLoad load = SteadyLoad.start(cluster, clients)) {
            Pause.of(HEATING);
            long acknowledgedBefore = load.acknowledged();
            long elections = 0;
            List<Kill> killed = new ArrayList<>();
            for (int kill = 0; kill < kills; kill++) {
                int leader = cluster.awaitLeader();
                long termBefore = term(cluster);
                ClusterNode node = cluster.node(leader);
                node.kill9();
                long killedNanos = System.nanoTime();
                awaitWrite(load);
                Pause.of(BETWEEN_KILLS);
                cluster.restart(leader);
                killed.add(new Kill(leader, killedNanos, System.nanoTime()));
                Pause.of(BETWEEN_KILLS);
                elections += term(cluster) - termBefore;
            }
            loops.requireBusy();
            return report(load, acknowledgedBefore, elections, killed);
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

    private static void awaitWrite(SteadyLoad load) {
        long before = load.acknowledged();
        while (load.acknowledged() == before) {
            Pause.of(POLL);
        }
    }

    private static Report report(SteadyLoad load, long acknowledgedBefore, long elections, List<Kill> kills) {
        List<SteadyLoad.Failure> failures = load.failures();
        List<String> late = failures.stream()
                .filter(failure -> kills.stream().noneMatch(kill -> kill.excuses(failure)))
                .map(SteadyLoad.Failure::toString)
                .toList();
        return new Report(load.acknowledged() - acknowledgedBefore, elections, failures.size(), late);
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
