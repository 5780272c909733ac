package io.mandate.election;

import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * One uninterrupted period in which a candidate leads an election. A term has a deadline and a fencing token.
 *
 * <p>There is no method {@code isLeader()}, because its answer could be outdated before it is used: a process can be
 * paused between the check and the write. Instead, work calls {@link #requireValid} before each longer step, and the
 * guard of the resource refuses stale writes by comparing {@linkplain #token tokens}. (See M. Kleppmann: How to do
 * distributed locking, 2016.)
 *
 * <p>The deadline is measured on this machine's clocks, from just before the last successful renewal was sent. As long
 * as the clocks stay within the drift bound, the deadline therefore passes before the TTL expires in the store. When
 * the deadline passes, the term ends without a message from the store.
 *
 * <p>The store can still end the lease before the deadline: by {@linkplain ElectionBuilder#earlyTakeOver early
 * take-over}, or because the lease is revoked. The next term then overlaps this term until this process notices, and
 * only a guard keeps their writes apart.
 *
 * <p>Only the library creates terms; tests get terms from the test kit. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class Term {
    static {
        TermAccess.install(Term::new, term -> term.state);
    }

    private final TermState state;

    private Term(TermState state) {
        this.state = state;
    }

    /** Returns the name of the election. */
    public String election() {
        return state.election();
    }

    /** Returns the name of the candidate that holds this term. */
    public String candidate() {
        return state.candidate();
    }

    /**
     * Returns the fencing token, which is positive and larger than the token of every earlier term of this election.
     */
    public long token() {
        return state.token();
    }

    /** Returns the time until the deadline, which each renewal extends, or zero if the term has ended. */
    public Duration remaining() {
        return state.remaining();
    }

    /**
     * Returns when the term ends unless its lease is renewed, by this machine's wall clock. The value is for display;
     * do not compare it with the clock of another machine.
     */
    public Instant deadline() {
        return state.deadline();
    }

    /**
     * Checks that the term has not ended, and that its deadline is at least the given margin away. The check is local
     * and does not replace a guard, because the process can be paused after the check.
     *
     * @param margin how long the next step of the work takes; zero or more
     * @throws TermEndedException if the term has ended, or if less than the margin remains
     */
    public void requireValid(Duration margin) {
        state.requireValid(margin);
    }

    /**
     * Returns a future that completes with the reason when the term ends. The future completes on a worker thread. Each
     * call returns a future of its own, which you may cancel or give a timeout.
     */
    public CompletableFuture<TermEnd> ended() {
        return state.ended();
    }

    /**
     * Returns a future that completes when the holder is asked to finish its work. The holder still leads at that time;
     * the election is released when the work returns.
     *
     * <p>If the term ends without such a request, {@link #ended} completes first, and then this future fails. So a
     * wait, a stage, and a loop that tests {@code isDone()} end in both cases. The cause is a
     * {@link java.util.concurrent.CancellationException}, which in Kotlin silently ends the coroutine that awaits it;
     * catch it if that coroutine is to lead again. Each call returns a future of its own, which you may cancel or give
     * a timeout.
     *
     * <p>The failure waits for the stages of {@code ended()}, but for none longer than 200 ms. A stage may run when the
     * candidate's next term has begun, so let it stop only what belongs to its own term.
     */
    public CompletableFuture<Void> resignRequested() {
        return state.resignRequested();
    }

    @Override
    public String toString() {
        return state.toString();
    }
}
