package io.mandate.election;

import static io.mandate.election.VirtualFleet.SECONDLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.partition.PartitionMembership;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Moves of {@code shop} with a workload or an election below that name, in virtual time. Their holders do not watch
 * their queues, and the job of {@code shop} must not wait for their next poll.
 */
@NullMarked
class NestedMoveTest {
    /** A move keeps an election for 4 s while it waits for another. A poll takes about 25 s. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(6);

    private final VirtualFleet fleet = new VirtualFleet();
    private final SimulatedStore second = new SimulatedStore(fleet.time, 2);
    private final List<Long> runNanos = new ArrayList<>();
    private final List<PartitionMembership> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(PartitionMembership::closeAsync);
        fleet.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 200})
    void aWorkloadDoesNotPauseTheJob(int partitions) {
        startJob(fleet.store, "old");
        PartitionMembership old = member(fleet.store, "old", partitions);
        fleet.runUntil(10);
        assertThat(old.owned()).hasSize(partitions);

        fleet.soon(runAndStartJob(move()));
        assertThat(old.owned()).isEmpty();
        PartitionMembership next = member(second, "new", partitions);
        fleet.runUntil(60);

        assertThat(old.owned()).isEmpty();
        assertThat(next.owned()).hasSize(partitions);
        assertThat(longestPause()).isLessThan(PAUSE_MAX);
    }

    @Test
    void aWorkloadDrainsAtOnceUnderAMoverThatFollows() {
        PartitionMembership old = member(fleet.store, "old", 200);
        fleet.runUntil(10);
        assertThat(old.owned()).hasSize(200);

        ElectionMove move = move();
        MoveFollower follower = move.follow();
        fleet.soon(move.runAsync());
        fleet.runUntil(16);

        assertThat(old.owned()).isEmpty();
        follower.closeAsync();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeaderOfAnElectionDoesNotPauseTheJob(boolean listed) {
        startJob(fleet.store, "old");
        VirtualScheduler worker = fleet.process("worker");
        Election feed = fleet.join("old", builder -> builder.name("shop/feed").executor(new VirtualExecutor(worker)));
        leadAgainAndAgain(feed, worker);
        fleet.at(10, () -> runAndStartJob(listed ? move().also("shop/feed") : move()));
        // Ends the leader's loop if the move does not.
        fleet.at(121, feed::closeAsync);

        fleet.runUntil(120);

        assertThat(feed.health().refusal()).contains("move 'there'");
        assertThat(longestPause()).isLessThan(PAUSE_MAX);
    }

    @Test
    void theHolderOfALockIsNotWoken() {
        LockHandle held = fleet.soon(
                fleet.on(fleet.store, "old").name("shop/payout").lock().acquireAsync());

        CompletableFuture<Boolean> moved = move().runAsync();
        fleet.runUntil(10);

        assertThat(held.term().resignRequested()).isNotDone();
        assertThat(moved).isNotDone();
        fleet.soon(held.unlock());
        fleet.soon(moved);
    }

    @Test
    void theJobOfAnElectionThatIsListedTooRunsEachSlotOnce() {
        fleet.start(fleet.join(fleet.on(fleet.store, "old").name("shop/feed")), "feed", SECONDLY);
        fleet.runUntil(10);

        fleet.soon(move().also("shop/feed").runAsync());
        fleet.runUntil(14);
        fleet.start(fleet.join(fleet.on(second, "new").name("shop/feed")), "feed", SECONDLY);
        fleet.runUntil(31);

        assertThat(fleet.slotsOf("feed")).startsWith(VirtualFleet.seconds(1, 30).toArray(Long[]::new));
    }

    private static void leadAgainAndAgain(Election election, VirtualScheduler worker) {
        election.runWhileLeadingAsync(term -> {
                    while (!term.resignRequested().isDone() && !term.ended().isDone()) {
                        worker.stallHere(Duration.ofMillis(1).toNanos());
                    }
                })
                .thenRun(() -> leadAgainAndAgain(election, worker));
    }

    private ElectionMove move() {
        return fleet.on(second, "new").move("there").from(fleet.store.client(fleet.process("new")));
    }

    private CompletableFuture<Void> runAndStartJob(ElectionMove move) {
        return move.runAsync().thenRun(() -> startJob(second, "new"));
    }

    private void startJob(SimulatedStore store, String process) {
        fleet.join(fleet.on(store, process)).schedule(SECONDLY).start((term, slot) -> runNanos.add(fleet.time.nanos()));
    }

    private PartitionMembership member(SimulatedStore store, String name, int partitions) {
        VirtualScheduler process = fleet.process(name);
        PartitionMembership member = process.workload(store.client(process), "shop/orders", partitions, 1)
                .member(name)
                .executor(new VirtualExecutor(process))
                .joinAsync(partition -> partition.drainRequested().exceptionally(lost -> null));
        members.add(member);
        return member;
    }

    /** The time since the last run counts too. */
    private Duration longestPause() {
        runNanos.add(fleet.time.nanos());
        return Duration.ofNanos(IntStream.range(1, runNanos.size())
                .mapToLong(run -> runNanos.get(run) - runNanos.get(run - 1))
                .max()
                .orElseThrow());
    }
}
