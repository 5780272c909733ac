package io.mandate.election.internal.elections.candidate;

import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.time.Seldom;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks why a candidate cannot usefully lead: guards keep refusing its fencing tokens, or its election has moved to
 * another store. It logs the reason, supplies it for the health report, and computes the backoff before the candidate
 * campaigns again. Thread-safe.
 *
 * <p>A single refusal causes no backoff, because it is normal when a paused leader wakes after its successor has
 * written.
 */
final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    /**
     * The backoff before a refused or moved candidate campaigns again. Its maximum is also the longest time that the
     * candidate needs to notice a move that ends the refusals.
     */
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(200), Duration.ofSeconds(10));

    private static final Backoff PAUSES_AFTER_ARRIVAL = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(2));

    /** The number of tries, about ten seconds, after which waiting for the former store is logged. */
    private static final int ORDINARY_ENTRIES = 14;

    /**
     * The number of tries, about half a minute, after which a candidate logs that it is still in the old store although
     * its process follows the move.
     */
    private static final int EXPECTED_ENTRIES = 8;

    /**
     * How long the health report shows a refusal. The entry must expire, because a candidate that does not lead never
     * writes, and so never learns that the cause is fixed.
     */
    private static final long SHOWN_NANOS = Duration.ofMinutes(10).toNanos();

    private final ElectionOptions options;
    private final Scheduler clocks;
    private final Seldom warningsOfMove = new Seldom();
    private final Seldom warningsOfOtherStore = new Seldom();

    /** The last refusal; null if there was none, or if the refusing resource has accepted a term since. */
    private volatile @Nullable Refusal last;

    private Moment lastAt;
    /** How many terms in a row were refused. */
    private int terms;

    private String movedAway = "";
    private int entriesSinceMove;
    private int entriesSinceArrival;

    Refusals(ElectionOptions options, Scheduler clocks) {
        this.options = options;
        this.clocks = clocks;
        this.lastAt = clocks.now();
    }

    synchronized void refused(Refusal refusal) {
        Refusal before = last;
        last = refusal;
        lastAt = clocks.now();
        if (before != null && before.token() == refusal.token()) {
            return;
        }
        terms = before == null ? 1 : terms + 1;
        LOG.warn(
                "write-refused election={} candidate={} resource={} token={} resource-token={}"
                        + " written-by=\"{}\" terms={} remedy=\"{}\"",
                LogText.word(options.name()),
                LogText.word(options.candidate()),
                LogText.word(refusal.resource()),
                refusal.token(),
                refusal.largestToken(),
                refusal.lasting() ? LogText.escaped(refusal.writer()) : "a later term",
                terms,
                refusal.suspect() ? refusal.remedy() : "none, if a later leader has begun");
    }

    /**
     * Whether a guard has refused a term before the term with this token, and the resource has accepted no term since.
     */
    synchronized boolean followsRefusedTerm(long token) {
        Refusal before = last;
        return before != null && (before.token() != token || terms > 1);
    }

    /**
     * Warns that a resource has accepted a term although it was last written through another store, and the election
     * was not moved from there.
     */
    synchronized void tookFromOtherStore(String resource) {
        if (warningsOfOtherStore.allows(clocks.now())) {
            LOG.warn(
                    "resource-taken-without-move election={} candidate={} resource={} cause=\"{}\" remedy=\"{}\"",
                    LogText.word(options.name()),
                    LogText.word(options.candidate()),
                    LogText.word(resource),
                    "it was written through another store, whose tokens were smaller",
                    "if that store has jobs, move the election here from it, or their slots may be lost or repeated");
        }
    }

    /** Forgets the last refusal if it came from this resource. Takes no lock, because every guarded write calls it. */
    void admitted(String resource) {
        Refusal before = last;
        if (before != null && before.resource().equals(resource)) {
            last = null;
        }
    }

    /**
     * Whether a refusal has shown that another term has had this token. The token must not be used again, because not
     * every guard can tell two terms with the same token apart.
     */
    boolean isUsed(long token) {
        Refusal before = last;
        return before != null && before.largestToken() == token;
    }

    /** Returns the pause after a term that a guard has ended. The length of the term is subtracted from the pause. */
    synchronized long pauseNanos(long termNanos, RandomGenerator random) {
        return terms < 2 ? 0 : Math.max(0, PAUSES.pause(terms - 2, random).toNanos() - termNanos);
    }

    /**
     * Notes that the election has moved away, and returns the pause until the candidate checks whether it has come
     * back.
     *
     * @param expected whether this process follows a move. If so, the warning is logged only when the candidate has
     *     stayed in this store for about half a minute
     */
    synchronized long movedAway(String where, boolean expected, RandomGenerator random) {
        movedAway = where;
        if ((!expected || entriesSinceMove > EXPECTED_ENTRIES) && warningsOfMove.allows(clocks.now())) {
            LOG.warn(
                    "election-moved-away election={} candidate={} remedy=\"{}\"",
                    LogText.word(options.name()),
                    LogText.word(options.candidate()),
                    LogText.escaped(where));
        }
        return PAUSES.pause(entriesSinceMove++, random).toNanos();
    }

    /**
     * Notes that the election has moved to this store, but that its last term in the former store may not be over.
     * Returns the pause until the next try.
     */
    synchronized long heldInFormerStore(String why, RandomGenerator random) {
        if (++entriesSinceArrival > ORDINARY_ENTRIES) {
            movedAway = why;
            if (warningsOfMove.allows(clocks.now())) {
                LOG.warn(
                        "held-in-former-store election={} candidate={} remedy=\"{}\"",
                        LogText.word(options.name()),
                        LogText.word(options.candidate()),
                        LogText.escaped(why));
            }
        }
        return PAUSES_AFTER_ARRIVAL.pause(entriesSinceArrival, random).toNanos();
    }

    synchronized void termBegins() {
        entriesSinceArrival = 0;
        movedAway = "";
        entriesSinceMove = 0;
    }

    /** Returns why the candidate cannot write, for the health report; empty if nothing prevents it. */
    synchronized String text() {
        Refusal refusal = last;
        boolean shown = refusal != null
                && (refusal.lasting() || terms > 1)
                && clocks.now().nanosSince(lastAt) < SHOWN_NANOS;
        return movedAway.isEmpty() && refusal != null && shown ? refusal.text() : movedAway;
    }
}
