package io.mandate.election.internal.moves;

import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.origin.MovePhase;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.StorePair;
import io.mandate.election.internal.elections.origin.TransitRecord;
import io.mandate.election.internal.elections.queue.Names;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The validated settings of an {@code ElectionMove}, which moves elections to another store or name.
 *
 * @param target the target store, and the candidate settings with which the move campaigns
 * @param formerStore empty if the names stay in the target's store
 * @param formerNames the name before the move, for each name after it
 * @param aboveToken a token that all tokens after the move must exceed
 */
public record MoveSettings(
        String name,
        ElectionSettings target,
        Optional<LeaseStore> formerStore,
        NavigableMap<String, String> formerNames,
        boolean spread,
        long aboveToken,
        Duration timeout) {
    /** The largest token that a move can start above. It leaves room for a thousand failovers of a database. */
    static final long TOKEN_MAX = Long.MAX_VALUE - (1L << 50);

    private static final int NAME_BYTES_MAX = 128;
    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    public MoveSettings {
        Names.requireText("name of a move", name, NAME_BYTES_MAX);
        formerNames.forEach((election, former) -> {
            Names.requireElection(election);
            Names.requireElection(former);
            if (!former.equals(election) && formerNames.containsKey(former)) {
                throw new IllegalArgumentException("move '" + name + "' renames " + former
                        + " and also keeps that name: remove it from the further names");
            }
        });
        if (aboveToken < 0 || aboveToken > TOKEN_MAX) {
            throw new IllegalArgumentException("the token " + aboveToken + " is not between 0 and " + TOKEN_MAX
                    + ": pass the resource's token, which the guard's refusal message shows");
        }
        if (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for a move is not between a second and "
                    + TIMEOUT_MAX + ": choose a timeout that exceeds the longest run of a job");
        }
    }

    /** Returns the names after the move, for messages. */
    String elections() {
        return String.join(",", formerNames.keySet());
    }

    LeaseStore targetStore() {
        return CheckedStore.of(target.store());
    }

    LeaseStore sourceStore() {
        return CheckedStore.of(formerStore.orElse(target.store()));
    }

    /** Whether this process follows the move, so that its own locks need not wait until the source has drained. */
    boolean isFollowed() {
        return formerStore.isPresent()
                && StorePair.of(target.store(), formerNames.firstKey())
                        .filter(pair -> pair.otherThan(target.store()) == formerStore.get())
                        .isPresent();
    }

    /**
     * Returns this move's unfinished {@link TransitRecord}s in a target with these origins. A record counts only if it
     * has the same id as the record of one of this move's names that has arrived.
     */
    List<TransitRecord> unfinishedIn(Origins there) {
        Set<Long> ids = formerNames.keySet().stream()
                .filter(election -> there.wasMade(election, name))
                .flatMap(election -> there.transitOf(election).stream())
                .filter(transit -> transit.move().equals(name))
                .map(TransitRecord::id)
                .collect(Collectors.toSet());
        return there.transits().stream()
                .filter(transit -> ids.contains(transit.id()) && there.isUnfinished(transit))
                .toList();
    }

    /**
     * Returns the entries of {@link #formerNames} that have not arrived in a target with these origins. It adds the
     * names that another mover has begun to move under the same id, unless they have arrived.
     */
    NavigableMap<String, String> dueIn(Origins there) {
        NavigableMap<String, String> due = new TreeMap<>(formerNames);
        unfinishedIn(there).forEach(transit -> due.put(transit.election(), transit.formerName()));
        due.keySet()
                .removeIf(election ->
                        MovePhase.of(Origins.UNKNOWN, there, election, name).hasArrived());
        return due;
    }

    /** Returns the furthest phase among the names that have yet to arrive. */
    MovePhase phaseOfDue(Origins source, Origins there) {
        return dueIn(there).keySet().stream()
                .map(election -> MovePhase.of(source, there, election, name))
                .max(Comparator.naturalOrder())
                .orElse(MovePhase.DRAINING);
    }

    /** Whether all names have arrived in a target with these origins, and the source has drained. */
    public boolean isCompleteIn(Origins there) {
        return dueIn(there).isEmpty() && unfinishedIn(there).isEmpty();
    }
}
