package io.mandate.election.internal.move;

import io.mandate.election.internal.candidate.ElectionSettings;
import io.mandate.election.internal.queue.Names;
import java.time.Duration;
import java.util.Optional;

/**
 * Everything that describes a move, validated.
 *
 * @param source empty for a move in place
 * @param formerName that of the election whose resources the target gets
 * @param aboveToken all new tokens are larger
 */
public record MoveSettings(
        String name,
        ElectionSettings target,
        Optional<ElectionSettings> source,
        String formerName,
        boolean spread,
        long aboveToken,
        Duration timeout) {
    /** Leaves room for a thousand failovers of a database. */
    static final long TOKEN_MAX = Long.MAX_VALUE - (1L << 50);

    private static final int NAME_BYTES_MAX = 128;
    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    public MoveSettings {
        Names.requireText("name of a move", name, NAME_BYTES_MAX);
        Names.requireElection(formerName);
        if (aboveToken < 0 || aboveToken > TOKEN_MAX) {
            throw new IllegalArgumentException("the token " + aboveToken + " is not between 0 and " + TOKEN_MAX
                    + ": name the token that a refusal gives for the resource");
        }
        if (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for a move is not between a second and "
                    + TIMEOUT_MAX + ": choose more than the longest run of a job takes");
        }
    }

    String election() {
        return target.options().name();
    }
}
