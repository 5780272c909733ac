package io.mandate.election.internal.moves;

import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.origin.MoveRecord;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.TransitRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the {@link MoveRecord}s that a move of an election writes to its target and source stores. Above all, it
 * chooses where the target's sequence of fencing tokens (its counter) starts: above every token that the election has
 * had in any store, so that guards accept the new leaders. Pure.
 */
final class Counters {
    /** Headroom for tokens that the source still issues. It is small, so that tokens stay close to the clock. */
    private static final long GAP = 1L << 20;

    /**
     * The head start in tokens for the elections that should run the jobs after the move: the jobs' own elections if
     * the move turns spreading on, and otherwise the shared election. It exceeds the number of revisions that a busy
     * store makes during a deployment.
     */
    private static final long LEAD = 1L << 22;

    /**
     * The base of clock-derived tokens, above the revisions of a restored Mandate store. With the clock added, it stays
     * below 2^53 for a century.
     */
    private static final long CLOCK_BASE = 5_000_000_000_000_000L;

    private static final Instant CLOCK_BEGIN = Instant.parse("2025-01-01T00:00:00Z");

    /**
     * The smallest creation version that counts as large; only Kubernetes has such versions. A token floor cannot be
     * added to them without overflow, so the offset subtracts the current creation version.
     */
    private static final long LARGE_CREATION = 1L << 60;

    private Counters() {}

    /**
     * Returns the record for the target of a move.
     *
     * @param source the origins of the source; the target's origins if the move has no source
     * @param largestToken the largest token that either store has shown
     * @param creation the creation version of a key that the move has created in the target's queue
     * @param now the time from which a minimum token is derived, to exceed tokens that no store shows any more, as
     *     after a restore
     */
    static MoveRecord arrival(
            TransitRecord move,
            Origins target,
            Origins source,
            long largestToken,
            long creation,
            Instant now,
            long random) {
        long clock = CLOCK_BASE
                + 1_000 * Math.max(0, Duration.between(CLOCK_BEGIN, now).toMillis());
        long earlierMoves = Stream.concat(related(target, move.election()), related(source, move.formerName()))
                .mapToLong(MoveRecord::ceiling)
                .reduce(0, Math::max);
        long known = Math.max(Math.max(largestToken, move.aboveToken()), earlierMoves);
        if (known > MoveSettings.TOKEN_MAX) {
            throw new IllegalArgumentException("election " + move.election() + " has the token " + known
                    + ", and no move can go above " + MoveSettings.TOKEN_MAX + ": use new resources and a new name");
        }
        long floor = Math.max(clock, known + GAP);
        boolean large = creation >= LARGE_CREATION;
        List<String> formerElections = Stream.of(
                        Stream.of(move.formerName(), move.election()),
                        source.of(move.formerName()).formerElections().stream(),
                        target.of(move.election()).formerElections().stream())
                .flatMap(names -> names)
                .distinct()
                .limit(MoveRecord.NAMES_MAX)
                .toList();
        MoveRecord.Arrival arrival = new MoveRecord.Arrival(
                Origins.newCounter(random),
                large ? floor - creation : floor,
                large ? LEAD : LEAD + creation,
                move.spread(),
                formerElections);
        return new MoveRecord(
                move.election(),
                floor,
                Optional.of(arrival),
                Optional.empty(),
                move.move(),
                arrivals(target, move.election()));
    }

    /** Returns the record for the source of a move. */
    static MoveRecord departure(TransitRecord move, Origins source, long floor) {
        // The departure keeps the record that it replaces, so an earlier move's departure stays in force. That record
        // is kept without its own predecessor, so that the stored text does not grow with each move.
        String before = source.moveOf(move.formerName())
                .map(last -> last.hasLeftFor(move.id())
                        ? last.departure().orElseThrow().before()
                        : new MoveRecord(
                                        last.election(),
                                        last.floor(),
                                        last.arrival(),
                                        Optional.empty(),
                                        last.name(),
                                        List.of())
                                .text())
                .orElse("");
        return new MoveRecord(
                move.formerName(),
                floor,
                Optional.empty(),
                Optional.of(new MoveRecord.Departure(move.id(), before)),
                move.move(),
                arrivals(source, move.formerName()));
    }

    private static List<String> arrivals(Origins origins, String election) {
        return origins.moveOf(election).map(MoveRecord::arrivals).orElse(List.of());
    }

    private static Stream<MoveRecord> related(Origins origins, String election) {
        return origins.moves().stream()
                .filter(move -> TermOrigin.isWithin(election, move.election())
                        || TermOrigin.isWithin(move.election(), election));
    }
}
