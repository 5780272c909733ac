package io.mandate.election.internal.elections.origin;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and caches a store's {@link Origins}, which a candidate needs before each term to compute its fencing token and
 * to learn of moves. Only one read is in flight at a time, and callers that need a fresh answer meanwhile share the
 * next read. No returned stage fails. Thread-safe.
 *
 * <p>If the store keeps denying the read, terms begin with what was last read, if anything, because the store's user
 * may lack the permission. Guards still distinguish such terms, and refuse them if the election was moved.
 */
public final class OriginReader {
    private static final Logger LOG = LoggerFactory.getLogger(OriginReader.class);

    /**
     * After this many denied reads, terms begin anyway. Each read follows a successful poll of the queue, so an outage
     * of the store does not count.
     */
    private static final int TRIES_MAX = 5;

    /**
     * How many other failures in a row are tolerated before they too count as denials. A store may word its denial in a
     * way that {@link #DENIAL} does not match. This many tries take minutes.
     */
    private static final int OTHER_FAILURES_MAX = 100;

    private static final Pattern DENIAL = Pattern.compile("(?i)permission|denied|forbidden|authori[sz]");

    /**
     * The maximum age of the cached origins with which a lock's term may begin. Locks use the cache because a lock can
     * be taken thousands of times in a second. A move waits this long between closing its source and opening its
     * target.
     */
    public static final long RECENT_NANOS = 1_000_000_000;

    /** The interval between reads of a store that has never allowed a read of its origins. */
    private static final long REFUSED_NANOS = 60_000_000_000L;

    private final LeaseStore store;
    private final Supplier<Moment> clocks;

    private Origins known = Origins.UNKNOWN;
    /**
     * The send time of the last read that either returned {@code known}, or failed when this class had already decided
     * to go on without the origins. It is null before the first such read.
     */
    private @Nullable Moment asked;

    private int failures;
    private int otherFailures;
    private int failedCreations;
    private boolean everRead;
    private boolean reading;
    private boolean nextIsForTerm;
    /** The result of the next read, for callers that came while a read was in flight and need a fresher answer. */
    private @Nullable CompletableFuture<Optional<Origins>> next;

    /** Creates a reader that uses the machine's clocks. */
    public OriginReader(LeaseStore store) {
        this(store, () -> new Moment(System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis())));
    }

    /**
     * Creates a reader with the given clocks.
     *
     * @param store a store whose methods report failures through their stages, and never throw
     */
    public OriginReader(LeaseStore store, Supplier<Moment> clocks) {
        this.store = store;
        this.clocks = clocks;
    }

    /**
     * Returns the origins for a term that is about to begin, and gives the store's counter an id if it has none.
     *
     * @param ofLock true for a lock, which may use a read that began up to a second ago unless the lock is being moved.
     *     In all other cases the read begins after this call
     * @param creation the creation version of the term's key
     * @return empty if the caller should try again
     */
    public CompletionStage<Optional<Origins>> forTerm(String election, boolean ofLock, long creation, long random) {
        return notOlderThan(ofLock && known().isAtRest(election) ? RECENT_NANOS : 0, true)
                .thenCompose(read -> read.map(found -> withCounter(found, creation, random))
                        .orElseGet(() -> CompletableFuture.completedFuture(read)));
    }

    /**
     * As {@link #forTerm}, for a mover's term. A mover writes to no guarded resource, so the store's counter needs no
     * id.
     */
    public CompletionStage<Optional<Origins>> forMover() {
        return notOlderThan(0, true);
    }

    /** Returns the origins for a caller that only reports a token. If the read fails, returns the cached origins. */
    public CompletionStage<Origins> forReader() {
        return notOlderThan(0, false).thenApply(read -> read.orElseGet(this::known));
    }

    /**
     * As {@link #forReader}, but may return cached origins that are up to a second old. This is for a caller that may
     * ask thousands of times in a second.
     */
    public CompletionStage<Origins> recent() {
        return notOlderThan(RECENT_NANOS, false).thenApply(read -> read.orElseGet(this::known));
    }

    private synchronized Origins known() {
        return known;
    }

    private CompletionStage<Optional<Origins>> notOlderThan(long nanos, boolean forTerm) {
        CompletableFuture<Optional<Origins>> result;
        synchronized (this) {
            long ageMax = failures >= TRIES_MAX && !everRead ? REFUSED_NANOS : nanos;
            if (asked != null && ageOf(asked) < ageMax) {
                return CompletableFuture.completedFuture(Optional.of(known));
            }
            if (next == null) {
                next = new CompletableFuture<>();
            }
            result = next;
            nextIsForTerm |= forTerm;
        }
        readIfAwaited();
        return result.copy();
    }

    /**
     * Returns the larger of the ages by the monotonic clock and by the wall clock, because the monotonic clock may
     * stand still while the machine is suspended.
     */
    private long ageOf(Moment request) {
        Moment now = clocks.get();
        return Math.max(now.nanosSince(request), now.wallNanos() - request.wallNanos());
    }

    private void readIfAwaited() {
        CompletableFuture<Optional<Origins>> awaited;
        boolean forTerm;
        synchronized (this) {
            awaited = next;
            if (reading || awaited == null) {
                return;
            }
            reading = true;
            forTerm = nextIsForTerm;
            next = null;
            nextIsForTerm = false;
        }
        Moment sent = clocks.get();
        Origins.read(store).whenComplete((found, failure) -> {
            awaited.complete(settle(sent, forTerm, found, failure));
            readIfAwaited();
        });
    }

    private synchronized Optional<Origins> settle(
            Moment sent, boolean forTerm, Origins found, @Nullable Throwable failure) {
        reading = false;
        if (failure == null) {
            failures = 0;
            otherFailures = 0;
            everRead = true;
            known = found;
        } else if (failures < TRIES_MAX) {
            if (!forTerm || !countsAsDenial(failure) || ++failures < TRIES_MAX) {
                return Optional.empty();
            }
            warn(failure);
        }
        asked = sent;
        return Optional.of(known);
    }

    /**
     * Whether a failed read counts as a denied permission, after which terms may begin without the origins. A timeout
     * does not count until {@link #OTHER_FAILURES_MAX} is exceeded, because the lock may have moved and have a holder
     * in another store.
     */
    private boolean countsAsDenial(Throwable failure) {
        return DENIAL.matcher(Causes.describe(Causes.unwrap(failure))).find() || ++otherFailures > OTHER_FAILURES_MAX;
    }

    /**
     * Makes sure that the store's counter has an id, and that its first token is at most this creation version. The
     * first term of another election may have written the counter while this key was waiting, and guards rely on a
     * counter's first token.
     */
    private CompletionStage<Optional<Origins>> withCounter(Origins read, long creation, long random) {
        synchronized (this) {
            if (read.covers(creation) || failures >= TRIES_MAX || failedCreations >= TRIES_MAX) {
                return CompletableFuture.completedFuture(Optional.of(read));
            }
        }
        return writeCounter(read, Origins.newCounter(random), creation, 0).handle(this::written);
    }

    /**
     * Writes the counter by compare-and-set, and retries if another process has written a first token above
     * {@code creation}. The stored first token only ever decreases, so the retries come to an end.
     */
    private CompletionStage<Origins> writeCounter(Origins read, int counter, long creation, long version) {
        return store.compareAndSet(Origins.COUNTER_KEY, version, Origins.counterText(counter, creation), 0)
                .thenCompose(result -> {
                    if (result instanceof CasResult.Written written) {
                        return CompletableFuture.completedFuture(read.withCounter(written.entry()));
                    }
                    Entry present = result instanceof CasResult.Refused refused ? refused.present() : null;
                    Origins found = present == null ? read : read.withCounter(present);
                    return present == null || found.counter() == 0 || found.covers(creation)
                            ? CompletableFuture.completedFuture(found)
                            : writeCounter(read, found.counter(), creation, present.version());
                });
    }

    private synchronized Optional<Origins> written(Origins named, @Nullable Throwable failure) {
        if (failure != null) {
            if (++failedCreations == TRIES_MAX) {
                warn(failure);
            }
            return Optional.empty();
        }
        failedCreations = 0;
        if (known.counter() != 0) {
            known = new Origins(named.counter(), named.since(), known.moves(), known.transits());
        }
        return Optional.of(named);
    }

    private void warn(Throwable failure) {
        LOG.warn(
                "origins-unavailable store=\"{}\" cause=\"{}\" consequence=\"{}\" remedy=\"{}\"",
                LogText.escaped(store.guarantees().store()),
                LogText.escaped(Causes.describe(Causes.unwrap(failure))),
                "moves are not seen, and guards cannot tell this store from another one",
                "let this user read the prefix " + Origins.PREFIX + " and write " + Origins.COUNTER_KEY);
    }
}
