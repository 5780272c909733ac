package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Several elections share a lease, and something happens in the middle of a task of their loop. */
class TermsOfOneLeaseTest {
    private static final int ELECTIONS = 4;
    private static final Duration TTL = Duration.ofSeconds(2);

    /** More than the loop needs from the first request until all candidates lead. */
    private static final int READINGS = 150;

    private final VirtualTime time = new VirtualTime();
    private final SimulatedStore store = new SimulatedStore(time, 1);
    private final VirtualScheduler process = new VirtualScheduler(time, "a");
    /** A lease that has ended here is still in the store for a while, and takes keys. */
    private final LeaseStore connection = new ForwardingStore(store.client(process)) {
        @Override
        public CompletionStage<Void> revoke(long leaseId) {
            CompletableFuture<Void> arrived = new CompletableFuture<>();
            time.after(TTL.toNanos() / 4, () -> arrived.complete(null));
            return arrived.thenCompose(late -> inner.revoke(leaseId));
        }
    };

    private final ElectionRuntime runtime = RuntimeAccess.of(new RuntimeDriver(name -> new Loop(), 1));
    private final List<Term> terms = new ArrayList<>();
    private int readingsUntilEvent = -1;
    private Runnable event = () -> {};

    /** The process' loop, on which an event falls at a chosen reading of the clocks. */
    private final class Loop implements Scheduler {
        @Override
        public Moment now() {
            if (process.insideLoop() && readingsUntilEvent-- == 0) {
                event.run();
            }
            return process.now();
        }

        @Override
        public void execute(Runnable task) {
            process.execute(task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return process.schedule(delayNanos, task);
        }

        @Override
        public void close() {}
    }

    private Election join(String name, Executor executor) {
        return describe(connection, name, executor).join();
    }

    private ElectionBuilder describe(LeaseStore on, String name, Executor executor) {
        return Election.on(on)
                .runtime(runtime)
                .name(name)
                .candidate("a")
                .ttl(TTL)
                .historyLength(0)
                .executor(executor);
    }

    private void leadForEver(Election election) {
        election.lead().thenAccept(led -> {
            terms.add(led.term());
            led.term().ended().thenCompose(why -> led.release()).thenRun(() -> leadForEver(election));
        });
    }

    private void leadAll() {
        IntStream.range(0, ELECTIONS).forEach(i -> leadForEver(join("e" + i, new VirtualExecutor(process))));
    }

    private List<Term> validTerms() {
        return terms.stream().filter(term -> !term.remaining().isZero()).toList();
    }

    /** Fails as soon as a term is valid without its key, so that another candidate could lead too. */
    private boolean everyValidTermHasItsKey() {
        for (Term term : validTerms()) {
            assertThat(store.entries(term.election() + "/"))
                    .as("keys during %s", term)
                    .extracting(Entry::creation)
                    .contains(term.token());
        }
        return false;
    }

    static IntStream readings() {
        return IntStream.range(0, READINGS);
    }

    @ParameterizedTest
    @MethodSource("readings")
    void theDeadlineMayPassAtAnyReadingOfTheClocks(int reading) {
        readingsUntilEvent = reading;
        event = () -> process.setWallForward(TTL.toNanos());
        leadAll();

        time.runUntil(this::everyValidTermHasItsKey, Duration.ofSeconds(40));

        assertThat(readingsUntilEvent).as("the deadline has passed").isNegative();
        assertThat(validTerms()).hasSize(ELECTIONS);
    }

    @ParameterizedTest
    @MethodSource("readings")
    void workThatFindsItsTermOverIsToldSoWhileTheLoopStallsAtAnyReading(int reading) {
        leadAll();
        time.runFor(Duration.ofSeconds(1));
        List<Term> before = validTerms();
        List<Boolean> told = new ArrayList<>();
        readingsUntilEvent = reading;
        event = () -> {
            process.deliver(
                    () -> before.forEach(term -> assertThat(term.remaining()).isZero()));
            process.deliver(
                    TTL.toNanos() / 2,
                    () -> before.forEach(term -> told.add(term.ended().isDone())));
            process.stallHere(TTL.toNanos());
        };

        process.setWallForward(TTL.toNanos());
        time.runFor(Duration.ofSeconds(10));

        assertThat(told).hasSize(ELECTIONS).containsOnly(true);
    }

    @Test
    void aDefectOnTheLoopEndsAllItsTermsAndTheCandidatesLeadAgain() {
        leadAll();
        time.runFor(Duration.ofSeconds(1));
        List<Term> before = validTerms();
        readingsUntilEvent = 0;
        event = () -> {
            throw new IllegalStateException("planted");
        };

        assertThatThrownBy(() -> time.runFor(TTL)).hasMessage("planted");

        assertThat(before).hasSize(ELECTIONS).allMatch(term -> term.remaining().isZero());
        time.runUntil(this::everyValidTermHasItsKey, Duration.ofSeconds(5));
        assertThat(before).allMatch(term -> term.ended().getNow(null) == TermEnd.REVOKED);
        assertThat(validTerms()).hasSize(ELECTIONS);
    }

    @Test
    void anExecutorThatThrowsAnErrorCostsNoTerm() {
        VirtualExecutor threads = new VirtualExecutor(process);
        int[] calls = {0};
        CompletableFuture<Leadership> led = join("e", task -> {
                    if (calls[0]++ == 0) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    threads.execute(task);
                })
                .lead();

        assertThat(time.runUntil(led::isDone, TTL.dividedBy(2))).isTrue();
        assertThat(led.join().term().remaining()).isPositive();
    }

    @Test
    void schedulesThatCloseDuringADrainEndWhenItIsOverdue() {
        boolean[] refuses = {false};
        LeaseStore refusing = new ForwardingStore(connection) {
            @Override
            public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long leaseId) {
                return refuses[0] ? refused() : inner.compareAndSet(key, version, value, leaseId);
            }
        };
        Election election =
                describe(refusing, "e", new VirtualExecutor(process)).join();
        List<LeaderSchedule> schedules = new ArrayList<>();
        for (String name : List.of("x", "y", "z")) {
            schedules.add(election.schedule(Schedule.fixedRate(Duration.ofSeconds(name.equals("x") ? 1 : 3_600)))
                    .name(name)
                    .start((term, slot) -> refuses[0] = true));
        }
        time.runFor(Duration.ofSeconds(3));
        election.resign();
        time.runFor(Duration.ofSeconds(1));
        // It still tries to record its run when the drain of the term is overdue.
        CompletableFuture<Void> closed = schedules.get(0).closeAsync();

        assertThat(time.runUntil(closed::isDone, Duration.ofMinutes(1))).isTrue();
    }

    private static <A> CompletionStage<A> refused() {
        return CompletableFuture.failedStage(new StoreException("refused"));
    }
}
