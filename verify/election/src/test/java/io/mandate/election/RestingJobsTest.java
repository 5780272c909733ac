package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that are not due cost next to nothing, and still notice what makes them due. */
@Timeout(60)
class RestingJobsTest {
    private static final Schedule IN_JULY = Schedule.cron("0 0 1 7 *", ZoneOffset.UTC);
    private static final Duration UNTIL_JULY = Duration.ofDays(181);

    /** So many that no test lasts until it is the turn of the last job. */
    private static final int JOBS = 200;

    private static final String LAST = "job" + JOBS;

    private static final Pattern KEY_OF_JOB = Pattern.compile("/jobs?/=|/schedules/");

    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final Jobs operator = fleet.join("operator").jobs();

    private void startJobs(Election election, int count) {
        for (int job = 1; job <= count; job++) {
            fleet.start(election, "job" + job, IN_JULY);
        }
    }

    /** Starts the jobs on the instance "owner", which follows a leader without jobs unless it leads. */
    private void startOwner(boolean leads) {
        if (!leads) {
            fleet.join("bare").runInEveryTerm(term -> {});
            fleet.runUntil(1);
        }
        startJobs(fleet.join("owner"), JOBS);
        fleet.runUntil(10);
    }

    private Election joinCounting(String name, AtomicInteger keys) {
        VirtualScheduler process = fleet.process(name);
        LeaseStore store = fleet.store.client(process);
        LeaseStore counted = (LeaseStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LeaseStore.class}, (proxy, method, arguments) -> {
                    keys.addAndGet((int) KEY_OF_JOB
                            .matcher(Arrays.toString(arguments))
                            .results()
                            .count());
                    return method.invoke(store, arguments);
                });
        return fleet.join(process.election(counted, 1).name("shop").executor(new VirtualExecutor(process)));
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 300})
    void theRequestsOfAnIdleInstanceDoNotGrowWithItsJobs(int jobs) {
        AtomicInteger ofLeader = new AtomicInteger();
        AtomicInteger ofFollower = new AtomicInteger();
        startJobs(joinCounting("leader", ofLeader), jobs);
        fleet.runUntil(5);
        startJobs(joinCounting("follower", ofFollower), jobs);
        fleet.runUntil(20);
        ofLeader.set(0);
        ofFollower.set(0);
        fleet.runUntil(620);

        assertThat(ofLeader).as("20 times the listings and ten jobs").hasValue(20 * 11);
        assertThat(ofFollower)
                .as("10 times the listings and both records of ten jobs")
                .hasValue(10 * 21);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestedRunBegins(boolean leads) {
        startOwner(leads);
        fleet.soon(operator.runNow(LAST));
        fleet.runUntil(leads ? 11 : 80);

        assertThat(fleet.slotsOf(LAST)).containsExactly(10L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResumedJobRuns(boolean leads) {
        startOwner(leads);
        fleet.soon(operator.pause(LAST));
        fleet.runUntil(70);
        fleet.soon(operator.resume(LAST));
        fleet.runUntil(130);
        fleet.process("owner").setWallForward(UNTIL_JULY.minusSeconds(250).toNanos());
        fleet.runUntil(280);

        assertThat(fleet.slotsOf(LAST)).containsExactly(UNTIL_JULY.toSeconds());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allJobsFollowAClockThatIsSet(boolean leads) {
        startOwner(leads);
        fleet.process("owner").setWallForward(UNTIL_JULY.minusSeconds(100).toNanos());
        fleet.runUntil(99);
        assertThat(fleet.runs).isEmpty();
        fleet.runUntil(leads ? 101 : 115);

        assertThat(fleet.runs).hasSize(JOBS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestWhoseWriterHasDiedBeforeItWroteTheListingIsFoundInTurn(boolean leads) {
        startOwner(leads);
        String key = new JobKeys("shop", "job25").record();
        JobRecord job = JobRecordText.read(fleet.store.entries(key).get(0).value());
        fleet.store.operatorWrites(
                key, JobRecordText.write(job.with(job.control().request(VirtualFleet.START))));
        fleet.runUntil(leads ? 100 : 200);

        assertThat(fleet.slotsOf("job25")).containsExactly(0L);
    }

    @Test
    void aForgottenJobThatTheLeaderStillHasComesBack() {
        startOwner(true);
        fleet.soon(operator.forget(LAST));
        fleet.runUntil(70);

        assertThat(fleet.soon(operator.status(LAST)).nextSlot()).contains(VirtualFleet.START.plus(UNTIL_JULY));
    }

    @Test
    void aFollowerBringsItsScheduleBackWhenTheLeaderWithAnotherHasClosedTheJob() {
        Election leader = fleet.join("leader");
        leader.runInEveryTerm(term -> {});
        fleet.runUntil(1);
        startJobs(fleet.join("follower"), JOBS);
        fleet.runUntil(70);
        String own = fleet.soon(operator.status(LAST)).schedule();
        LeaderSchedule other = fleet.start(leader, LAST, VirtualFleet.HOURLY);
        fleet.runUntil(80);
        assertThat(fleet.soon(operator.status(LAST)).schedule()).isNotEqualTo(own);
        other.closeAsync();
        fleet.at(90, leader::closeAsync);
        fleet.join("bare", bare -> bare.weight(5)).runInEveryTerm(term -> {});
        fleet.runUntil(200);

        assertThat(fleet.soon(operator.status(LAST)).schedule()).isEqualTo(own);
    }
}
