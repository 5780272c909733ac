package io.mandate.verify.nemesis.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.nemesis.worker.Ledgers;
import io.mandate.verify.nemesis.worker.Ledgers.Entry;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A ledger is written as ids with their tokens, and reports as in the instances' files, with commas between them. */
class LedgerJudgeTest {
    private static final String TWO_TERMS = "term r 1,valid r 1 0 1,call r 1 2 a,done r 1 3 a 1,"
            + "term r 2,valid r 2 10 11,call r 2 12 b,done r 2 13 b 2";

    @TempDir
    Path directory;

    private Result judge(Setup setup, String reports, String ledger, SeemingDeath... deaths) throws IOException {
        Testimony testimony = new Testimony();
        Stream.of(reports.split(",")).forEach(line -> testimony.add(line.split(" ")));
        List<Entry> entries = Stream.of(ledger.split(","))
                .map(entry -> (entry + " -").split(" "))
                .map(words -> new Entry(words[0], Long.parseLong(words[1]), words[2]))
                .toList();
        Result result = new Result();
        new LedgerJudge("r", testimony, entries, result, new Journal(result, directory)).judge(setup, List.of(deaths));
        return result;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stale r 1                      | a 1,b 2         |
            call r 2 14 c                  | a 1,b 2,c 2     |
            call r 1 4 c,done r 1 20 c 3   | a 1,b 2,c 1     | STALE_WRITE NOT_LINEARIZABLE
            call r 1 4 c                   | a 1,b 2,c 1     | STALE_WRITE NOT_LINEARIZABLE
            stale r 1                      | a 1             | LOST_ACKNOWLEDGEMENT NOT_LINEARIZABLE
            call r 2 14 c,done r 2 15 c 2  | a 1,c 2         | LOST_ACKNOWLEDGEMENT NOT_LINEARIZABLE
            stale r 1                      | a 1,b 2,b 2     | DOUBLE_APPLY NOT_LINEARIZABLE
            term r 2                       | a 1,b 2         | TOKEN_TWICE
            valid r 1 12 13                | a 1,b 2         | TWO_VALID_TERMS
            stale r 1                      | a 1 3am,b 2 3am | SLOT_TWICE
            """)
    void findsWhatIsWrong(String further, String ledger, @Nullable String expected) throws IOException {
        Result result = judge(Setup.MANDATE, TWO_TERMS + "," + further, ledger);

        assertThat(result.findings().stream()
                        .map(finding -> finding.split(":", -1)[0])
                        .distinct())
                .containsExactly(expected == null ? new String[0] : expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"a, 5, 20, 0", "b, 5, 20, 1", "a, 15, 20, 1", "a, -7000000000, -6000000000, 1"})
    void anOverlapIsAllowedOnlyWhileItsHolderSeemsDead(String instance, long fromNanos, long toNanos, int findings)
            throws IOException {
        Result result = judge(
                Setup.MANDATE_EARLY,
                TWO_TERMS + ",valid r 1 12 13",
                "a 1,b 2",
                new SeemingDeath(instance, fromNanos, toNanos));

        assertThat(result.findings()).hasSize(findings).allMatch(finding -> finding.startsWith("TWO_VALID_TERMS"));
        assertThat(result.sum("overlaps")).isOne();
    }

    @Test
    void anAllowedOverlapAllowsNoStaleWrite() throws IOException {
        Result result = judge(
                Setup.MANDATE_EARLY,
                TWO_TERMS + ",valid r 1 12 13,call r 1 14 a2",
                "a 1,b 2,a2 1",
                new SeemingDeath("a", 5, 20));

        assertThat(result.findings()).anyMatch(finding -> finding.startsWith("STALE_WRITE"));
    }

    /** Each row is a process, a token and the second of a slot. The job has reported slot 1 as skipped, if at all. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            STORE_MOVED                | false | a 1 0,a 1 1,b 2 2 |         |
            STORE_MOVED                | false | a 1 0,b 1 1,a 1 2 |         | TERM_RETURNED
            STORE_MOVED                | false | a 2 0,b 1 1       |         | STALE_WRITE
            STORE_MOVED                | false | a 1 0,b 2 0       |         | SLOT_TWICE
            STORE_MOVED                | false | a 1 0,b 2 2       | OVERRUN |
            STORE_MOVED                | false | a 1 0,b 2 2       | CUT_OFF | SLOT_LOST
            STORE_MOVED                | true  | a 1 0,b 2 2       | CUT_OFF |
            STORE_MOVED                | true  | a 1 0,b 2 2       | MISSED  | SLOT_LOST
            STORE_MOVED                | true  | a 1 0,b 2 2       |         | SLOT_LOST
            STORE_CHANGED_WITHOUT_MOVE | false | a 1 0,b 2 0,b 2 2 |         |
            STORE_CHANGED_WITHOUT_MOVE | false | a 1 0,b 1 1,a 1 2 |         | TERM_RETURNED
            """)
    void judgesAChangeByTheRows(
            Change change, boolean frozen, String rows, @Nullable String skipped, @Nullable String expected)
            throws IOException {
        Testimony testimony = new Testimony();
        if (skipped != null) {
            testimony.add("skip", Ledgers.RUNS, "0", slot("1"), slot("1"), skipped);
        }
        List<Entry> entries = Stream.of(rows.split(","))
                .map(row -> row.split(" "))
                .map(words -> new Entry(words[0] + ":" + words[2], Long.parseLong(words[1]), slot(words[2])))
                .toList();
        Result result = new Result();

        new LedgerJudge(Ledgers.RUNS, testimony, entries, result, new Journal(result, directory))
                .judgeRows(new ChangePlan(change, false, frozen, false));

        assertThat(result.findings().stream().map(finding -> finding.split(":", -1)[0]))
                .containsExactly(expected == null ? new String[0] : new String[] {expected});
    }

    private static String slot(String second) {
        return Instant.ofEpochSecond(Long.parseLong(second)).toString();
    }

    @Test
    void withoutAGuardALateWriteIsOnlyCounted() throws IOException {
        Result result = judge(Setup.CURATOR, TWO_TERMS + ",call r 1 4 c", "a 1,b 2,c 1");

        assertThat(result.findings()).isEmpty();
        assertThat(result.sum("late")).isOne();
    }
}
