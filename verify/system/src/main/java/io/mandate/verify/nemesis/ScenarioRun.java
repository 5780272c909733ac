package io.mandate.verify.nemesis;

import io.mandate.verify.faults.CheckedLoad;
import io.mandate.verify.history.History;
import io.mandate.verify.history.HistoryFile;
import io.mandate.verify.history.LincheckJudge;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs one scenario: starts a cluster and its clients, injects and heals the faults, and judges what is left. */
final class ScenarioRun {
    private static final int WRITERS = 12;
    private static final int KEYS = 40;
    private static final long OPERATIONS_PER_SECOND = 300;
    private static final long ACKNOWLEDGED_FLOOR = 300;

    /** A round lasts for two to five election timeouts. */
    private static final int ROUND_MILLIS_MIN = 2_000;

    private static final int ROUND_MILLIS_MAX = 5_000;

    /** Before each fault, so that the second of a pair meets a cluster that has noticed the first. */
    private static final int LEAD_MILLIS_MIN = 300;

    private static final int LEAD_MILLIS_MAX = 1_500;

    /** Twenty election timeouts: this judges whether a cluster recovers, and not how fast. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(20);

    private final Scenario scenario;
    private final Path directory;
    private final Journal journal = new Journal();
    private final List<Fault> fired = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private long operations;
    private long acknowledged;
    private long renewals;

    ScenarioRun(Scenario scenario, Path directory) {
        this.scenario = scenario;
        this.directory = directory;
    }

    /** The journal, the histories and the nodes' logs are left in the directory. */
    Outcome run(Workshop workshop) throws IOException {
        journal.note("seed " + scenario.seed() + ": " + scenario);
        try (Testbed testbed = new Testbed(workshop, scenario, directory, journal)) {
            try {
                loadAndHurt(testbed);
            } catch (RuntimeException stuck) {
                journal.found("NOT_FINISHED: " + stuck);
            }
        } finally {
            Files.write(directory.resolve("journal.txt"), journal.lines());
        }
        return new Outcome(fired, operations, acknowledged, renewals, journal.findings(), gaps);
    }

    private void loadAndHurt(Testbed testbed) throws IOException {
        testbed.cluster.nodes().forEach(ClusterNode::launch);
        testbed.awaitAllReady();
        LeaseHolders holders = new LeaseHolders(testbed.cluster, journal, scenario.seed());
        try (CheckedLoad load = CheckedLoad.start(
                testbed.cluster, scenario.groups(), WRITERS, KEYS, OPERATIONS_PER_SECOND, scenario.seed())) {
            requireProgress(load, "at the start");
            for (List<Fault> round : scenario.rounds()) {
                load.compact();
                runRound(testbed, load, round);
            }
            Waits.until(PROGRESS_TIMEOUT, () -> load.acknowledged() >= ACKNOWLEDGED_FLOOR);
            holders.close();
            acknowledged = load.acknowledged();
            judge(load.stopAndCheck());
            renewals = holders.requireAllEnded();
        } finally {
            holders.close();
        }
        if (acknowledged < ACKNOWLEDGED_FLOOR || renewals == 0) {
            gaps.add("only " + acknowledged + " writes and " + renewals + " renewals were acknowledged");
        }
    }

    private void runRound(Testbed testbed, CheckedLoad load, List<Fault> round) {
        List<Machine> victims = round.stream().map(fault -> victim(testbed)).toList();
        List<Fault.Injected> injected = new ArrayList<>();
        for (int i = 0; i < round.size(); i++) {
            Pause.of(Duration.ofMillis(testbed.random.nextInt(LEAD_MILLIS_MIN, LEAD_MILLIS_MAX)));
            journal.note(round.get(i) + " begins at " + victims.get(i));
            injected.add(round.get(i).inject(testbed, victims.get(i)));
        }
        Pause.of(Duration.ofMillis(testbed.random.nextInt(ROUND_MILLIS_MIN, ROUND_MILLIS_MAX)));
        if (round.size() == 1 && round.get(0).spares == Fault.Spares.MAJORITY) {
            requireProgress(load, "during " + round);
        }
        for (int i = 0; i < round.size(); i++) {
            if (injected.get(i).heal()) {
                fired.add(round.get(i));
            } else {
                gaps.add(round.get(i) + " did not fire");
            }
            journal.note(round.get(i) + " has ended");
        }
        testbed.awaitAllReady();
        requireProgress(load, "after " + round);
    }

    /** In two cases of three a leader. */
    private Machine victim(Testbed testbed) {
        int any = testbed.random.nextInt(scenario.nodes());
        int group = testbed.random.nextInt(scenario.groups());
        return testbed.machines.get(testbed.random.nextInt(3) == 0 ? any : testbed.cluster.awaitLeader(group));
    }

    private void requireProgress(CheckedLoad load, String when) {
        long nowNanos = System.nanoTime();
        if (Waits.until(PROGRESS_TIMEOUT, () -> load.hasAcknowledgedSince(nowNanos))) {
            journal.note("every group takes writes " + when);
        } else {
            journal.found(
                    "NO_PROGRESS: a group acknowledged no write for " + PROGRESS_TIMEOUT.toSeconds() + " s " + when);
        }
    }

    private void judge(CheckedLoad.Result result) throws IOException {
        result.failures().forEach(journal::found);
        for (int group = 0; group < result.histories().size(); group++) {
            History history = result.histories().get(group);
            operations += history.operations().size();
            HistoryFile.write(history, directory.resolve("history-" + group + ".txt"));
            LincheckJudge.Verdict verdict = LincheckJudge.judge(history.operations());
            journal.note("Lincheck has judged " + verdict.windows() + " windows of group " + group);
            verdict.refused().forEach(window -> journal.found("NOT_LINEARIZABLE: " + window));
            if (verdict.undecided() > 0) {
                gaps.add("Lincheck left " + verdict.undecided() + " windows undecided");
            }
        }
    }
}
