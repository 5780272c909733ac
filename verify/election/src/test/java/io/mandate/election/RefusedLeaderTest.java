package io.mandate.election;

import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.START;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a candidate does whose terms a guard refuses, in virtual time. */
class RefusedLeaderTest {
    private static final long FAR = 1L << 40;

    private final VirtualFleet fleet = new VirtualFleet();
    private final FencedLedger ledger = new FencedLedger();
    private final List<Term> terms = new ArrayList<>();

    @AfterEach
    void close() {
        fleet.close();
    }

    private CompletableFuture<?> writeOnce(Election election) {
        return election.runWhileLeadingAsync(term -> {
            terms.add(term);
            ledger.write(term, START);
        });
    }

    @Test
    void aLeaderOfAnotherStoreIsRefusedHoweverFarItCounts() {
        fleet.join("old").schedule(SECONDLY).start(ledger::write);
        fleet.runUntil(3);
        Election stray = fleet.join(fleet.on(new SimulatedStore(fleet.time, 2), "new"));
        writeOnce(stray);
        fleet.runUntil(300);

        assertThat(terms.getLast().token()).isGreaterThan(ledger.fence.token());
        assertThat(ledger.writers()).containsExactly("old");
        assertThat(ledger.slots()).containsAll(seconds(1, 299));
        assertThat(stray.health().refusal()).contains("invoices", "of another store", "mandate move");
    }

    @Test
    void aStoreThatTakesAResourceByItsLargerTokensSaysSo() throws Exception {
        ledger.fence = new Fence("shop", 1, TermOrigin.writer(6, 0));
        fleet.store.operatorWrites("other", "");
        try (LoggedLines log =
                LoggedLines.of(Class.forName("io.mandate.election.internal.elections.candidate.Refusals"))) {
            fleet.join("a").schedule(SECONDLY).start(ledger::write);
            fleet.runUntil(100);

            assertThat(log.all()).singleElement().asString().contains("resource-taken-without-move", "invoices");
        }
    }

    @Test
    void aStoreThatHasLostAResourceStaysRefusedAlsoIfItsCounterWasNamedAboveItsFirstTerm() {
        LeaseStore store = fleet.store.client(fleet.process("other"));
        CompletableFuture<Leadership> waiting = fleet.join("a").lead();
        while (fleet.store.entries("shop/").isEmpty()) {
            fleet.time.runUntil(fleet.time.nanos() + 1_000);
        }
        // As the first term of another election does, while this key waits.
        for (String key : List.of("one", "two", "three")) {
            store.compareAndSet(key, 0, "", 0);
        }
        store.compareAndSet("mandate/origin/counter", 0, "mandate-counter-1\t5\t1000", 0);
        Leadership first = fleet.soon(waiting);
        Fence ofOtherStore = new Fence("shop", first.term().token() + 1, TermOrigin.writer(6, 0));
        fleet.soon(first.release());

        Term later = fleet.soon(fleet.join("b").lead()).term();

        assertThat(later.token()).isGreaterThan(ofOtherStore.token());
        assertThatThrownBy(() -> ofOtherStore.admit("invoices", later)).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void aLeaderThatIsRefusedAgainAndAgainBacksOffAndSaysWhy() throws Exception {
        ledger.fence = new Fence("shop", FAR);
        Election election = fleet.join("a");
        try (LoggedLines log =
                LoggedLines.of(Class.forName("io.mandate.election.internal.elections.candidate.Refusals"))) {
            writeOnce(election);
            fleet.runUntil(60);

            String token = Long.toString(terms.getLast().token());
            assertThat(terms).hasSizeBetween(8, 20);
            assertThat(election.health().refusal()).contains("invoices", Long.toString(FAR), token, "mandate move");
            assertThat(log.of("write-refused"))
                    .last()
                    .asString()
                    .contains("resource=invoices", "token=" + token, "resource-token=" + FAR, "mandate move");
        }
    }

    @Test
    void oneRefusalCostsNoPauseAndIsNoMatterOfHealth() {
        Election election = fleet.join("a");
        CompletableFuture<?> done = election.runWhileLeadingAsync(term -> {
            terms.add(term);
            if (terms.size() == 1) {
                throw StaleTokenException.of("invoices", term, term.token() + 1);
            }
        });
        fleet.time.runUntil(100_000_000);

        assertThat(done).isCompleted();
        assertThat(election.health().refusal()).isEmpty();
    }

    @Test
    void aCandidateThatBacksOffLeavesAtOnce() {
        ledger.fence = new Fence("shop", FAR);
        Election election = fleet.join("a");
        writeOnce(election);
        fleet.runUntil(60);

        CompletableFuture<Void> left = election.resign();
        fleet.time.runUntil(fleet.time.nanos() + 100_000_000);

        assertThat(left).isCompleted();
    }

    @Test
    void aCandidateSkipsATokenThatAResourceWithoutAWriterHasShown() {
        for (long token = 4; token < 12; token++) {
            Fence without = new Fence("shop" + token, token);
            SimulatedStore fresh = new SimulatedStore(fleet.time, token);
            CompletableFuture<Long> accepted = fleet.join(fleet.on(fresh, "a").name(without.election()))
                    .whileLeadingAsync(term -> without.admit("row", term).token());

            assertThat(fleet.soon(accepted)).isGreaterThan(token);
        }
    }

    @Test
    void aJobSaysWhyItIsRefusedAndCatchesUpAfterTheMove() {
        ledger.fence = new Fence("shop", FAR);
        Election election = fleet.join("a");
        LeaderSchedule job = election.schedule(SECONDLY)
                .name("bill")
                .missedRuns(MissedRuns.CATCH_UP)
                .start(ledger::write);
        fleet.runUntil(100);

        JobStatus status = fleet.soon(election.jobs().status("bill"));
        assertThat(status.lastRun().orElseThrow().failure()).contains("invoices", Long.toString(FAR), "mandate move");
        assertThat(status.runs()).isBetween(4L, 20L);
        assertThat(job.health().runFailure()).contains("invoices");

        fleet.soon(fleet.on(fleet.store, "operator").move("repair").runAsync());
        fleet.runUntil(120);

        assertThat(ledger.slots()).startsWith(seconds(1, 119).toArray(Long[]::new));
        assertThat(election.health().refusal()).isEmpty();
    }

    @Test
    void aJobWhoseResourceIsAnotherElectionsSaysSoAndLosesNoSlot() {
        ledger.fence = new Fence("store", 7);
        Election election = fleet.join("a");
        election.schedule(SECONDLY).name("bill").missedRuns(MissedRuns.CATCH_UP).start(ledger::write);
        fleet.runUntil(100);
        assertThat(election.health().refusal()).contains("invoices has token 7", "mandate move");

        fleet.soon(fleet.on(fleet.store, "operator")
                .move("rename")
                .formerName("store")
                .runAsync());
        fleet.runUntil(120);

        assertThat(ledger.slots()).startsWith(seconds(1, 119).toArray(Long[]::new));
    }

    @Test
    void onlyTheSecondRefusedTermIsAdvisedToMove() {
        List<String> messages = new ArrayList<>();
        Election election = fleet.join("a");
        election.schedule(SECONDLY).name("bill").start((term, slot) -> {
            StaleTokenException refused = StaleTokenException.of("invoices", term, FAR);
            messages.add(refused.getMessage());
            throw refused;
        });
        fleet.runUntil(5);
        List<NumberedRun> runs = fleet.soon(election.jobs().history("bill"));

        assertThat(messages.get(0)).endsWith("stop this work");
        assertThat(messages.get(1)).contains("mandate move");
        assertThat(runs.getLast().run().failure()).endsWith("another leader has begun");
        assertThat(runs.get(runs.size() - 2).run().failure()).contains("mandate move");
    }

    @Test
    void aLockIsAdvisedToMoveOnlyWhileItIsHeld() {
        DistributedLock lock = fleet.on(fleet.store, "a").lock();
        Term term = fleet.soon(lock.acquireAsync()).term();

        assertThat(StaleTokenException.of("invoices", term, FAR)).hasMessageContaining("mandate move");
        assertThat(term.remaining()).isZero();
        assertThat(StaleTokenException.of("invoices", term, FAR)).hasMessageEndingWith("stop this work");
    }
}
