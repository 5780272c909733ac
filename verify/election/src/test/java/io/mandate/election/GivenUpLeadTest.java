package io.mandate.election;

import static io.mandate.election.VirtualCandidates.DRAIN_TIMEOUT;
import static io.mandate.election.VirtualCandidates.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A term may begin when its caller no longer waits for it. It is then released at once. */
class GivenUpLeadTest {
    /** More than the events from the call of lead() to the completion of its future. */
    private static final int EVENTS = 40;

    private VirtualCandidates candidates = new VirtualCandidates();

    @AfterEach
    void close() {
        candidates.close();
    }

    /** The ways to give up a campaign. */
    enum GivingUp {
        CLOSE {
            @Override
            CompletableFuture<?> by(Election election, CompletableFuture<Leadership> lead) {
                return election.closeAsync();
            }
        },
        RESIGN {
            @Override
            CompletableFuture<?> by(Election election, CompletableFuture<Leadership> lead) {
                return election.resign();
            }
        },
        CANCEL {
            @Override
            CompletableFuture<?> by(Election election, CompletableFuture<Leadership> lead) {
                assertThat(lead.cancel(false)).isTrue();
                return election.resign();
            }
        },
        TIME_OUT {
            // Does what orTimeout does.
            @Override
            CompletableFuture<?> by(Election election, CompletableFuture<Leadership> lead) {
                return lead.completeExceptionally(new TimeoutException())
                        ? lead.exceptionally(late -> null)
                        : election.resign();
            }
        };

        abstract CompletableFuture<?> by(Election election, CompletableFuture<Leadership> lead);
    }

    @ParameterizedTest
    @EnumSource
    void theTermIsReleasedAtEveryStageOfTheGrant(GivingUp givingUp) {
        boolean ledOnce = false;
        for (int events = 0; events <= EVENTS; events++) {
            candidates = new VirtualCandidates();
            Election one = candidates.join("one");
            CompletableFuture<Leadership> lead = one.lead();
            candidates.step(events);
            ledOnce |= lead.isDone();
            candidates.await(givingUp.by(one, lead), Duration.ofSeconds(1));
            candidates.time.runFor(Duration.ofMillis(100));
            assertThat(candidates.store.entries(NAME + "/"))
                    .as("after %d events", events)
                    .isEmpty();
            assertThat(lead).as("after %d events", events).isCompletedExceptionally();
            candidates.close();
        }
        assertThat(ledOnce).as("the term was there").isTrue();
    }

    @Test
    void aCandidateThatTimesOutLeavesTheQueueAndMayCampaignAgain() {
        Leadership leads = candidates.soon(candidates.join("one").lead());
        Election two = candidates.join("two");
        CompletableFuture<Leadership> late = two.lead().orTimeout(1, TimeUnit.DAYS);
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(candidates.store.entries(NAME + "/")).hasSize(2);
        late.completeExceptionally(new TimeoutException());
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(candidates.store.entries(NAME + "/")).hasSize(1);
        CompletableFuture<Leadership> again = two.lead();
        leads.release();
        candidates.soon(again).release();
    }

    @Test
    void aTimeoutOnTheFutureDoesNotTakeTheLeadership() {
        Election one = candidates.join("one");
        CompletableFuture<Leadership> lead = one.lead().orTimeout(1, TimeUnit.DAYS);
        assertThat(candidates.time.runUntil(lead::isDone, Duration.ofSeconds(1)))
                .isTrue();
        candidates.await(one.closeAsync(), Duration.ofSeconds(1));
    }

    @Test
    void closingWaitsForALeadershipThatWasTaken() {
        Election one = candidates.join("one");
        Leadership taken = candidates.soon(one.lead());
        CompletableFuture<Void> closing = one.closeAsync();
        candidates.time.runFor(DRAIN_TIMEOUT.minusMillis(100));
        assertThat(closing).isNotDone();
        assertThat(taken.term().resignRequested()).isDone();
        assertThat(taken.term().remaining()).isPositive();
        taken.release();
        candidates.await(closing, Duration.ofMillis(50));
        assertThat(taken.term().ended().join()).isEqualTo(TermEnd.RESIGNED);
    }

    @Test
    void closingWaitsForALeadershipTakenByACallback() {
        Election one = candidates.join("one");
        List<Leadership> taken = new ArrayList<>();
        one.lead().thenAccept(taken::add);
        candidates.time.runFor(Duration.ofSeconds(1));
        CompletableFuture<Void> closing = one.closeAsync();
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(closing).isNotDone();
        taken.forEach(Leadership::release);
        candidates.await(closing, Duration.ofMillis(50));
    }

    @Test
    void closingWaitsForALeadershipTakenThroughAnyOf() {
        Election one = candidates.join("one");
        CompletableFuture<Object> any = CompletableFuture.anyOf(one.lead(), new CompletableFuture<>());
        Leadership taken = (Leadership) candidates.soon(any);
        assertThat(taken.term().remaining()).isPositive();
        CompletableFuture<Void> closing = one.closeAsync();
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(closing).isNotDone();
        taken.release();
        candidates.await(closing, Duration.ofMillis(50));
    }

    @Test
    void aLeadershipThatIsNeverClosedIsEndedWhenTheDrainTimeoutIsOver() {
        Election one = candidates.join("one");
        Leadership kept = candidates.soon(one.lead());
        CompletableFuture<Leadership> next = candidates.join("two").lead();
        CompletableFuture<Void> closing = one.closeAsync();
        candidates.await(closing, DRAIN_TIMEOUT.plusMillis(100));
        candidates.soon(next).release();
        assertThat(kept.term().ended()).isCompletedWithValue(TermEnd.OVERDUE);
        candidates.await(kept.release(), Duration.ZERO);
    }

    @Test
    void aLeadershipWhoseTermHasEndedIsClosedAfterTheDrainTimeout() {
        Election one = candidates.join("one");
        Leadership kept = candidates.soon(one.lead());
        candidates.store.operatorRevokes(candidates.store.leases().get(0));
        candidates.soon(kept.term().ended().thenApply(why -> why));
        candidates.await(one.closeAsync(), DRAIN_TIMEOUT.plusMillis(100));
    }

    @Test
    void aClosedCandidateCampaignsNoMore() {
        Election one = candidates.join("one");
        CompletableFuture<Void> closing = one.closeAsync();
        assertThatThrownBy(one::lead).isInstanceOf(IllegalStateException.class).hasMessageContaining("is closed");
        candidates.await(closing, Duration.ofSeconds(1));
        assertThat(one.health().state()).isEqualTo(ElectionHealth.State.NOT_CAMPAIGNING);
    }

    @Test
    void cancellingTheFutureOfCloseDoesNotStopIt() {
        Election one = candidates.join("one");
        one.closeAsync().cancel(true);
        candidates.await(one.closeAsync(), Duration.ofSeconds(1));
        assertThat(one.closeAsync()).isCompletedWithValue(null);
    }
}
