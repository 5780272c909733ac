package io.mandate.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.LoggedLines;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NoLeaderWarningTest {
    private static final long SELF = 0xa;
    private static final long OTHER = 0xb;

    private final KnownLeader leadership = new KnownLeader(SELF);
    private int connected = 1;
    private Map<String, String> awaited = Map.of();
    private Map<String, List<String>> displaced = Map.of();
    private Electorate.Loss loss = Electorate.Loss.NONE;

    private NoLeaderWarning warning(long electionTimeoutMillis) {
        return new NoLeaderWarning(
                3, leadership, () -> new Electorate(3, connected, awaited, displaced, loss), electionTimeoutMillis);
    }

    private static void tickUntil(NoLeaderWarning warning, int fromSecond, int toSecond) {
        for (int second = fromSecond; second <= toSecond; second++) {
            warning.tick(TimeUnit.SECONDS.toNanos(second));
        }
    }

    private static List<String> linesOf(Runnable scenario) {
        try (LoggedLines logged = LoggedLines.of(NoLeaderWarning.class)) {
            scenario.run();
            return logged.all();
        }
    }

    @Test
    void aNodeWithoutAMajorityWarnsOnceAndReportsTheNextLeader() {
        NoLeaderWarning warning = warning(1_000);
        assertThat(linesOf(() -> tickUntil(warning, 1, 10))).isEmpty();
        assertThat(linesOf(() -> tickUntil(warning, 11, 60)))
                .singleElement()
                .asString()
                .startsWith(
                        "WARN no-leader group=3 for-seconds=10 connected=1/3 reason=\"a majority is 2 members: start");
        leadership.update(7, OTHER);
        assertThat(linesOf(() -> tickUntil(warning, 61, 70)))
                .containsExactly("INFO leader-again group=3 leader=b after-seconds=60");
    }

    @Test
    void anElectionThatEndsInTimeCausesNoWarning() {
        NoLeaderWarning warning = warning(1_000);
        assertThat(linesOf(() -> {
                    for (int second = 0; second < 90; second += 9) {
                        tickUntil(warning, second, second + 8);
                        leadership.update(second + 1, SELF);
                        tickUntil(warning, second + 9, second + 9);
                        leadership.update(second + 1, 0);
                    }
                }))
                .isEmpty();
    }

    @Test
    void aConnectedMajorityWithoutALeaderIsDistinguishedFromAMissingOne() {
        connected = 3;
        assertThat(linesOf(() -> tickUntil(warning(1_000), 0, 10)))
                .singleElement()
                .asString()
                .contains("connected=3/3", "a majority is connected but elects no leader");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anElectionThatNeedsAllVotersNamesTheAbsentOneAndWhatEndsTheWait(boolean ownTruncation) {
        NoLeaderWarning warning = warning(1_000);
        tickUntil(warning, 0, 15);
        connected = 2;
        awaited = Map.of("c0ffee", "http://c:2380");
        loss = ownTruncation ? Electorate.Loss.LAST_WRITE : Electorate.Loss.NONE;
        assertThat(linesOf(() -> tickUntil(warning, 16, 60)))
                .singleElement()
                .asString()
                .contains("connected=2/3", "waits for member c0ffee at http://c:2380", "--give-up-members c0ffee")
                .contains(
                        ownTruncation ? "this member may have lost a write" : "If one of them has logged log-in-doubt")
                .doesNotContain("election-timeout");
    }

    @Test
    void aLongElectionTimeoutAllowsForSeveralElections() {
        NoLeaderWarning warning = warning(20_000);
        assertThat(linesOf(() -> tickUntil(warning, 0, 79))).isEmpty();
        assertThat(linesOf(() -> tickUntil(warning, 80, 90))).hasSize(1);
    }

    @Test
    void aDirectoryThatMayHaveTheWriteIsNamedBeforeAnyMemberIsGivenUp() {
        connected = 2;
        awaited = Map.of("c0ffee", "http://c:2380");
        displaced = Map.of("b", List.of("http://moved:2380"));
        assertThat(linesOf(() -> tickUntil(warning(1_000), 0, 10)))
                .singleElement()
                .asString()
                .containsSubsequence("Member b had moved to http://moved:2380", "Only if all", "--give-up-members");

        displaced = Map.of();
        loss = Electorate.Loss.OLDER_DISK;
        assertThat(linesOf(() -> tickUntil(warning(1_000), 0, 10)))
                .singleElement()
                .asString()
                .contains("stop this process")
                .doesNotContain("--give-up-members");
    }
}
