package io.mandate.cli.console;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.mandate.console.store.Holders;
import io.mandate.console.store.Refusal;
import io.mandate.console.store.StoreConsole;
import io.mandate.console.store.Survey;
import io.mandate.console.view.Query;
import io.mandate.console.view.RunState;
import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.etcdapi.console.JobRow;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The views of a store without leases, with a clock of the test's. */
@Timeout(120)
@Tag("slow")
class StoreViewsTest {
    /** Each poll takes a second by the test's clock, and no lease must end while a test waits. */
    private static final Duration TTL = Duration.ofDays(1);

    private final InMemoryCasStore records = new InMemoryCasStore(Runnable::run);
    private final AtomicLong nowNanos = new AtomicLong();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();
    private volatile boolean away;

    @AutoClose
    private final LeaseStore application = new EmulatedLeases(records.connect());

    /** The console's connection, which counts. */
    private final class Counted extends InMemoryCasStore {
        private final boolean lists;

        Counted(boolean lists) {
            super(records);
            this.lists = lists;
            open.incrementAndGet();
        }

        private <A> CompletionStage<A> count(Supplier<CompletionStage<A>> request) {
            requests.incrementAndGet();
            return away ? CompletableFuture.failedStage(new StoreException("the store is away")) : request.get();
        }

        @Override
        public CompletionStage<List<VersionedRecord>> peek(List<String> names) {
            return count(() -> readAll(names));
        }

        @Override
        public boolean lists() {
            return lists;
        }

        @Override
        public CompletionStage<Map<String, String>> list(String prefix) {
            return count(() -> CompletableFuture.completedStage(records.names().stream()
                    .filter(name -> name.startsWith(prefix))
                    .collect(Collectors.toMap(name -> name, records::content))));
        }

        @Override
        public CompletionStage<Optional<String>> compareAndSet(
                String name, String expectedVersion, String content, String summary) {
            writes.incrementAndGet();
            return super.compareAndSet(name, expectedVersion, content, summary);
        }

        @Override
        public void close() {
            open.decrementAndGet();
            super.close();
        }
    }

    private StoreConsole console(boolean allowsActions, String... names) {
        return new StoreConsole(
                group -> new EmulatedLeases(new Counted(names.length == 0)),
                () -> List.of(names),
                allowsActions,
                nowNanos::get);
    }

    private View poll(StoreConsole console, ViewRequest.Section section) {
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        return view(console, section, "");
    }

    /** Also checks that the view is what a node's gateway would make of its message. */
    private static View view(StoreConsole console, ViewRequest.Section section, String name) {
        JsonElement sent = JsonParser.parseString(console.view(0, section.name(), new Query("", name)))
                .getAsJsonObject()
                .get("result");
        View.Builder view = View.newBuilder();
        try {
            JsonFormat.parser().merge(sent.toString(), view);
            assertThat(sent)
                    .isEqualTo(JsonParser.parseString(
                            JsonFormat.printer().preservingProtoFieldNames().print(view)));
        } catch (InvalidProtocolBufferException other) {
            throw new AssertionError(other);
        }
        return view.build();
    }

    /** A candidate that never renews its lease. */
    private void campaign(String election, String candidate) {
        long lease = Survey.await(application.grant(TTL.toMillis())).leaseId();
        Survey.await(application.compareAndSet(election + "/" + Long.toHexString(lease), 0, candidate, lease));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void showsElectionsJobsAndWorkloadsWithoutAWrite(boolean named) {
        campaign("other", "bob");
        try (StoreConsole console = named ? console(false, "shop", "orders", "shpo") : console(false);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            Election shop = Election.on(application)
                    .runtime(runtime)
                    .ttl(TTL)
                    .name("shop")
                    .candidate("ada")
                    .join();
            shop.schedule(Schedule.fixedDelay(Duration.ofDays(1))).name("bill").start((term, slot) -> {
                throw new IllegalStateException("<b>no money</b>");
            });
            PartitionedWorkload.of(application, "orders", 3)
                    .runtime(runtime)
                    .ttl(TTL)
                    .rebalanceDelay(Duration.ofMillis(100))
                    .member("eve")
                    .joinAsync(Partition::drainRequested);
            eventually(
                    "the job is listed",
                    () -> poll(console, ViewRequest.Section.JOBS).getJobsCount() == 1);
            shop.jobs().runNow("bill").join();

            JobRow job = eventually(
                    "the job has failed",
                    () -> poll(console, ViewRequest.Section.JOBS).getJobs(0),
                    row -> row.getFailures() > 0);
            eventually(
                    "all partitions have an owner",
                    () -> poll(console, ViewRequest.Section.PARTITIONS).getMap().getOwnersList(),
                    List.of(0, 0, 0)::equals);
            View elections = poll(console, ViewRequest.Section.ELECTIONS);

            assertThat(job.getLastRun().getFailure()).contains("<b>no money</b>");
            assertThat(job.getHistoryList()).isEmpty();
            assertThat(view(console, ViewRequest.Section.JOBS, "shop/bill")
                            .getJob()
                            .getHistoryList())
                    .extracting(run -> run.getNumber() + " " + run.getRequested() + " " + run.getResult())
                    .containsExactly("1 true FAILED");
            assertThat(view(console, ViewRequest.Section.JOBS, "shop/other").hasJob())
                    .isFalse();
            assertThat(job.getMaySteer()).isFalse();
            assertThat(elections.getElectionsList())
                    .extracting(row -> row.getName() + " " + row.getLeader())
                    .isEqualTo(named ? List.of("shop ada") : List.of("other bob", "shop ada"));
            assertThat(elections.getNotice()).isEqualTo(named ? "The store has no election or workload 'shpo'." : "");
            assertThat(writes).hasValue(0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aJobWithPartitionsHasOneRow(boolean named) {
        try (StoreConsole console = named ? console(true, "shop") : console(true);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            Election.on(application)
                    .runtime(runtime)
                    .ttl(TTL)
                    .name("shop")
                    .candidate("ada")
                    .join()
                    .schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                    .initialDelay(Duration.ZERO)
                    .name("bill")
                    .partitions(11)
                    .start((term, slot) -> {});

            View jobs = eventually(
                    "all have run",
                    () -> poll(console, ViewRequest.Section.JOBS),
                    view -> view.getJob().getRuns() == 11);

            assertThat(jobs.getJobsList())
                    .extracting(row -> row.getName() + " " + row.getPartitionCount())
                    .containsExactly("bill 11");
            assertThat(jobs.getJob().getPartitionsList())
                    .allMatch(row -> row.getLastRun().getCandidate().equals("ada")
                            && row.getLastRun().getSlotMillis() > 0)
                    .extracting(JobRow::getName)
                    .endsWith("bill~9of11", "bill~10of11");
            assertThat(view(console, ViewRequest.Section.JOBS, "shop/bill~3of11")
                            .getJob()
                            .getHistoryList())
                    .hasSize(1);
        }
    }

    @Test
    void aDeadLeaderIsLeftOutWhenItsLeaseHasBeenUnchangedForItsTtl() {
        campaign("shop", "ada");
        try (StoreConsole console = console(false)) {
            poll(console, ViewRequest.Section.ELECTIONS);
            nowNanos.addAndGet(TTL.minusSeconds(2).toNanos());
            assertThat(poll(console, ViewRequest.Section.ELECTIONS).getElectionsCount())
                    .isOne();

            assertThat(poll(console, ViewRequest.Section.ELECTIONS).getElectionsCount())
                    .isZero();
            assertThat(writes).hasValue(0);
        }
    }

    @Test
    void aLeaderWhoseLastRenewalIsDatedLongAgoIsUnconfirmed() {
        campaign("shop", "ada");
        KeyLayout.Holder term = new KeyLayout.Holder("shop", Long.MAX_VALUE);
        assertThat(isUnconfirmedOnANewConsole()).isFalse();
        assertThat(Holders.stateOf(application, term)).isEqualTo(RunState.RUNNING);

        // The date is the last field of a lease's record, and 1 is a millisecond of 1970.
        records.names().stream()
                .filter(name -> name.startsWith("lease/"))
                .forEach(name -> records.put(name, records.content(name).replaceFirst("\\d+ $", "1 ")));

        assertThat(isUnconfirmedOnANewConsole()).isTrue();
        assertThat(Holders.stateOf(application, term)).isEqualTo(RunState.UNCONFIRMED);
    }

    private boolean isUnconfirmedOnANewConsole() {
        try (StoreConsole console = console(false)) {
            return poll(console, ViewRequest.Section.ELECTIONS).getElection().getUnconfirmed();
        }
    }

    @Test
    void pagesShareOnePollAndWithoutAPageTheStoreGetsNothing() {
        campaign("shop", "ada");
        try (StoreConsole console = console(false)) {
            assertThat(open).hasValue(0);
            poll(console, ViewRequest.Section.ELECTIONS);
            int ofOnePoll = requests.get();

            for (ViewRequest.Section section : List.of(ViewRequest.Section.JOBS, ViewRequest.Section.ELECTIONS)) {
                view(console, section, "");
            }
            nowNanos.addAndGet(TTL.toNanos());
            eventually("the console has disconnected", () -> open.get() == 0);

            assertThat(requests).hasPositiveValue().hasValue(ofOnePoll);
            campaign("later", "bob");
            assertThat(poll(console, ViewRequest.Section.ELECTIONS).getElectionsList())
                    .as("the lease of the first is known to be unchanged for its TTL")
                    .extracting(row -> row.getName())
                    .containsExactly("later");
        }
    }

    @Test
    void aStoreThatIsAwayIsReportedUntilItIsBack() {
        campaign("shop", "ada");
        try (StoreConsole console = console(false)) {
            away = true;
            assertThatThrownBy(() -> poll(console, ViewRequest.Section.ELECTIONS))
                    .hasMessage("the store is away")
                    .hasFieldOrPropertyWithValue("status", Refusal.STORE_UNAVAILABLE);

            away = false;

            assertThat(poll(console, ViewRequest.Section.ELECTIONS).getElectionsCount())
                    .isOne();
        }
    }

    @Test
    void aRecordOfAnotherVersionSpoilsOnlyItsRow() {
        Survey.await(application.compareAndSet("mandate/history/shop/job/=bill/state", 0, "mandate-job-9", 0));
        try (StoreConsole console = console(true)) {
            assertThat(poll(console, ViewRequest.Section.JOBS).getJobs(0).getUnreadable())
                    .contains("mandate-job-9");
        }
    }

    @Test
    void refusesWhatItWasNotStartedFor() {
        try (StoreConsole reading = console(false);
                StoreConsole other = console(true, "other");
                LeaseStore unlisted = new EmulatedLeases(new Counted(false))) {
            assertThatThrownBy(() -> reading.steer(0, "shop", "", "PAUSE")).hasMessageContaining("--allow-actions");
            assertThatThrownBy(() -> other.steer(0, "shop", "", "PAUSE")).hasMessageContaining("shows only [other]");
            assertThatThrownBy(() -> reading.steer(1, "shop", "", "PAUSE")).isInstanceOf(Refusal.class);
            assertThatThrownBy(() -> reading.view(1, "JOBS", new Query("", ""))).hasMessageContaining("no group 1");
            assertThatThrownBy(() -> ConsoleServer.requireShowable(unlisted, List.of()))
                    .hasMessageContaining("cannot list its elections");
            assertThat(writes).hasValue(0);
        }
    }
}
