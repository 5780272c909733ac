package io.mandate.election.internal.elections.origin;

import io.mandate.election.internal.TermOrigin;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * A snapshot of a store's metadata on fencing tokens: the random id of its token sequence (its counter), by which
 * guards tell stores apart, and the records of elections that were moved to or from it. All these keys are directly
 * below {@value #PREFIX}, so one request reads them for any number of elections and locks.
 *
 * @param counter the id of the store's own counter; 0 if it has none yet
 * @param since the first token of that counter
 */
public record Origins(int counter, long since, List<MoveRecord> moves, List<TransitRecord> transits) {
    public static final String PREFIX = "mandate/origin/";

    /** The origins of a store that has not been read. */
    public static final Origins UNKNOWN = new Origins(0, 0, List.of(), List.of());

    static final String COUNTER_KEY = PREFIX + "counter";

    private static final String COUNTER_FORMAT = "mandate-counter-1";

    /** Reads a store's origins by one linearizable request. Keys of other programs are skipped. */
    public static CompletionStage<Origins> read(LeaseStore store) {
        return store.list(PREFIX, LeaseStore.LIST_MAX).thenApply(entries -> {
            Origins found = ofMoves(entries.stream().map(Entry::value).toList());
            return entries.stream()
                    .filter(entry -> entry.key().equals(COUNTER_KEY))
                    .findFirst()
                    .map(found::withCounter)
                    .orElse(found);
        });
    }

    /** Parses the move and transit records among these stored values. The result has no counter. */
    public static Origins ofMoves(List<String> values) {
        return new Origins(
                0,
                0,
                values.stream()
                        .flatMap(value -> MoveRecord.parse(value).stream())
                        .toList(),
                values.stream()
                        .flatMap(value -> TransitRecord.parse(value).stream())
                        .toList());
    }

    /**
     * As {@link #read}, but returns {@link #UNKNOWN} if the read fails. This is for a caller that only reports tokens,
     * and may lack the permission to read the origins.
     */
    public static CompletionStage<Origins> readOrNone(LeaseStore store) {
        return read(store).exceptionally(failure -> UNKNOWN);
    }

    /** Returns the key of an election's {@link MoveRecord}. */
    public static String keyOfMove(String election) {
        return PREFIX + "=" + URLEncoder.encode(election, StandardCharsets.UTF_8);
    }

    /** Returns the id of a new counter. */
    public static int newCounter(long random) {
        return 1 + Math.floorMod(random, TermOrigin.COUNTER_MAX);
    }

    static String counterText(int counter, long firstToken) {
        return COUNTER_FORMAT + "\t" + counter + "\t" + firstToken;
    }

    /**
     * Replaces the counter's id in a value that is about to be stored, if the key is the store's counter key. Returns
     * the value of any other key unchanged. The test kit's stores use this to choose their own ids.
     */
    public static String withCounterId(String key, String value, IntSupplier id) {
        return key.equals(COUNTER_KEY)
                ? value.replaceFirst("(?<=^" + COUNTER_FORMAT + "\t)\\d+", Integer.toString(id.getAsInt()))
                : value;
    }

    /** Whether the store's counter has an id, and begins at or below this token. */
    boolean covers(long token) {
        return counter != 0 && since <= token;
    }

    /**
     * Returns these origins with the counter that the entry holds. The counter's first token is capped at the entry's
     * creation version. The cap matters in a store that counts versions separately for each directory: there the stored
     * first token comes from one election, and could exceed the tokens of another election.
     */
    Origins withCounter(Entry entry) {
        String[] fields = entry.value().split("\t", -1);
        try {
            return fields.length < 3 || !fields[0].equals(COUNTER_FORMAT)
                    ? this
                    : new Origins(
                            (int) MoveRecord.number(fields[1], TermOrigin.TEST_COUNTER_MAX),
                            Math.min(MoveRecord.number(fields[2], Long.MAX_VALUE), entry.creation()),
                            moves,
                            transits);
        } catch (NumberFormatException foreign) {
            return this;
        }
    }

    /**
     * Returns the token sequence of an election. The sequence comes from the last move of the election or of a name
     * above it; without such a move, it is the store's own counter.
     */
    public Origin of(String election) {
        return lastMove(election)
                .map(move -> move.originOf(election))
                .orElseGet(() -> new Origin(counter, since, 0, List.of(), Optional.empty()));
    }

    /** Returns the last move of an election or of a name above it. */
    Optional<MoveRecord> lastMove(String election) {
        return moves.stream()
                .filter(move -> TermOrigin.isWithin(election, move.election()))
                .max(Comparator.comparingLong(MoveRecord::floor)
                        .thenComparingInt(move -> move.election().length()));
    }

    /** Returns these origins as they were before the move with this {@link TransitRecord#id} wrote its departures. */
    Origins before(long transit) {
        List<MoveRecord> earlier = moves.stream()
                .flatMap(move -> move.hasLeftFor(transit)
                        ? move.departure().flatMap(left -> MoveRecord.parse(left.before())).stream()
                        : Stream.of(move))
                .toList();
        return new Origins(counter, since, earlier, transits);
    }

    /** Whether a move has taken an election from this store to the store of {@code other}, under the same name. */
    boolean hasGoneTo(Origins other, String election) {
        return lastMove(election)
                .filter(last -> last.arrival().isEmpty()
                        && other.moves.stream()
                                .anyMatch(there -> TermOrigin.isWithin(election, there.election())
                                        && there.arrivals().contains(last.name())))
                .isPresent();
    }

    /** Whether this store is the source of the record's move, and the move has closed the name here. */
    public boolean isSourceOf(TransitRecord transit) {
        return moveOf(transit.formerName())
                .filter(last -> last.hasLeftFor(transit.id()))
                .isPresent();
    }

    /** Returns the {@link TransitRecord} of exactly this name. */
    public Optional<TransitRecord> transitOf(String election) {
        return transits.stream()
                .filter(transit -> transit.election().equals(election))
                .findFirst();
    }

    /**
     * Returns the {@link TransitRecord} of the move that has brought an election here, if any of the names in that
     * record may still be held in the source.
     */
    public Optional<TransitRecord> draining(String election) {
        return lastMove(election)
                .filter(last -> last.arrival().isPresent())
                .flatMap(last -> transitOf(last.election())
                        .filter(transit -> last.name().equals(transit.move())
                                || last.name().equals(transit.unfinishedMove())))
                .filter(transit -> !transit.held().equals(TransitRecord.Held.NONE));
    }

    /** Whether the record's name has not arrived in this store yet, or its source is still draining. */
    public boolean isUnfinished(TransitRecord transit) {
        return MovePhase.of(UNKNOWN, this, transit) != MovePhase.COMPLETE;
    }

    /**
     * Whether the store has had a term, the election is here, and no move of it is under way. Only then may a lock rely
     * on cached origins.
     */
    boolean isAtRest(String election) {
        return counter != 0
                && of(election).movedAway().isEmpty()
                && transits.stream()
                        .noneMatch(
                                transit -> TermOrigin.isWithin(election, transit.election()) && isUnfinished(transit));
    }

    /** Whether a move of this name has brought the election here, now or earlier. */
    public boolean wasMade(String election, String move) {
        return moveOf(election).filter(last -> last.arrivals().contains(move)).isPresent();
    }

    /** Returns the {@link MoveRecord} of exactly this election, ignoring moves of names above it. */
    public Optional<MoveRecord> moveOf(String election) {
        return moves.stream().filter(move -> move.election().equals(election)).findFirst();
    }
}
