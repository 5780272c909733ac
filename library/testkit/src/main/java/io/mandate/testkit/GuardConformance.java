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
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.testkit.internal.StoppedTerm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/**
 * The conformance suite for implementations of {@link Guard}, which tests every rule of the contract that is observable
 * from outside. To test your own guard, extend this class with methods that open the guard, append to the resource, and
 * read the resource:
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
 * <p>Each test needs a new, empty resource. Four tests need help that only your subclass can give, and are skipped
 * unless you override {@link #provokeCaughtError}, {@link #openLosingAnAnswer}, {@link #createAsOthers} and
 * {@link #readersFindData}. If your guard cannot provide a guarantee, declare that by overriding {@link #keepsWriter},
 * {@link #followsMoves} or {@link #overtakesFrozenWriter}.
 *
 * <p>To simulate a crash, the suite makes the work fail after it has made its changes. The suite cannot stop a guard
 * between two of the guard's own requests. If your guard sends several requests for one write, test that case by
 * injecting faults into your server.
 *
 * @param <R> the type of the object that guarded work receives
 * @apiNote For integrations.
 */
@Timeout(60)
public abstract class GuardConformance<R> {
    /** The id of the token counter in the election's store. The next constant is the id for another store. */
    private static final int COUNTER = 1;

    private static final int OTHER_COUNTER = 2;

    /** What a move adds to the tokens of an election. */
    private static final long MOVE_OFFSET = 5_000_000_000_000_000L;

    private final AtomicLong terms = new AtomicLong();
    private final AtomicLong tokens = new AtomicLong();
    private final String election =
            "conformance-" + Long.toHexString(ThreadLocalRandom.current().nextLong());

    /**
     * Opens a new guard for the current test's resource, as another process would. A test calls this method several
     * times.
     */
    protected abstract Guard<R> open() throws Exception;

    /** Appends an entry to the resource. The suite calls this method within guarded work. */
    protected abstract void append(R resource, String entry) throws Exception;

    /** Returns the entries of the resource in order. If possible, read them without the guard. */
    protected abstract List<String> entries() throws Exception;

    /**
     * Returns the token for the next term of an election, which must be larger than all earlier tokens of any election.
     * By default the tokens come from a counter.
     *
     * <p>If your guard checks the election's store, override this method to end the previous term and start a real term
     * in that store.
     */
    protected long nextToken(String election) throws Exception {
        return tokens.incrementAndGet();
    }

    /**
     * Makes a request to the resource fail, and catches the error. The suite calls this method within guarded work.
     * Choose the most harmful error, such as an error that aborts the transaction. Unless you override this method, its
     * test is skipped.
     */
    protected void provokeCaughtError(R resource) throws Exception {
        Assumptions.abort("override provokeCaughtError, unless the work sends no requests to the resource");
    }

    /**
     * Opens a guard like {@link #open} whose first write takes effect but loses its connection before the response
     * arrives. Unless you override this method, its test is skipped.
     */
    protected Guard<R> openLosingAnAnswer() throws Exception {
        return Assumptions.abort("override openLosingAnAnswer, unless no answer of the resource can be lost");
    }

    /**
     * Creates the resource without a guard, as another program would, with everything that it can have besides entries:
     * settings, metadata, permissions and other fields. The resource may also have entries. The suite then checks that
     * guarded writes preserve all of that. Unless you override this method, its test is skipped.
     *
     * @return a function that reads everything except the entries, without the guard, as a value that implements
     *     {@code equals}
     */
    protected Callable<?> createAsOthers() throws Exception {
        return Assumptions.abort("override createAsOthers, unless the resource has nothing but its entries");
    }

    /**
     * Returns whether a reader that is unaware of the guard would now find something that looks like data, such as an
     * empty file or document. Unless you override this method, its test is skipped.
     */
    protected boolean readersFindData() throws Exception {
        return Assumptions.abort("override readersFindData, unless a fence can only be kept in the data itself");
    }

    /**
     * Returns whether the guard stores {@link Fence#writer}; true by default. If it does not, terms with the same token
     * from two different stores can both write, and the tests of that guarantee are skipped.
     */
    protected boolean keepsWriter() {
        return true;
    }

    /**
     * Returns whether the guard accepts an election after a move, as {@link Fence#admit} does; true by default. If it
     * does not, the tests of moves are skipped.
     */
    protected boolean followsMoves() {
        return true;
    }

    /**
     * Returns whether a successor can write while its predecessor is paused inside guarded work; true by default. If it
     * cannot, a paused leader blocks all writes, and the tests of that guarantee are skipped.
     */
    protected boolean overtakesFrozenWriter() {
        return true;
    }

    /**
     * Runs the check of an optional guarantee, or skips it if the named method says that the guard does not give it.
     */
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

    Term nextTerm() throws Exception {
        return termOf(COUNTER, nextToken(election));
    }

    /**
     * Returns a term with a new writer, so that it differs from all other terms, even from those with the same token.
     */
    private Term termOf(int counter, long token) {
        long writer = TermOrigin.writer(counter, terms.incrementAndGet());
        return StoppedTerm.of(election, "candidate", token, new TermOrigin(token, writer, 1, List.of()));
    }

    /**
     * Returns the next term after the suite's election was moved to another store, where it has the given name. The
     * name may be unchanged.
     */
    private Term nextMovedTerm(String name) throws Exception {
        long creation = nextToken(name);
        long writer = TermOrigin.writer(OTHER_COUNTER, terms.incrementAndGet());
        TermOrigin origin = new TermOrigin(creation, writer, MOVE_OFFSET, List.of(election));
        return StoppedTerm.of(name, "candidate", MOVE_OFFSET + creation, origin);
    }

    GuardedWork<R, String> appending(String entry) {
        return appending(entry, "");
    }

    GuardedWork<R, String> appending(String entry, String result) {
        return resource -> {
            append(resource, entry);
            return result;
        };
    }

    /** Asserts that update, once and fence all refuse a term whose holder does not know that it has ended. */
    void assertRefused(Term holder, Class<? extends RuntimeException> why) throws Exception {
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

    @Test
    void aFenceOnAMissingResourceLeavesNothingThatReadersTakeForData() throws Exception {
        assertThat(readersFindData()).as("data before any write").isFalse();
        open().fence(nextTerm());
        open().fence(nextTerm());
        assertThat(readersFindData()).as("data after fence").isFalse();

        open().update(nextTerm(), appending("one"));
        assertThat(readersFindData()).as("data after update").isTrue();
    }

    @Test
    void aResourceThatOthersHaveCreatedConfiguredAndWrittenKeepsAllOfThat() throws Exception {
        Callable<?> theirs = createAsOthers();
        Object before = theirs.call();
        List<String> expected = new ArrayList<>(entries());

        open().fence(nextTerm());
        assertKept("fence", theirs, before, expected);

        open().update(nextTerm(), appending("by update"));
        expected.add("by update");
        assertKept("update", theirs, before, expected);

        open().once(nextTerm(), "invoice 7", appending("by once"));
        expected.add("by once");
        assertKept("once", theirs, before, expected);

        open().once(nextTerm(), "invoice 7", appending("again"));
        assertKept("a repeated once", theirs, before, expected);
    }

    private void assertKept(String call, Callable<?> theirs, Object before, List<String> expected) throws Exception {
        assertThat((Object) theirs.call())
                .as("what others made, after %s", call)
                .isEqualTo(before);
        assertThat(entries()).as("the entries after %s", call).isEqualTo(expected);
    }

    /**
     * Two terms can have the same token: a restored store issues its tokens again, and another store can reach any
     * token.
     */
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
            new GuardRaces<>(this).overtakeFrozen(old);
            assertThat(entries()).containsExactly("old", "new");
        });
    }

    @Test
    void aSuccessorWritesWhileItsPredecessorIsFrozenInTheVeryFirstWrite() {
        unlessDisclaimed(overtakesFrozenWriter(), "overtakesFrozenWriter", () -> {
            new GuardRaces<>(this).overtakeFrozen(nextTerm());
            assertThat(entries()).containsExactly("new");
        });
    }

    /**
     * Checks that the token check and the write are atomic. The test holds a writer inside its work, where the guard
     * may already have checked its token, and lets the successor write meanwhile.
     */
    @Test
    void noOtherWriteComesBetweenTheComparisonAndTheChanges() throws Exception {
        new GuardRaces<>(this).overtakeHeld();
    }

    @Test
    void writersOfOneTermLoseNothing() throws Exception {
        new GuardRaces<>(this).writeAtOnce();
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

    /**
     * A repeated operation must fence too. The caller acts on its result, so an earlier leader must no longer be able
     * to change the resource.
     */
    @Test
    void aRepeatedOperationShutsOutEarlierTerms() throws Exception {
        Term old = nextTerm();
        open().once(old, "invoice 7", appending("one"));
        open().once(nextTerm(), "invoice 7", appending("two"));
        assertRefused(old, StaleTokenException.class);
    }

    @Test
    void workThatDiesAfterItsChangesLeavesNeitherThemNorARecord() throws Exception {
        new GuardFaults<>(this).dieAfterChanges();
    }

    @Test
    void workThatCatchesAnErrorIsWrittenWholeOrNotAtAllAndTheCallerIsToldWhich() throws Exception {
        new GuardFaults<>(this).catchAnError();
    }

    @Test
    void aWriteWhoseAnswerIsLostIsNotReportedAsNotWritten() throws Exception {
        new GuardFaults<>(this).loseAnAnswer();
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
