package io.mandate.election;

import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.VirtualFleet.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Among the instances that have the work, the priority decides. */
@Timeout(60)
class PriorityAndWorkTest {
    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final List<String> leaders = new ArrayList<>();

    /**
     * @param rank as {@code priority/weight/essential}; without the last part, the key is that of {@code weight(int)}
     */
    private Election join(String name, String rank) {
        String[] parts = rank.split("/", -1);
        int weight = Integer.parseInt(parts[1]);
        Election election = fleet.join(name, builder -> {
            builder.priority(Integer.parseInt(parts[0]));
            return parts.length == 2 ? builder.weight(weight) : builder.weight(weight, Integer.parseInt(parts[2]));
        });
        election.runInEveryTerm(term -> leaders.add(name));
        return election;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "one more listener or job does not beat a priority, 100/1/0, 0/2/0, 0/1/0, a",
        "with equal priorities the heaviest leads, 0/2/2, 0/6/1, 0/1/0, b",
        "one more bean beats a priority, 100/2/0, 0/3/1, 0/1/0, b",
        "a priority without any work does not count, 100/0/0, 0/1/0, 5/1/0, c",
        "a candidate between the two does not make them take turns, 100/1/1, 0/5/1, 0/3/0, a",
        "beside a plain weight all go by weights, 100/1, 0/2/0, 100/1/0, b"
    })
    void oneCandidateLeadsForGoodInWhicheverOrderTheyJoin(String rule, String a, String b, String c, String leader) {
        List<String> ranks = List.of(a, b, c);
        for (int first = 0; first < ranks.size(); first++) {
            List<Election> joined = new ArrayList<>();
            for (int i = first; i < first + ranks.size(); i++) {
                joined.add(join(List.of("a", "b", "c").get(i % 3), ranks.get(i % 3)));
                fleet.time.runFor(Duration.ofSeconds(20));
            }
            List<String> settled = List.copyOf(leaders);
            fleet.time.runFor(Duration.ofMinutes(1));

            assertThat(leaders).as(rule).isEqualTo(settled).endsWith(leader);
            joined.forEach(election -> fleet.soon(election.closeAsync()));
            leaders.clear();
        }
    }

    @Test
    void thePriorityDecidesWhenTheLastPlainWeightIsGone() {
        Election old = join("old", "0/1");
        join("main", "100/1/0");
        join("standby", "0/2/0");
        fleet.runUntil(20);
        assertThat(leaders).endsWith("standby");

        fleet.soon(old.closeAsync());
        fleet.runUntil(40);

        assertThat(leaders).endsWith("standby", "main");
    }

    private void startStandbyWithOneMoreJob(Duration period) {
        fleet.start(join("main", "100/1/0"), "mail", SECONDLY);
        fleet.runUntil(10);
        Election standby = join("standby", "0/2/0");
        fleet.start(standby, "mail", SECONDLY);
        fleet.start(standby, "check", Schedule.fixedRate(period));
    }

    @Test
    void aStandbyLeadsOnlyForTheRunsOfItsRareJob() {
        startStandbyWithOneMoreJob(Duration.ofMinutes(5));
        fleet.runUntil(700);

        assertThat(fleet.slotsOf("check")).containsExactly(300L, 600L);
        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 699));
        assertThat(leaders).containsExactly("main", "standby", "main", "standby", "main");
        assertThat(fleet.runsOf("mail"))
                .extracting(Run::candidate)
                .filteredOn("standby"::equals)
                .hasSizeLessThan(10);
    }

    @Test
    void aStandbyWhoseJobIsFrequentKeepsTheElectionAtItsSecondHandOver() {
        startStandbyWithOneMoreJob(Duration.ofSeconds(1));
        fleet.runUntil(700);

        assertThat(fleet.slotsOf("check")).isEqualTo(seconds(11, 699));
        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 699));
        assertThat(leaders).containsExactly("main", "standby", "main", "standby");
    }
}
