package io.mandate.formats;

import static io.mandate.formats.library.ChangesFixture.FORMER_PERIOD;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Jobs;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.spi.TermText;
import io.mandate.formats.library.ChangesFixture;
import io.mandate.formats.library.Terms;
import io.mandate.formats.node.KeyDump;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library goes on after the moves and the changes of schedules that a release has made. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChangesTest extends OnReleasedKeys {
    ChangesTest() {
        super("changes");
    }

    private ElectionBuilder present(String election) {
        return ChangesFixture.election(store, runtime, election, "present");
    }

    private static Term term(Release release, String file) throws IOException {
        return TermText.parse(release.lines("changes/" + file).get(0));
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void aRenamedElectionHasTheJobsAndTheResourcesOfItsFormerName(Release release, @TempDir Path directory)
            throws Exception {
        load(release);
        Term former = term(release, ChangesFixture.TERM_BEFORE_RENAME);
        FileGuard guard = FileGuard.at(directory.resolve("ledger"));
        guard.fence(former);

        assertThat(present("invoices/eu").move("rename").formerName("billing").run())
                .as("whether the move is made again")
                .isFalse();

        assertThat(Jobs.of(store, "invoices/eu").status("done").join().runs()).isOne();
        guard.fence(Terms.lead(present("invoices/eu").join()));
        assertThatThrownBy(() -> guard.fence(former))
                .isInstanceOf(GuardException.class)
                .hasMessageContaining("invoices/eu");
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void tokensStayAboveThoseThatAMoveHasRaised(Release release) throws Exception {
        load(release);
        endTheLeasesOfTheRelease();
        long raised = term(release, ChangesFixture.TERM_AFTER_RESTORE).token();

        assertThat(present("restored").move("after-restore").wasMade()).isTrue();
        assertThat(Terms.lead(present("restored").join()).token()).isGreaterThan(raised);
    }

    /** The present leader is heavier, so the released priority counts only if the essential weights are read. */
    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void aLeaderGivesWayToThePriorityInAReleasedKeyWithItsEssentialWeight(Release release) throws IOException {
        Term term = ChangesFixture.work(present("restored").weight(3, 1).join());

        KeyDump.Key released = KeyDump.read(release.fixture("changes/keys.jsonl")).stream()
                .filter(key -> key.lease() != 0 && key.value().equals("preferred"))
                .findAny()
                .orElseThrow();
        client.grant(released.lease(), KeyDump.TTL_SECONDS);
        client.put(released.key(), released.value(), released.lease());

        eventually("the leader is asked to resign", () -> term.resignRequested().isDone());
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void aJobRunsTheSlotsThatItsFormerScheduleOwes(Release release) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        Election reports = present("reports").join();
        Instant cutOff =
                reports.jobs().status("changed").join().running().orElseThrow().slot();
        List<Instant> slots = new CopyOnWriteArrayList<>();

        ChangesFixture.changedJob(reports).start((term, slot) -> slots.add(slot));

        eventually("the owed slots have run", () -> slots.size() >= ChangesFixture.OWED_SLOTS_MIN);
        assertThat(List.copyOf(slots))
                .startsWith(cutOff, cutOff.plus(FORMER_PERIOD), cutOff.plus(FORMER_PERIOD.multipliedBy(2)));
    }
}
