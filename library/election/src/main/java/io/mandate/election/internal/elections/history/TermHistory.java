package io.mandate.election.internal.elections.history;

import io.mandate.election.TermEnd;
import io.mandate.election.TermRecord;
import io.mandate.election.internal.elections.queue.Names;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records the last terms of an election in one value of the store. The election does not wait for that. Failed writes
 * are repeated after a pause until {@link #close}. Confined to its loop.
 */
public final class TermHistory {
    /** The most terms in a history. It is limited because one value of the store holds them all. */
    public static final int LENGTH_MAX = 200;

    /** What the keys of all histories begin with. */
    public static final String PREFIX = "mandate/history/";

    private static final String SUFFIX = "/terms";
    private static final Pattern KEY = Pattern.compile(PREFIX + "(.+)" + SUFFIX);

    /**
     * How often a write is tried without a pause if it loses its compare-and-set. Other candidates write only when the
     * leader changes, so one or two tries are usually enough. While closing, this also limits the tries after failures.
     */
    private static final int TRIES_MAX = 5;
    /**
     * The limit of tries while closing. It is larger, because when many candidates leave together, only one candidate
     * wins each compare-and-set.
     */
    private static final int LAST_RACES_MAX = 50;
    /** After so many lost races in a row a warning is logged. */
    private static final int LOST_RACES_LOGGED = 10;

    /**
     * The delay before the end of a term is written, because at that moment the store is serving the next candidate.
     */
    private static final long END_DELAY_NANOS = 100_000_000;

    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(10));

    private final LeaseStore store;
    private final String election;
    private final String key;
    private final int length;
    private final Scheduler loop;
    private final RandomGenerator random;
    private final HistoryWarnings warnings;
    private final List<UnaryOperator<List<TermRecord>>> unwritten = new ArrayList<>();
    private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
    /** How many changes at the head of {@code unwritten} are in the request in flight. */
    private int underWay;

    private int tries;
    private boolean closing;
    private Scheduler.@Nullable Timer pause;

    /**
     * The history of an election.
     *
     * @param length how many terms are kept, up to {@value #LENGTH_MAX}; 0 to keep none
     */
    public TermHistory(
            LeaseStore store,
            String election,
            int length,
            Scheduler loop,
            RandomGenerator random,
            HistoryWarnings warnings) {
        this.store = store;
        this.election = election;
        this.key = key(election);
        this.length = length;
        this.loop = loop;
        this.random = random;
        this.warnings = warnings;
    }

    /**
     * Returns the key of an election's history. Each key is in a directory of its own, so that the histories of many
     * elections fit into one batch.
     */
    public static String key(String election) {
        return PREFIX + election + SUFFIX;
    }

    /** The election whose history has this key; empty for any other key. */
    public static Optional<String> electionOf(String key) {
        Matcher history = KEY.matcher(key);
        return history.matches() ? Optional.of(history.group(1)) : Optional.empty();
    }

    /**
     * The last terms of an election, the latest first.
     *
     * @throws IllegalArgumentException if no election can have this name
     */
    public static CompletionStage<List<TermRecord>> read(LeaseStore store, String election) {
        Names.requireElection(election);
        return CheckedStore.of(store)
                .read(key(election))
                .thenApply(entry -> entry.map(Entry::value).map(TermHistoryText::read).orElse(List.of()).stream()
                        .sorted(Comparator.comparingLong(TermRecord::token).reversed())
                        .toList());
    }

    /** Records the beginning of a term. */
    public void began(long token, String candidate, Instant at) {
        TermRecord begun = new TermRecord(token, candidate, at, Optional.empty(), Optional.empty());
        edit(terms -> {
            List<TermRecord> edited = new ArrayList<>(terms);
            edited.removeIf(term -> term.token() == token);
            edited.add(begun);
            return edited;
        });
        writeAfter(0);
    }

    /** Records the end of a term. */
    public void ended(long token, Instant at, TermEnd why) {
        edit(terms -> terms.stream()
                .map(term -> term.token() == token
                        ? new TermRecord(token, term.candidate(), term.from(), Optional.of(at), Optional.of(why))
                        : term)
                .toList());
        writeAfter(END_DELAY_NANOS);
    }

    /**
     * Writes the pending changes without further delay. The future completes when all are written; changes that cannot
     * be written after a few tries are dropped with a warning.
     */
    public CompletableFuture<Void> close() {
        closing = true;
        tries = 0;
        if (pause != null) {
            pause.cancel();
            write();
        }
        return written;
    }

    private void edit(UnaryOperator<List<TermRecord>> edit) {
        if (length == 0) {
            return;
        }
        unwritten.add(edit);
        // Queue only as many changes as the history can keep: a beginning and an end for each term.
        if (unwritten.size() - underWay > 2 * length) {
            unwritten.remove(underWay);
        }
    }

    private void writeAfter(long delayNanos) {
        if (written.isDone() && !unwritten.isEmpty()) {
            written = new CompletableFuture<>();
            tries = 0;
            pause = loop.schedule(delayNanos, this::write);
        }
    }

    private void write() {
        pause = null;
        List<UnaryOperator<List<TermRecord>>> edits = List.copyOf(unwritten);
        underWay = edits.size();
        tries++;
        CompletionStage<CasResult> swap;
        try {
            swap = store.read(key).thenCompose(entry -> {
                List<TermRecord> terms =
                        entry.map(Entry::value).map(TermHistoryText::read).orElse(List.of());
                for (UnaryOperator<List<TermRecord>> edit : edits) {
                    terms = edit.apply(terms);
                }
                String text = TermHistoryText.write(latest(terms));
                return store.compareAndSet(key, entry.map(Entry::version).orElse(0L), text, 0);
            });
        } catch (RuntimeException refused) {
            swap = CompletableFuture.failedStage(refused);
        }
        swap.whenComplete((done, failure) -> loop.execute(() -> answered(done, failure)));
    }

    private List<TermRecord> latest(List<TermRecord> terms) {
        List<TermRecord> sorted = new ArrayList<>(terms);
        sorted.sort(Comparator.comparingLong(TermRecord::token));
        return sorted.subList(Math.max(0, sorted.size() - length), sorted.size());
    }

    private void answered(@Nullable CasResult swap, @Nullable Throwable failure) {
        if (swap instanceof CasResult.Written) {
            settled();
        } else if (failure == null && tries < (closing ? LAST_RACES_MAX : TRIES_MAX)) {
            write();
        } else {
            String cause = failure == null
                    ? "others write all the time"
                    : String.valueOf(Causes.unwrap(failure).getMessage());
            if (failure != null || tries >= LOST_RACES_LOGGED) {
                warnings.notWritten(election, cause);
            }
            if (closing && tries >= TRIES_MAX) {
                warnings.dropped(election, cause);
                settled();
            } else {
                pause = loop.schedule(RETRIES.pause(tries - 1, random).toNanos(), this::write);
            }
        }
    }

    private void settled() {
        unwritten.subList(0, underWay).clear();
        underWay = 0;
        tries = 0;
        if (unwritten.isEmpty()) {
            written.complete(null);
        } else {
            write();
        }
    }
}
