package io.mandate.specs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TLC visits every state of each model. It must find no violation, and one with each planted mistake. */
@Tag("long")
@Timeout(600)
class SpecificationsTest {
    private static final Pattern STATES =
            Pattern.compile("(?m)^\\d+ states generated, (\\d+) distinct states found, 0 states left");

    /** Fewer would mean that an action is never enabled. */
    private static final long STATES_MIN = 20_000;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "Fencing, Fencing",
        "Fencing, FencingWithoutClocks",
        "FencingWithCounters, FencingWithCounters",
        "FencingWithCounters, FencingBesideOldRelease",
        "StandbyLease, StandbyLease",
        "BoundLease, BoundLease",
        "ClosedConnection, ClosedConnection",
        "HandOver, HandOver",
        "RestoredTokens, RestoredTokens",
        "Forgetting, Forgetting"
    })
    void theModelKeepsItsPromises(String specification, String model) throws Exception {
        String output = check(specification, Files.readString(Path.of(model + ".cfg")));
        assertThat(output).contains("Model checking completed. No error has been found.");
        Matcher states = STATES.matcher(output);
        assertThat(states.find()).as(output).isTrue();
        System.out.println(model + ": " + states.group(1) + " states");
        assertThat(Long.parseLong(states.group(1))).isGreaterThan(STATES_MIN);
    }

    @ParameterizedTest
    @CsvSource({
        "Fencing, DeadlineFromTheAnswer, Invariant OneValidTerm",
        "Fencing, NoGuard, Invariant NoStaleWrite",
        "Fencing, TokenOfDeletedKeyRepeats, Invariant NoStaleWrite",
        "FencingWithCounters, TokensOnly, Invariant NeverAgain",
        "FencingWithCounters, CountersOnly, Invariant NeverAgain",
        "FencingWithCounters, AnyCounterCountsUp, Invariant NoTurns",
        "StandbyLease, UnansweredWriteIgnored, Invariant NotEndedBeforeTheDeadline",
        "StandbyLease, ObserverCountsOneTtl, Invariant NotEndedBeforeTheDeadline",
        "StandbyLease, EndedWithoutComparison, Invariant NotEndedBeforeTheDeadline",
        "BoundLease, LateRenewalBinds, Invariant EarlyOnlyAfterTheGrace",
        "BoundLease, SilenceCounts, Invariant EarlyOnlyAfterTheGrace",
        "BoundLease, AnyConnectionCounts, Invariant EarlyOnlyAfterTheGrace",
        "ClosedConnection, RestartCounts, Invariant EarlyOnlyAfterTheGrace",
        "ClosedConnection, GraceOfAnotherConnection, Invariant EarlyOnlyAfterTheGrace",
        "ClosedConnection, EndedWithoutComparison, Invariant EarlyOnlyAfterTheGrace",
        "HandOver, ThePlanSuffices, Invariant OneOwner",
        "HandOver, NoDrain, Invariant DrainedFirst",
        "HandOver, NoDrainTimeout, Temporal properties",
        "RestoredTokens, FixedStep, Invariant TokensGrow",
        "RestoredTokens, LeastStep, Invariant TokensGrow",
        "RestoredTokens, LeadNotStored, Invariant TokensGrow",
        "RestoredTokens, LeapAfterTheBackupIgnored, Invariant TokensGrow",
        "Forgetting, Rules771cf597, Invariant NoCopyDestroyed",
        "Forgetting, JoinProvesLoss, Invariant NoCopyDestroyed",
        "Forgetting, RecoveringIgnoresItsLog, Invariant NoCopyDestroyed",
        "Forgetting, RecoveringNeverStands, Invariant Electable",
        "Forgetting, DoubtIgnored, Invariant OneLeader",
        "Forgetting, MajorityOfAbstentions, Invariant OneLeader",
        "Forgetting, AbstentionAfterARestartCounts, Invariant NoCopyDestroyed",
        "Forgetting, RecoveringCounts, Invariant NoCopyDestroyed",
        "Forgetting, RecoveryWaitsForAMajority, Invariant NoCopyDestroyed",
        "Forgetting, NoReminders, Invariant OneLeader"
    })
    @Tag("mistakes")
    void eachMistakeBreaksAPromise(String specification, String mistake, String promise) throws Exception {
        String model = Files.readString(Path.of(specification + ".cfg")).replace("\"None\"", '"' + mistake + '"');
        // TLC stops at the first violation, which could be that of another invariant.
        String invariant = promise.replace("Invariant", "INVARIANTS");
        String output =
                check(specification, invariant.equals(promise) ? model : model.replaceAll("INVARIANTS.*", invariant));
        System.out.println(output);
        assertThat(output).containsPattern("Error: " + promise + " (is|were) violated");
    }

    /** Returns what TLC has printed. It runs in its own JVM, because it keeps its state in static fields. */
    private String check(String specification, String model) throws IOException, InterruptedException {
        Path file = Files.copy(Path.of(specification + ".tla"), directory.resolve(specification + ".tla"));
        Files.writeString(directory.resolve(specification + ".cfg"), model);
        Path output = directory.resolve("output");
        Process tlc = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-XX:+UseParallelGC",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "tlc2.TLC",
                        "-deadlock",
                        file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            tlc.waitFor();
        } finally {
            tlc.destroyForcibly();
        }
        return Files.readString(output);
    }
}
