package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader with a TTL of a minute and a grace of 150 ms, and a candidate without the setting, in virtual time. */
class ClosedConnectionsTest {
    private final VirtualTime time = new VirtualTime();
    private final InMemoryCasStore records = new InMemoryCasStore(answer -> time.after(1_000_000, answer));
    private final VirtualScheduler leader = new VirtualScheduler(time, "leader");
    private final Set<String> closed = new HashSet<>();
    private final CompletableFuture<CasStore.ConnectionListener> holder = new CompletableFuture<>();
    private CompletableFuture<Leadership> next;
    private boolean unreachable;
    private int polls;

    private final class Reporting extends InMemoryCasStore {
        Reporting() {
            super(records);
        }

        @Override
        public LeaseBinding keepConnection(long ttlMillis, ConnectionListener listener) {
            holder.complete(listener);
            listener.opened("first");
            return LeaseBinding.NONE;
        }

        @Override
        public CompletionStage<Set<String>> closedAmong(Set<String> connections) {
            polls++;
            return unreachable
                    ? CompletableFuture.failedFuture(new StoreException("unreachable"))
                    : CompletableFuture.completedFuture(Set.copyOf(ClosedConnectionsTest.this.closed));
        }
    }

    private CompletableFuture<Leadership> campaign(VirtualScheduler process, long graceMillis) {
        CompletableFuture<Leadership> lead = process.election(
                        process.emulatedLeases(new Reporting(), 0.01, graceMillis), 1)
                .name("billing")
                .ttl(Duration.ofMinutes(1))
                .earlyTakeOver(Duration.ofMillis(graceMillis))
                .executor(new VirtualExecutor(process))
                .join()
                .lead();
        time.runFor(Duration.ofSeconds(31));
        return lead;
    }

    @BeforeEach
    void elect() {
        assertThat(campaign(leader, 150)).isDone();
        next = campaign(new VirtualScheduler(time, "next"), 0);
    }

    private boolean isReplacedWithin(long millis) {
        return time.runUntil(next::isDone, Duration.ofMillis(millis));
    }

    @Test
    void aDeadLeaderIsReplacedAfterTheGrace() {
        leader.kill();
        closed.add("first");

        assertThat(isReplacedWithin(150)).isFalse();
        assertThat(isReplacedWithin(70)).isTrue();
    }

    @Test
    void onlyTheLeadersConnectionIsPolledQuickly() {
        for (int waiting = 0; waiting < 4; waiting++) {
            assertThat(campaign(new VirtualScheduler(time, "waiting-" + waiting), 150))
                    .isNotDone();
        }
        polls = 0;

        time.runFor(Duration.ofSeconds(60));

        assertThat(polls / 60).as("polls in a second").isBetween(19, 25);
    }

    @Test
    void aSilentLeaderHasItsTtl() {
        leader.kill();

        assertThat(isReplacedWithin(55_000)).isFalse();
        assertThat(isReplacedWithin(20_000)).isTrue();
    }

    @Test
    void aRenewalWithinTheGraceSavesTheTermAndTheNextConnectionIsObserved() {
        closed.add("first");
        assertThat(isReplacedWithin(140)).isFalse();
        holder.join().lost();
        assertThat(isReplacedWithin(500)).isFalse();
        holder.join().opened("second");
        assertThat(isReplacedWithin(500)).isFalse();

        leader.kill();
        closed.add("second");
        assertThat(isReplacedWithin(220)).isTrue();
    }

    @Test
    void aConnectionThatEndedWhileTheStoreWasUnreachableDoesNotCount() {
        closed.add("first");
        assertThat(isReplacedWithin(60)).isFalse();
        unreachable = true;
        assertThat(isReplacedWithin(2_000)).isFalse();
        unreachable = false;

        assertThat(isReplacedWithin(10_000)).isFalse();
    }
}
