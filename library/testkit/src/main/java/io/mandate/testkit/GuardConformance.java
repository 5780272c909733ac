package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.testkit.internal.StoppedTerm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/**
 * What every {@link Guard} must pass: each rule of its contract that can be tested from outside. The test of a guard of
 * your own is a subclass that opens the guard, appends to the resource, and reads it:
 *
 * <pre>{@code
 * class PriceListGuardTest extends GuardConformance<PriceListDraft> {
 *     private final PriceLists server = PriceLists.inMemory();
 *
 *     @Override
 *     protected Guard<PriceListDraft> open() {
 *         return new PriceListGuard(server, "shoes");
 *     }
 *
 *     @Override
 *     protected void append(PriceListDraft list, String entry) {
 *         list.add(entry);
 *     }
 *
 *     @Override
 *     protected List<String> entries() {
 *         return server.read("shoes").entries();
 *     }
 * }
 * }</pre>
 *
 * <p>Each test needs a resource that is new and empty. The suite makes the work fail after its changes, which is where
 * most crashes show. Two checks need a fault that only you can make, and are skipped unless you override
 * {@link #provokeCaughtError} and {@link #openLosingAnAnswer}. The suite cannot stop a guard between two requests of
 * its own: if yours sends several for one write, test that with faults of your server. A guard that cannot keep a
 * promise says so by {@link #keepsWriter}, {@link #followsMoves} or {@link #overtakesFrozenWriter}.
 *
 * @param <R> what guarded work acts on
 */
@Timeout(60)
public abstract class GuardConformance<R> {
    private static final int WRITERS = 4;
    private static final int ENTRIES_PER_WRITER = 10;

    /** How long a test holds a writer for others to overtake it. If the guard locks, they wait, and nothing is lost. */
    private static final long HOLD_MILLIS = 300;

    private static final long WAIT_SECONDS_MAX = 30;

    /** The counters that issue the suite's tokens: that of the election's store, and that of another store. */
    private static final int COUNTER = 1;

    private static final int OTHER_COUNTER = 2;

    /** What a move adds to the tokens of an election. */
    private static final long MOVE_OFFSET = 5_000_000_000_000_000L;

    private final AtomicLong terms = new AtomicLong();
    private final AtomicLong tokens = new AtomicLong();
    private final String election =
            "conformance-" + Long.toHexString(ThreadLocalRandom.current().nextLong());

    /** A new guard of the resource of this test, as another process would open it. Called several times in a test. */
    protected abstract Guard<R> open() throws Exception;

    /** Adds an entry at the end of the resource, within guarded work. */
    protected abstract void append(R resource, String entry) throws Exception;

    /** The entries of the resource in their order, read without the guard if possible. */
    protected abstract List<String> entries() throws Exception;

    /**
     * The token of an election's next term, larger than all before of any election. A guard that looks at the
     * election's store needs a real term there; the previous one ends with this call.
     */
    protected long nextToken(String election) throws Exception {
        return tokens.incrementAndGet();
    }

    /**
     * Within guarded work, makes a request of the resource fail, and catches the error. Choose the error that does most
     * harm, such as one that aborts the transaction. By default the check that needs it is skipped.
     */
    protected void provokeCaughtError(R resource) throws Exception {
        Assumptions.abort("override provokeCaughtError, unless the work sends no requests to the resource");
    }

    /**
     * As {@link #open}, but the first write of this guard takes effect, and then its connection breaks before the
     * answer. By default the check that needs it is skipped.
     */
    protected Guard<R> openLosingAnAnswer() throws Exception {
        return Assumptions.abort("override openLosingAnAnswer, unless no answer of the resource can be lost");
    }

    /**
     * Whether the resource keeps {@link Fence#writer}; by default true. If not, terms of two stores with the same token
     * can both write, and the checks of that are skipped.
     */
    protected boolean keepsWriter() {
        return true;
    }

    /** Whether the guard admits a moved election, as {@link Fence#admit} does; by default true. */
    protected boolean followsMoves() {
        return true;
    }

    /**
     * Whether a successor can write while its predecessor is frozen within its work; by default true. If not, a frozen
     * leader stops all writes, and the checks of that are skipped.
     */
    protected boolean overtakesFrozenWriter() {
        return true;
    }

    /** Runs a check of a promise that a guard may disclaim by the named method. */
    private static void unlessDisclaimed(boolean promised, String method, Executable check) {
        Assumptions.assumeTrue(promised, method + "() returns false");
        try {
            check.execute();
        } catch (Throwable broken) {
            throw new AssertionError(
                    broken + "\nIf the guard cannot keep this promise, override " + method + "() to return false",
                    broken);
        }
    }

    private Term nextTerm() throws Exception {
        return termOf(COUNTER, nextToken(election));
    }

    /** A term that differs from all others, also from those with its token. */
    private Term termOf(int counter, long token) {
        long writer = TermOrigin.writer(counter, terms.incrementAndGet());
        return StoppedTerm.of(election, "candidate", token, new TermOrigin(token, writer, 1, List.of()));
    }

    /** The next term after the suite's election was moved to this name, which may be its own. */
    private Term nextMovedTerm(String name) throws Exception {
        long creation = nextToken(name);
        long writer = TermOrigin.writer(OTHER_COUNTER, terms.incrementAndGet());
        TermOrigin origin = new TermOrigin(creation, writer, MOVE_OFFSET, List.of(election));
        return StoppedTerm.of(name, "candidate", MOVE_OFFSET + creation, origin);
    }

    private GuardedWork<R, String> appending(String entry) {
        return appending(entry, "");
    }

    private GuardedWork<R, String> appending(String entry, String result) {
        return resource -> {
            append(resource, entry);
            return result;
        };
    }

    /** Each method of a guard, by a holder that does not know that its term has ended. */
    private void assertRefused(Term holder, Class<? extends RuntimeException> why) throws Exception {
        Guard<R> guard = open();
        Term updating = StoppedTerm.of(holder);
        assertThatThrownBy(() -> guard.update(updating, appending("by update")))
                .as("update")
                .isInstanceOf(why);
        assertThatThrownBy(() -> guard.once(StoppedTerm.of(holder), "late operation", appending("by once")))
                .as("once")
                .isInstanceOf(why);
        assertThatThrownBy(() -> guard.fence(StoppedTerm.of(holder)))
                .as("fence")
                .isInstanceOf(why);
        if (why == StaleTokenException.class) {
            assertThat(updating.ended()).as("end of a refused term").isCompletedWithValue(TermEnd.SUPERSEDED);
        }
    }

    @Test
    void whatTheWorkChangesIsThereAndItsResultIsReturned() throws Exception {
        Term term = nextTerm();
        assertThat(open().update(term, appending("one", "first"))).isEqualTo("first");
        assertThat(open().update(term, appending("two", "second"))).isEqualTo("second");
        assertThat(entries()).containsExactly("one", "two");
    }

    @Test
    void aSmallerTokenIsRefusedAfterALargerOneAndItsTermEnds() throws Exception {
        Term old = nextTerm();
        open().update(old, appending("old"));
        open().update(nextTerm(), appending("new"));
        assertRefused(old, StaleTokenException.class);
    }

    @Test
    void nothingOfARefusedWriteIsSeen() throws Exception {
        Term old = nextTerm();
        open().update(old, appending("old"));
        Term successor = nextTerm();
        open().update(successor, appending("new"));
        assertThatThrownBy(() -> open().update(StoppedTerm.of(old), appending("late")));
        assertThatThrownBy(() -> open().once(StoppedTerm.of(old), "operation", appending("late")));
        assertThat(entries()).containsExactly("old", "new");

        assertThat(open().once(successor, "operation", appending("done", "by the successor")))
                .isEqualTo("by the successor");
    }

    @Test
    void aFenceShutsOutEarlierTermsAndChangesNothing() throws Exception {
        Term old = nextTerm();
        open().update(old, appending("old"));
        open().fence(nextTerm());
        assertRefused(old, StaleTokenException.class);
        assertThat(entries()).containsExactly("old");
    }

    @Test
    void aFenceHoldsBeforeTheFirstWrite() throws Exception {
        Term old = nextTerm();
        open().fence(nextTerm());
        assertRefused(old, StaleTokenException.class);
        assertThat(entries()).isEmpty();
    }

    /** A restored store issues its tokens again, and another store counts up to any token. */
    @Test
    void anotherTermWithTheSameTokenIsRefused() {
        unlessDisclaimed(keepsWriter(), "keepsWriter", () -> {
            Term first = nextTerm();
            open().update(first, appending("one"));

            assertRefused(termOf(COUNTER, first.token()), StaleTokenException.class);
            assertRefused(termOf(OTHER_COUNTER, first.token()), StaleTokenException.class);

            open().update(first, appending("two"));
            assertThat(entries()).containsExactly("one", "two");
        });
    }

    @Test
    void termsOfAnotherStoreAreRefusedHoweverFarItCounts() {
        unlessDisclaimed(keepsWriter(), "keepsWriter", () -> {
            Term smaller = termOf(OTHER_COUNTER, nextToken(election));
            open().update(nextTerm(), appending("one"));

            assertRefused(smaller, StaleTokenException.class);
            assertRefused(termOf(OTHER_COUNTER, nextToken(election)), StaleTokenException.class);

            open().update(nextTerm(), appending("two"));
            assertThat(entries()).containsExactly("one", "two");
        });
    }

    @Test
    void aMoveToAnotherStoreKeepsTheOperationsAndShutsOutTheOldStore() {
        unlessDisclaimed(followsMoves(), "followsMoves", () -> checkMove(election, StaleTokenException.class));
    }

    @Test
    void aMoveToAnotherNameKeepsTheOperationsAndShutsOutTheOldElection() {
        unlessDisclaimed(followsMoves(), "followsMoves", () -> checkMove(election + "-renamed", GuardException.class));
    }

    private void checkMove(String name, Class<? extends GuardException> refusal) throws Exception {
        Term old = nextTerm();
        open().once(old, "invoice 7", appending("old", "first"));
        Term moved = nextMovedTerm(name);

        assertThat(open().once(moved, "invoice 7", appending("again"))).isEqualTo("first");
        assertRefused(old, refusal);
        open().update(moved, appending("moved"));
        assertRefused(nextTerm(), refusal);
        open().update(nextMovedTerm(name), appending("next"));

        assertThat(entries()).containsExactly("old", "moved", "next");
    }

    @Test
    void aSuccessorWritesWhileItsPredecessorIsFrozenInItsWork() {
        unlessDisclaimed(overtakesFrozenWriter(), "overtakesFrozenWriter", () -> {
            Term old = nextTerm();
            open().update(old, appending("old"));
            overtakeFrozen(old);
            assertThat(entries()).containsExactly("old", "new");
        });
    }

    @Test
    void aSuccessorWritesWhileItsPredecessorIsFrozenInTheVeryFirstWrite() {
        unlessDisclaimed(overtakesFrozenWriter(), "overtakesFrozenWriter", () -> {
            overtakeFrozen(nextTerm());
            assertThat(entries()).containsExactly("new");
        });
    }

    /** Freezes an operation after its changes until a successor has done the same operation. */
    private void overtakeFrozen(Term old) throws Exception {
        Guard<R> predecessor = open();
        Guard<R> successor = open();
        CompletableFuture<Boolean> frozen = new CompletableFuture<>();
        CountDownLatch thawed = new CountDownLatch(1);
        CompletableFuture<Outcome> told = CompletableFuture.supplyAsync(
                () -> Outcome.of(() -> predecessor.once(old, "invoice 7", resource -> {
                    append(resource, "frozen");
                    frozen.complete(true);
                    thawed.await();
                    return "by the predecessor";
                })),
                GuardConformance::start);
        try {
            CompletableFuture.anyOf(frozen, told).get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            assertThat(frozen).as("the predecessor has begun its work").isCompleted();
            Term next = nextTerm();
            CompletableFuture<String> written = CompletableFuture.supplyAsync(
                    () -> successor.once(next, "invoice 7", appending("new", "by the successor")),
                    GuardConformance::start);
            assertThat(written.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo("by the successor");
        } finally {
            thawed.countDown();
        }
        assertThat(told.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS))
                .as("what the predecessor is told")
                .isNotEqualTo(Outcome.WRITTEN);
    }

    /** A writer is held within its work, when its token may have been compared, while its successor writes. */
    @Test
    void noOtherWriteComesBetweenTheComparisonAndTheChanges() throws Exception {
        Term old = nextTerm();
        Guard<R> successor = open();
        AtomicBoolean held = new AtomicBoolean();
        CompletableFuture<String> next = new CompletableFuture<>();
        try {
            open().update(old, resource -> {
                if (held.compareAndSet(false, true)) {
                    Term newer = nextTerm();
                    CompletableFuture.supplyAsync(
                                    () -> successor.update(newer, appending("new")), GuardConformance::start)
                            .whenComplete((done, failure) -> complete(next, done, failure));
                    hold(next);
                }
                append(resource, "late");
                return "";
            });
        } catch (OutcomeUnknownException endedInItsCommit) {
            // Either order below is true then.
        } catch (GuardException | TermEndedException refused) {
            assertThat(entries()).doesNotContain("late");
        }
        next.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        assertThat(entries()).as("late before new, or refused").isIn(List.of("late", "new"), List.of("new"));
    }

    private static void start(Runnable task) {
        new Thread(task, "guarded-writer").start();
    }

    private static void complete(CompletableFuture<String> future, String done, Throwable failure) {
        if (failure == null) {
            future.complete(done);
        } else {
            future.completeExceptionally(failure);
        }
    }

    private static void hold(CompletableFuture<?> overtaking) throws Exception {
        try {
            overtaking.get(HOLD_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException theGuardLocks) {
            // Then the successor writes after this writer.
        }
    }

    @Test
    void writersOfOneTermLoseNothing() throws Exception {
        Term term = nextTerm();
        CyclicBarrier allHaveRead = new CyclicBarrier(WRITERS);
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        List<String> all = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            Guard<R> own = open();
            String name = "writer-" + writer + "-";
            for (int i = 0; i < ENTRIES_PER_WRITER; i++) {
                all.add(name + i);
            }
            writers.add(CompletableFuture.runAsync(
                    () -> {
                        AtomicBoolean met = new AtomicBoolean();
                        for (int i = 0; i < ENTRIES_PER_WRITER; i++) {
                            String entry = name + i;
                            own.update(term, resource -> {
                                if (met.compareAndSet(false, true)) {
                                    meet(allHaveRead);
                                }
                                append(resource, entry);
                                return "";
                            });
                        }
                    },
                    GuardConformance::start));
        }
        for (CompletableFuture<Void> writer : writers) {
            writer.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        }
        assertThat(entries()).containsExactlyInAnyOrderElementsOf(all);
    }

    /** So that writers overtake each other also where one would be done before the next begins. */
    private static void meet(CyclicBarrier others) throws InterruptedException {
        try {
            others.await(HOLD_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | BrokenBarrierException theGuardLocks) {
            // Then they write one after the other.
        }
    }

    @Test
    void anOperationIsDoneOnceAndItsFirstResultIsReturnedAlsoToALaterTerm() throws Exception {
        Term first = nextTerm();
        assertThat(open().once(first, "invoice 7", appending("one", "first"))).isEqualTo("first");
        assertThat(open().once(first, "invoice 7", appending("two", "second"))).isEqualTo("first");
        Term second = nextTerm();
        assertThat(open().once(second, "invoice 7", appending("three", "third")))
                .isEqualTo("first");
        assertThat(open().once(second, "invoice 8", appending("four", ""))).isEmpty();
        assertThat(entries()).containsExactly("one", "four");
    }

    /** The caller acts on the result: an earlier leader must not change what it is based on. */
    @Test
    void aRepeatedOperationShutsOutEarlierTerms() throws Exception {
        Term old = nextTerm();
        open().once(old, "invoice 7", appending("one"));
        open().once(nextTerm(), "invoice 7", appending("two"));
        assertRefused(old, StaleTokenException.class);
    }

    /** As a process that dies. */
    private static final class Death extends Error {
        private static final long serialVersionUID = 1L;
    }

    @Test
    void workThatDiesAfterItsChangesLeavesNeitherThemNorARecord() throws Exception {
        Term term = nextTerm();
        assertThatThrownBy(() -> open().once(term, "invoice 7", resource -> {
                    append(resource, "half done");
                    throw new Death();
                }))
                .isInstanceOf(Death.class);
        assertThat(entries()).isEmpty();

        assertThat(open().once(term, "invoice 7", appending("done", "result"))).isEqualTo("result");
        assertThat(entries()).containsExactly("done");
    }

    /** What a guard says of a write. */
    private enum Outcome {
        WRITTEN,
        NOT_WRITTEN,
        UNKNOWN;

        static Outcome of(Runnable write) {
            try {
                write.run();
                return WRITTEN;
            } catch (OutcomeUnknownException unknown) {
                return UNKNOWN;
            } catch (GuardException | TermEndedException refused) {
                return NOT_WRITTEN;
            }
        }
    }

    @Test
    void workThatCatchesAnErrorIsWrittenWholeOrNotAtAllAndTheCallerIsToldWhich() throws Exception {
        Guard<R> guard = open();
        GuardedWork<R, String> catching = resource -> {
            append(resource, "before");
            provokeCaughtError(resource);
            try {
                append(resource, "after");
            } catch (Exception refusedToo) {
                return "without the second entry";
            }
            return "";
        };
        for (boolean once : new boolean[] {false, true}) {
            Term old = nextTerm();
            guard.fence(old);
            Term term = nextTerm();
            List<String> none = entries();
            List<String> whole = new ArrayList<>(none);
            whole.addAll(List.of("before", "after"));

            Outcome told = Outcome.of(
                    once ? () -> guard.once(term, "invoice 7", catching) : () -> guard.update(term, catching));

            assertThat(entries())
                    .as("after %s", told)
                    .isIn(
                            switch (told) {
                                case WRITTEN -> List.of(whole);
                                case NOT_WRITTEN -> List.of(none);
                                case UNKNOWN -> List.of(whole, none);
                            });
            if (told == Outcome.WRITTEN) {
                assertRefused(old, StaleTokenException.class);
            }
        }
    }

    @Test
    void aWriteWhoseAnswerIsLostIsNotReportedAsNotWritten() throws Exception {
        Guard<R> losing = openLosingAnAnswer();
        Term term = nextTerm();

        Outcome told = Outcome.of(() -> losing.once(term, "invoice 7", appending("done", "first")));

        assertThat(entries()).as("the write whose answer was lost").containsExactly("done");
        assertThat(told).isNotEqualTo(Outcome.NOT_WRITTEN);
        assertThat(open().once(term, "invoice 7", appending("again", "second"))).isEqualTo("first");
        assertThat(entries()).containsExactly("done");
    }

    @Test
    void aResultThatCannotBeRecordedLeavesNoChanges() throws Exception {
        Term term = nextTerm();
        String tooLong = "x".repeat(Guard.RESULT_BYTES_MAX + 1);
        assertThatThrownBy(() -> open().once(term, "invoice 7", appending("half done", tooLong)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(entries()).isEmpty();

        String longest = "x".repeat(Guard.RESULT_BYTES_MAX);
        open().once(term, "invoice 7", appending("done", longest));
        assertThat(open().once(term, "invoice 7", appending("again"))).isEqualTo(longest);
    }

    @Test
    void operationIdsOutOfBoundsAreRefused() throws Exception {
        Term term = nextTerm();
        for (String id : List.of("", "x".repeat(Guard.NAME_CHARS_MAX + 1), " x", "x\n")) {
            assertThatThrownBy(() -> open().once(term, id, appending("done")))
                    .as("id '%s'", id)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(entries()).isEmpty();

        String longest = "世".repeat(Guard.NAME_CHARS_MAX);
        open().once(term, longest, appending("done", "result"));
        assertThat(open().once(term, longest, appending("again"))).isEqualTo("result");
    }

    @Test
    void theCallerGetsUncheckedExceptionsOfTheWorkAsTheyAreAndCheckedOnesAsTheCause() throws Exception {
        Term term = nextTerm();
        RuntimeException unchecked = new IllegalStateException("no paper");
        assertThatThrownBy(() -> open().update(term, resource -> {
                    throw unchecked;
                }))
                .isSameAs(unchecked);
        IOException checked = new IOException("no ink");
        assertThatThrownBy(() -> open().update(term, resource -> {
                    throw checked;
                }))
                .isInstanceOf(GuardException.class)
                .hasCause(checked);
    }

    @Test
    void aTermOfAnotherElectionIsRefused() throws Exception {
        open().update(nextTerm(), appending("one"));
        String other = election + "-other";
        assertRefused(StoppedTerm.of(other, "candidate", nextToken(other)), WrongElectionException.class);
        assertThat(entries()).containsExactly("one");
    }

    @Test
    void aTermThatIsOverIsRefused() throws Exception {
        Guard<R> guard = open();
        Term over = nextTerm();
        TermAccess.superseded(over);
        assertThatThrownBy(() -> guard.update(over, appending("late"))).isInstanceOf(TermEndedException.class);
        assertThatThrownBy(() -> guard.once(over, "operation", appending("late")))
                .isInstanceOf(TermEndedException.class);
        assertThatThrownBy(() -> guard.fence(over)).isInstanceOf(TermEndedException.class);
        assertThat(entries()).isEmpty();
    }
}
