package io.mandate.election;

import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.START;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves of an election with a guarded job, in virtual time. The job has no {@code once}, so a repetition shows. */
class ElectionMoveTest {
    private final VirtualFleet fleet = new VirtualFleet();
    private final SimulatedStore first = fleet.store;
    private final SimulatedStore second = new SimulatedStore(fleet.time, 2);
    private final FencedLedger ledger = new FencedLedger();

    @AfterEach
    void close() {
        fleet.close();
    }

    private Election deploy(ElectionBuilder described, boolean spread) {
        Election election = fleet.join(described);
        election.schedule(SECONDLY).name("bill").spread(spread).start(ledger::write);
        return election;
    }

    private Election deploy(SimulatedStore store, String name) {
        return deploy(fleet.on(store, name), false);
    }

    private ElectionMove move(String name, SimulatedStore from, SimulatedStore to) {
        return fleet.on(to, "mover").move(name).from(from.client(fleet.process("mover")));
    }

    private void assertEachSlotOnceUntil(long second) {
        fleet.runUntil(second + 1);
        assertThat(ledger.slots()).startsWith(seconds(1, second).toArray(Long[]::new));
        assertThat(ledger.writes).extracting(FencedLedger.Write::token).isSorted();
    }

    @Test
    void aJobMovesThereAndBackWhileAllDeploymentsRun() {
        Election old = deploy(first, "old");
        fleet.runUntil(10);

        assertThat(fleet.soon(move("there", first, second).runAsync())).isTrue();
        deploy(second, "new");
        fleet.runUntil(30);
        assertThat(old.health().refusal()).contains("move 'there'");
        assertThat(ledger.writers()).containsExactly("old", "new");

        assertThat(fleet.soon(move("back", second, first).runAsync())).isTrue();
        assertEachSlotOnceUntil(60);
        assertThat(ledger.writers()).containsExactly("old", "new", "old");
        assertThat(old.health().refusal()).isEmpty();
    }

    @Test
    void anInstanceOfAnEarlierDeploymentCannotUndoALaterMove() {
        deploy(first, "old");
        fleet.runUntil(3);
        fleet.soon(move("there", first, second).runAsync());
        fleet.soon(move("back", second, first).runAsync());

        assertThat(fleet.soon(move("there", first, second).runAsync())).isFalse();
        deploy(second, "late");

        assertEachSlotOnceUntil(30);
        assertThat(ledger.writers()).containsExactly("old");
    }

    @Test
    void ofSeveralInstancesThatStartTogetherOneMoves() {
        deploy(first, "old");
        fleet.runUntil(3);

        List<CompletableFuture<Boolean>> moves = List.of("a", "b", "c").stream()
                .map(name -> fleet.on(second, name)
                        .move("there")
                        .from(first.client(fleet.process(name)))
                        .runAsync()
                        .whenComplete((made, failure) -> deploy(second, name)))
                .toList();

        assertEachSlotOnceUntil(20);
        assertThat(moves).extracting(CompletableFuture::join).containsExactlyInAnyOrder(true, false, false);
    }

    @Test
    void aRunUnderWayEndsBeforeTheMoveAndAPauseMovesAlong() {
        Election old = fleet.join("old");
        old.schedule(Schedule.fixedRate(Duration.ofSeconds(10))).name("slow").start((term, slot) -> {
            fleet.process("old").stallHere(Duration.ofSeconds(1).toNanos());
            ledger.write(term, slot);
        });
        fleet.start(old, "paused", SECONDLY);
        fleet.runUntil(5);
        fleet.soon(old.jobs().pause("paused"));
        CompletableFuture<Boolean> moved = new CompletableFuture<>();
        fleet.time.after(
                10_500_000_000L - fleet.time.nanos(),
                () -> move("there", first, second).runAsync().thenAccept(moved::complete));
        fleet.runUntil(15);

        assertThat(moved).isCompletedWithValue(true);
        assertThat(ledger.slots()).containsExactly(10L);
        Jobs jobs = fleet.join(fleet.on(second, "new")).jobs();
        assertThat(fleet.soon(jobs.status("slow")).lastSuccess()).isPresent();
        assertThat(fleet.soon(jobs.status("paused")).paused()).isTrue();
    }

    @Test
    void aRenamedElectionGetsItsOwnResourcesAndNoOthers() {
        deploy(first, "old");
        fleet.runUntil(5);

        fleet.soon(fleet.on(first, "mover")
                .name("store")
                .move("rename")
                .formerName("shop")
                .runAsync());
        deploy(fleet.on(first, "new").name("store"), false);
        assertEachSlotOnceUntil(20);

        assertThat(ledger.writers()).containsExactly("old", "new");
        Election below = fleet.join(fleet.on(first, "other").name("store/other"));
        Term term = fleet.soon(below.lead()).term();
        assertThatThrownBy(() -> new Fence("shipping", 3).admit("parcels", term))
                .isInstanceOf(WrongElectionException.class);
    }

    @Test
    void anElectionBelowTheNameWhoseTermBeganBeforeTheMoveGetsItsResource() {
        ledger.fence = new Fence("shop/reports", 7);
        fleet.join(fleet.on(first, "early").name("store/reports"))
                .schedule(SECONDLY)
                .start(ledger::write);
        fleet.runUntil(5);

        fleet.soon(fleet.on(first, "mover")
                .name("store")
                .move("rename")
                .formerName("shop")
                .runAsync());
        fleet.runUntil(10);

        assertThat(ledger.slots()).contains(8L, 9L);
    }

    @Test
    void anElectionBelowTheFormerNameGivesUpItsTermWhenAGuardRefusesIt() {
        Election old = fleet.join(fleet.on(first, "old").name("shop/reports"));
        old.schedule(SECONDLY).start(ledger::write);
        fleet.runUntil(5);

        fleet.soon(fleet.on(first, "mover")
                .name("store")
                .move("rename")
                .formerName("shop")
                .runAsync());
        deploy(fleet.on(first, "new").name("store/reports"), false);
        fleet.runUntil(10);

        assertThat(old.health().refusal()).contains("move 'rename'");
    }

    @Test
    void afterARenameTheSpreadJobGetsAResourceThatTheNewNameHasWrittenUnspread() {
        fleet.soon(fleet.on(first, "mover")
                .move("rename")
                .formerName("store")
                .spread(true)
                .runAsync());
        Election unspread = deploy(first, "unspread");
        fleet.runUntil(5);

        deploy(fleet.on(first, "spread"), true);
        fleet.soon(unspread.closeAsync());

        assertEachSlotOnceUntil(20);
    }

    @Test
    void aMoveThatIsMadeAgainEndsTheTermOfASpreadJob() {
        fleet.join("a")
                .schedule(Schedule.fixedRate(Duration.ofSeconds(20)))
                .name("bill")
                .spread(true)
                .start(ledger::write);
        fleet.runUntil(5);
        String key = new JobKeys("shop", "bill").record();
        LeaseStore store = first.client(fleet.process("mover"));
        Entry entry = fleet.soon(store.read(key).toCompletableFuture()).orElseThrow();
        String freed = JobRecordText.write(JobRecordText.read(entry.value()).arrived());
        fleet.soon(store.compareAndSet(key, entry.version(), freed, 0).toCompletableFuture());

        fleet.soon(fleet.on(first, "mover").move("again").spread(true).runAsync());
        fleet.runUntil(25);

        assertThat(ledger.fence.token())
                .as("the token of a term after the move")
                .isGreaterThan(first.revision());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void spreadingIsTurnedOnOrOffAlsoIfAnOldInstanceWritesFirst(boolean afterwards) {
        Election old = deploy(fleet.on(first, "old"), !afterwards);
        fleet.runUntil(5);

        fleet.soon(fleet.on(first, "mover").move("spread").spread(afterwards).runAsync());
        fleet.runUntil(10);
        deploy(fleet.on(first, "new"), afterwards);
        fleet.runUntil(15);
        fleet.soon(old.closeAsync());

        assertEachSlotOnceUntil(30);
        assertThat(ledger.writers()).containsExactly("old", "new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOldInstanceLeavesTheJobToTheNewSpreadingWhileThatChangesItsLeader(boolean afterwards) {
        fleet.soon(fleet.on(first, "mover").move("spread").spread(afterwards).runAsync());
        Election leaving = deploy(fleet.on(first, "new"), afterwards);
        fleet.runUntil(5);
        deploy(fleet.on(first, "old"), !afterwards);
        fleet.runUntil(10);

        fleet.soon(leaving.closeAsync());
        fleet.runUntil(20);
        deploy(fleet.on(first, "next"), afterwards);

        assertEachSlotOnceUntil(40);
        assertThat(ledger.writers()).containsExactly("new", "next");
    }

    /** The second move does not hold the election of the old instance, whose token the resource refuses. */
    @Test
    void aFurtherMoveDoesNotOfferTheJobToTheOldSpreading() {
        fleet.soon(fleet.on(first, "mover").move("together").runAsync());
        Election leaving = deploy(fleet.on(first, "new"), false);
        fleet.runUntil(5);
        deploy(fleet.on(first, "old"), true);
        fleet.runUntil(10);

        fleet.soon(leaving.closeAsync());
        fleet.soon(fleet.on(first, "mover").move("further").runAsync());
        fleet.runUntil(20);
        deploy(fleet.on(first, "next"), false);

        assertEachSlotOnceUntil(40);
        assertThat(ledger.writers()).containsExactly("new", "next");
    }

    @Test
    void aJobWithoutGuardsChangesItsSpreadingWithoutAnotherMove() {
        fleet.soon(fleet.on(first, "mover").move("earlier").runAsync());
        Election old = fleet.join("old");
        fleet.start(old, "bill", SECONDLY);
        fleet.runUntil(5);

        fleet.join("new").schedule(SECONDLY).name("bill").spread(true).start(fleet.work("bill"));
        fleet.soon(old.closeAsync());
        fleet.runUntil(61);

        assertThat(fleet.slotsOf("bill")).startsWith(seconds(1, 60).toArray(Long[]::new));
    }

    @Test
    void aLateMoveCatchesUpAlsoIfARunOfTheNewDeploymentWasCutOff() {
        Election old = fleet.join("old");
        old.schedule(SECONDLY).name("bill").missedRuns(MissedRuns.CATCH_UP).start(ledger::write);
        fleet.runUntil(4);
        fleet.soon(old.closeAsync());
        fleet.runUntil(10);
        AtomicBoolean paused = new AtomicBoolean();
        fleet.join(fleet.on(second, "new"))
                .schedule(SECONDLY)
                .name("bill")
                .missedRuns(MissedRuns.CATCH_UP)
                .start((term, slot) -> {
                    if (!paused.getAndSet(true)) {
                        fleet.process("new").pauseHere(Duration.ofSeconds(10).toNanos());
                    }
                    term.requireValid(Duration.ZERO);
                    ledger.write(term, slot);
                });
        fleet.runUntil(25);

        fleet.soon(move("late", first, second).runAsync());

        assertEachSlotOnceUntil(60);
    }

    @Test
    void withoutTheOldStoreItsLeaderIsShutOutByTheFirstWrite() {
        Election old = deploy(first, "old");
        fleet.runUntil(5);

        fleet.soon(fleet.on(second, "mover").move("lost").runAsync());
        deploy(second, "new");
        fleet.runUntil(120);

        assertThat(ledger.writers()).containsExactly("old", "new");
        assertThat(old.health().refusal()).contains("invoices");
    }

    @Test
    void aMoveFromTheSameStoreByAnotherConnectionStaysInPlace() {
        deploy(first, "old");
        fleet.runUntil(5);

        assertThat(fleet.soon(move("same", first, first).runAsync())).isTrue();

        assertEachSlotOnceUntil(20);
    }

    @Test
    void tokensGoAboveAGivenOneAndAreReportedAsTheTermHasThem() {
        long ofKubernetes = 7_700_000_000_000_000_000L;
        ledger.fence = new Fence("shop", ofKubernetes);
        fleet.soon(
                fleet.on(first, "mover").move("lost").aboveToken(ofKubernetes).runAsync());
        Election election = fleet.join("a");
        Term term = fleet.soon(election.lead()).term();
        ledger.write(term, START);
        fleet.runUntil(5);

        assertThat(fleet.soon(election.leader())).contains(new Leader("a", term.token()));
        assertThat(fleet.soon(election.history()).get(0).token()).isEqualTo(term.token());
    }

    @Test
    void aLockIsNotGivenWhereItHasMovedAway() {
        fleet.soon(move("there", first, second).runAsync());

        CompletableFuture<LockHandle> there =
                fleet.on(first, "old").name("shop/7").lock().tryAcquireAsync();
        LockHandle here =
                fleet.soon(fleet.on(second, "new").name("shop/7").lock().tryAcquireAsync());
        fleet.runUntil(5);

        assertThat(there).isCancelled();
        assertThat(here.term().token()).isGreaterThan(first.revision());
    }

    @Test
    void aLeaderThatDoesNotHandOverIsNamedAndKeepsItsElection() {
        Term term = fleet.soon(fleet.join("old").lead()).term();

        CompletableFuture<Boolean> moved =
                move("there", first, second).timeout(Duration.ofSeconds(20)).runAsync();
        fleet.runUntil(30);

        assertThat(moved).isCompletedExceptionally();
        assertThatThrownBy(moved::join)
                .cause()
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("waiting for shop", "PT20S");
        assertThat(term.remaining()).isPositive();
        assertThat(second.entries("shop/")).isEmpty();
    }

    /** Each instance would get the election of one job, and wait for that of the other job until the timeout. */
    @Test
    void aMoveThatHasLostItsElectionDoesNotBlockTheNextOne() {
        Election old = fleet.join("old");
        List<String> jobs = List.of("bill", "mail");
        jobs.forEach(job -> old.schedule(SECONDLY).name(job).spread(true).start(fleet.work(job)));
        fleet.runUntil(3);
        fleet.soon(old.closeAsync());
        List<Leadership> busy = jobs.stream()
                .map(job -> fleet.join(fleet.on(first, "busy").name("shop/jobs/" + job)))
                .map(election -> fleet.soon(election.lead()))
                .toList();

        CompletableFuture<Boolean> paused = fleet.on(first, "a").move("here").runAsync();
        fleet.runUntil(6);
        fleet.process("a").pause(Duration.ofSeconds(10).toNanos());
        CompletableFuture<Boolean> next = fleet.on(first, "b").move("here").runAsync();
        fleet.runUntil(20);
        sendToTheBack("b", "shop/jobs/mail/");
        fleet.runUntil(50);
        busy.forEach(Leadership::release);
        fleet.runUntil(70);

        assertThat(next).isCompletedWithValue(true);
        assertThat(paused).isCompletedWithValue(false);
    }

    private void sendToTheBack(String candidate, String queue) {
        Entry key = first.entries(queue).stream()
                .filter(entry -> entry.value().equals(candidate))
                .findFirst()
                .orElseThrow();
        LeaseStore store = first.client(fleet.process("operator"));
        fleet.soon(store.delete(key.key(), key.creation()).toCompletableFuture());
    }

    @Test
    void aStoreThatIsAwayDelaysTheMove() {
        deploy(first, "old");
        fleet.runUntil(5);
        second.goAway(Duration.ofSeconds(7));

        move("there", first, second).runAsync().thenRun(() -> deploy(second, "new"));

        assertEachSlotOnceUntil(40);
        assertThat(ledger.writers()).containsExactly("old", "new");
    }

    @Test
    void settingsOutOfBoundsAreRefused() {
        ElectionBuilder target = fleet.on(second, "mover");
        assertThatThrownBy(() -> target.move("").runAsync()).hasMessageContaining("name of a move");
        assertThatThrownBy(() -> target.move("x").aboveToken(Long.MAX_VALUE).runAsync())
                .hasMessageContaining("is not between 0 and");
        assertThatThrownBy(() -> target.move("x").timeout(Duration.ZERO).runAsync())
                .hasMessageContaining("between a second and");
    }
}
