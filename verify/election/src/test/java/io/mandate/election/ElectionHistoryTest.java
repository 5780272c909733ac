package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Histories are written beside elections, which do not wait for them. */
class ElectionHistoryTest {
    private static final Duration REQUEST_MAX = Duration.ofMillis(2);
    /** One request, and the delays of the executor. */
    private static final Duration RELEASE_MAX = REQUEST_MAX.plusMillis(6);

    private final VirtualCandidates candidates = new VirtualCandidates();

    @AfterEach
    void close() {
        candidates.close();
    }

    /** The results of requests for histories: success, a collision, no answer, or a failure. */
    private enum Histories {
        WRITTEN,
        LOST_TO_OTHERS,
        UNANSWERED,
        REFUSED
    }

    private Histories histories = Histories.WRITTEN;
    private final List<Runnable> unanswered = new ArrayList<>();

    private final class ViewOfHistories extends ForwardingStore {
        ViewOfHistories(LeaseStore inner) {
            super(inner);
        }

        @Override
        public CompletionStage<Optional<Entry>> read(String key) {
            if (histories == Histories.WRITTEN || histories == Histories.LOST_TO_OTHERS) {
                return inner.read(key);
            }
            assertThat(key).as("read by histories only").startsWith("mandate/history/");
            if (histories == Histories.REFUSED) {
                return CompletableFuture.failedFuture(new StoreException("no histories today"));
            }
            CompletableFuture<Optional<Entry>> answer = new CompletableFuture<>();
            unanswered.add(() -> inner.read(key).thenAccept(answer::complete));
            return answer;
        }

        @Override
        public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long leaseId) {
            boolean lost = histories == Histories.LOST_TO_OTHERS && key.startsWith("mandate/history/");
            return inner.compareAndSet(key, lost ? Long.MAX_VALUE : version, value, leaseId);
        }
    }

    private Election join(String process) {
        return candidates.join(candidates.describe(process, ViewOfHistories::new));
    }

    private List<TermRecord> history() {
        return candidates.soon(candidates.join("reader").history());
    }

    @Test
    void releasingTakesTheTimeOfOneRequestWhateverHappensToTheHistory() {
        for (Histories each : Histories.values()) {
            histories = each;
            Election election = join("one");
            for (int i = 0; i < 10; i++) {
                Leadership held = candidates.soon(election.lead());
                candidates.await(held.release(), RELEASE_MAX);
            }
        }
    }

    @Test
    void handingOverDoesNotWaitForHistoriesThatAreBeingWritten() {
        histories = Histories.UNANSWERED;
        ElectionBuilder described = candidates.describe("one", ViewOfHistories::new);
        // More than the requests that may be under way at the same time.
        for (int i = 0; i < 20; i++) {
            Election election = candidates.join(described.name("e" + i));
            Leadership held = candidates.soon(election.lead());
            candidates.await(held.release(), RELEASE_MAX);
        }
        assertThat(unanswered).as("batches of histories under way").hasSize(16);
    }

    @Test
    void theEndOfATermIsWrittenAfterTheNextOneHasBegun() {
        Leadership first = candidates.soon(join("one").lead());
        CompletableFuture<Leadership> next = join("two").lead();
        candidates.time.runFor(Duration.ofSeconds(1));
        first.release();
        candidates.soon(next);
        assertThat(history()).extracting(TermRecord::why).doesNotContain(Optional.of(TermEnd.RESIGNED));
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(history())
                .extracting(TermRecord::why)
                .containsExactly(Optional.empty(), Optional.of(TermEnd.RESIGNED));
    }

    @Test
    void closingWaitsUntilTheLastTermIsWritten() {
        Election election = join("one");
        candidates.soon(candidates.soon(election.lead()).release());
        candidates.soon(election.closeAsync());
        assertThat(history()).extracting(TermRecord::why).containsExactly(Optional.of(TermEnd.RESIGNED));
    }

    @Test
    void closingWaitsAtMostASecondForTheHistoryWhichIsStillWritten() {
        histories = Histories.UNANSWERED;
        Election election = join("one");
        candidates.soon(candidates.soon(election.lead()).release());
        CompletableFuture<Void> closing = election.closeAsync();
        candidates.time.runFor(Duration.ofMillis(900));
        assertThat(closing).isNotDone();
        candidates.await(closing, Duration.ofMillis(110));

        histories = Histories.WRITTEN;
        unanswered.forEach(Runnable::run);
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(history()).extracting(TermRecord::why).containsExactly(Optional.of(TermEnd.RESIGNED));
        assertThat(candidates.store.leases()).as("the lease is given back").isEmpty();
    }

    @Test
    void aCandidateThatClosesGivesUpAHistoryThatTheStoreRefuses() {
        histories = Histories.REFUSED;
        Election election = join("one");
        candidates.soon(candidates.soon(election.lead()).release());
        candidates.await(election.closeAsync(), Duration.ofMillis(1_010));
        candidates.time.runFor(Duration.ofSeconds(10));
        assertThat(candidates.store.leases()).as("the lease is given back").isEmpty();
    }

    @Test
    void aHistoryThatTheStoreRefusedIsWrittenLater() {
        Election election = join("one");
        Leadership held = candidates.soon(election.lead());
        candidates.time.runFor(Duration.ofSeconds(1));
        histories = Histories.REFUSED;
        held.release();
        candidates.time.runFor(Duration.ofMinutes(1));
        assertThat(history()).extracting(TermRecord::why).containsExactly(Optional.empty());
        histories = Histories.WRITTEN;
        candidates.time.runFor(Duration.ofSeconds(15));
        assertThat(history()).extracting(TermRecord::why).containsExactly(Optional.of(TermEnd.RESIGNED));
    }

    @Test
    void workThatStopsBecauseARenewalIsOverdueHasNotResigned() {
        VirtualScheduler process = new VirtualScheduler(candidates.time, "one");
        AtomicInteger turns = new AtomicInteger();
        LeaseStore unrenewed = new ForwardingStore(candidates.store.client(process)) {
            @Override
            public CompletionStage<Optional<Long>> renew(long leaseId) {
                return turns.get() == 0 ? new CompletableFuture<>() : super.renew(leaseId);
            }
        };
        Election election = candidates.join(process.election(unrenewed, 1)
                .name(VirtualCandidates.NAME)
                .ttl(Duration.ofSeconds(2))
                // The work begins when a renewal is overdue but the term has not ended.
                .executor(task -> process.deliver(Duration.ofMillis(1_700).toNanos(), task)));
        CompletableFuture<Void> working = election.runWhileLeadingAsync(term -> {
            if (turns.getAndIncrement() == 0) {
                term.requireValid(Duration.ofSeconds(5));
            }
        });
        candidates.await(working, Duration.ofSeconds(20));
        candidates.time.runFor(Duration.ofSeconds(5));
        assertThat(history())
                .extracting(TermRecord::why)
                .startsWith(Optional.of(TermEnd.RESIGNED))
                .endsWith(Optional.of(TermEnd.STORE_UNREACHABLE));
    }

    @Test
    void collisionsOfHistoriesAreLoggedOnlyAfterSeconds() {
        try (LoggedLines log = LoggedLines.of(TermHistory.class)) {
            histories = Histories.LOST_TO_OTHERS;
            Election election = join("one");
            Leadership held = candidates.soon(election.lead());
            candidates.time.runFor(Duration.ofSeconds(3));
            assertThat(log.all()).isEmpty();
            candidates.time.runFor(Duration.ofMinutes(1));
            assertThat(log.of("history-not-written")).singleElement().asString().contains("others write all the time");
            histories = Histories.WRITTEN;
            candidates.soon(held.release());
            candidates.time.runFor(Duration.ofSeconds(15));
            assertThat(history()).extracting(TermRecord::why).containsExactly(Optional.of(TermEnd.RESIGNED));
        }
    }

    @Test
    void aStoreThatIsAwayIsNotLoggedForEachHistory() {
        List<UnrulyStore> stores = new ArrayList<>();
        Election election = candidates.join(candidates.describe("one", inner -> {
            stores.add(new UnrulyStore(inner));
            return stores.get(0);
        }));
        Leadership held = candidates.soon(election.lead());
        candidates.time.runFor(Duration.ofSeconds(1));
        try (LoggedLines log = LoggedLines.of(TermHistory.class)) {
            stores.get(0).misbehave(UnrulyStore.Fault.FAILS_THE_STAGE);
            candidates.time.runFor(Duration.ofMinutes(1));
            assertThat(held.term().remaining()).isEqualTo(Duration.ZERO);
            assertThat(log.all()).isEmpty();
        }
        stores.get(0).misbehave(UnrulyStore.Fault.NONE);
        candidates.time.runFor(Duration.ofSeconds(15));
        assertThat(history()).extracting(TermRecord::why).contains(Optional.of(TermEnd.STORE_UNREACHABLE));
    }

    @Test
    void unwrittenTermsAreKeptUpToTheLengthOfTheHistory() {
        histories = Histories.REFUSED;
        Election election =
                candidates.join(candidates.describe("one", ViewOfHistories::new).historyLength(3));
        List<Long> tokens = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Leadership held = candidates.soon(election.lead());
            tokens.add(0, held.term().token());
            candidates.soon(held.release());
        }
        histories = Histories.WRITTEN;
        candidates.time.runFor(Duration.ofSeconds(15));
        assertThat(history()).extracting(TermRecord::token).isEqualTo(tokens.subList(0, 3));
        assertThat(history()).extracting(TermRecord::why).containsOnly(Optional.of(TermEnd.RESIGNED));
    }
}
