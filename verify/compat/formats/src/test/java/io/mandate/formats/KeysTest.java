package io.mandate.formats;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Leadership;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.Term;
import io.mandate.election.TermRecord;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.partition.PartitionAdmin;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionWork;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.KeysFixture;
import io.mandate.formats.library.Terms;
import io.mandate.formats.node.KeyDump;
import io.mandate.shedlock.FencedLock;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.store.etcd.StoreGuard;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library reads the keys that the library of a release has left in a store, and goes on from there. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KeysTest extends OnReleasedKeys {
    KeysTest() {
        super("keys");
    }

    private KeyDump.Key key(String name) {
        return keys.stream().filter(key -> key.key().equals(name)).findFirst().orElseThrow();
    }

    private Election candidate(String election) {
        return Election.on(store)
                .runtime(runtime)
                .name(election)
                .candidate("present")
                .ttl(Duration.ofHours(1))
                .join();
    }

    @ParameterizedTest
    @EnumSource
    void candidatesHistoriesMembersAndPlansAreReadAsTheReleaseReadThem(Release release) throws IOException {
        load(release);
        assertThat(key("orders/assignment/plan").value())
                .startsWith("mandate-plan-1\n")
                .contains("remembered host-3");
        assertThat(key("events/assignment/plan").value()).startsWith("mandate-plan-1z ");

        assertThat(KeysFixture.describe(store)).isEqualTo(release.lines("keys/expected.txt"));
    }

    @ParameterizedTest
    @EnumSource
    void aCandidateWaitsForTheReleasedLeaderAndContinuesItsHistory(Release release) throws Exception {
        load(release);
        Election billing = candidate("billing");
        List<TermRecord> before = billing.history().join();
        var leadership = billing.lead();
        eventually(
                "it waits",
                () -> billing.candidates().join().equals(List.of("zweiter Kandidat ü", "waiting", "present")));
        assertThat(leadership).isNotDone();

        endTheLeasesOfTheRelease();

        try (Leadership leads = leadership.get()) {
            long token = leads.term().token();
            assertThat(token).isGreaterThan(before.get(0).token());
            assertThat(eventually(
                            "the term is recorded",
                            () -> billing.history().join(),
                            terms -> terms.get(0).token() == token))
                    .extracting(TermRecord::token)
                    .containsExactly(token, before.get(0).token(), before.get(1).token());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "FIRST, '', mandate/schedule/reports",
        "SECOND, '', mandate/schedule/reports",
        "SECOND, weekly, mandate/schedules/weekly/reports",
        "THIRD, '', mandate/schedule/reports",
        "THIRD, weekly, mandate/schedules/weekly/reports",
        "FOURTH, '', mandate/schedule/reports",
        "FOURTH, weekly, mandate/schedules/weekly/reports",
        "FIFTH, '', mandate/schedule/reports",
        "FIFTH, weekly, mandate/schedules/weekly/reports",
        "SIXTH, '', mandate/schedule/reports",
        "SIXTH, weekly, mandate/schedules/weekly/reports",
        "SEVENTH, '', mandate/schedule/reports",
        "SEVENTH, weekly, mandate/schedules/weekly/reports"
    })
    void aScheduleContinuesAfterTheRecordedSlot(Release release, String name, String record) throws IOException {
        load(release);
        Instant finished = Instant.parse(key(record).value().split(" ", -1)[2]);
        ScheduleBuilder builder = candidate("reports")
                .schedule(Schedule.fixedDelay(Schedule.PERIOD_MAX))
                .missedRuns(MissedRuns.CATCH_UP);

        try (LeaderSchedule schedule = (name.isEmpty() ? builder : builder.name(name))
                .start((term, slot) -> term.resignRequested().get())) {
            assertThat(eventually(
                            "the next slot is known", () -> schedule.health().slot(), Optional::isPresent))
                    .contains(finished.plus(Schedule.PERIOD_MAX));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberTakesOverAWorkloadByItsPlanAndItsSettings(Release release) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        PartitionAdmin admin = PartitionedWorkload.admin(store, "orders");
        PartitionedWorkload orders =
                PartitionedWorkload.of(store, "orders", 6).runtime(runtime).rebalanceDelay(Duration.ZERO);
        PartitionWork work = partition -> partition.term().resignRequested().get();
        orders.member("host-9").join(work).joined().join();
        PartitionMembership member = orders.member("host-3").join(work);

        admin.resume().join();

        eventually(
                "host-3 owns all partitions, because host-9 is drained",
                () -> member.owned().size() == 6);
        long newest = keys.get(keys.size() - 1).creation();
        assertThat(member.owned().values()).allMatch(token -> token > newest);
    }

    @ParameterizedTest
    @EnumSource
    void aStoreGuardRepeatsTheResultsOfOperations(Release release) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        StoreGuard guard = StoreGuard.on(store, "shop");
        // The first release did not record the election of a resource.
        if (release != Release.FIRST) {
            Term other = Terms.lead(candidate("other"));
            assertThatThrownBy(() -> guard.fence(other)).isInstanceOf(WrongElectionException.class);
        }
        Term term = Terms.lead(candidate("billing"));

        GuardedLedger.RESULTS.forEach((id, result) -> {
            assertThat(guard.once(term, id, changes -> {
                        changes.put("shop/" + id, "twice");
                        return "twice";
                    }))
                    .isEqualTo(result);
            assertThat(guard.read("shop/" + id).orElseThrow().value()).isEqualTo("done");
        });
    }

    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void shedLockRespectsAHeldLockAndTakesAnExpiredOne(Release release) throws IOException {
        load(release);
        MandateLockProvider locks = new MandateLockProvider(store);

        assertThat(locks.lock(now("held für/100 years"))).isEmpty();
        FencedLock taken = (FencedLock) locks.lock(now("expired")).orElseThrow();
        try {
            assertThat(taken.term().token())
                    .isGreaterThan(key("shedlock/expired/lock").creation());
            assertThat(store.read("shedlock/expired/lock").join().orElseThrow().creation())
                    .isEqualTo(taken.term().token());
        } finally {
            taken.unlock();
        }
    }

    private static LockConfiguration now(String lock) {
        return new LockConfiguration(Instant.now(), lock, Duration.ofHours(1), Duration.ZERO);
    }
}
