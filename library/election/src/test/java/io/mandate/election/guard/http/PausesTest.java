package io.mandate.election.guard.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Provers on one probe, in virtual time. */
class PausesTest {
    private static final int PROVERS = 20;

    /** The requests of a round: a read, a conditional write, or a write that must fail and tells nothing of others. */
    private static final String ROUND = "rwr--wr-w";

    private record Request(long nanos, int round, long roundStartNanos, int step, long version) {}

    @ParameterizedTest
    @ValueSource(ints = {1, 30, 500})
    void proversThatBeginTogetherAllFinishHoweverSlowTheServerIs(int latencyMillis) {
        for (int seed = 1; seed <= 100; seed++) {
            assertThat(roundsOfTheLast(TimeUnit.MILLISECONDS.toNanos(latencyMillis), new SplittableRandom(seed)))
                    .as("seed %d", seed)
                    .isLessThanOrEqualTo(PreconditionProof.ROUNDS_MAX);
        }
    }

    private static int roundsOfTheLast(long latencyNanos, SplittableRandom random) {
        Queue<Request> requests = new PriorityQueue<>(Comparator.comparingLong(Request::nanos));
        for (int prover = 0; prover < PROVERS; prover++) {
            requests.add(new Request(random.nextLong(latencyNanos), 1, 0, 0, 0));
        }
        long version = 0;
        int rounds = 0;
        while (!requests.isEmpty() && rounds <= PreconditionProof.ROUNDS_MAX) {
            Request request = requests.remove();
            rounds = Math.max(rounds, request.round);
            char kind = ROUND.charAt(request.step);
            long answerNanos = request.nanos + latencyNanos / 2 + random.nextLong(latencyNanos);
            if (request.step > 0 && kind != '-' && request.version != version) {
                long next = answerNanos
                        + Pauses.afterSpoiledRound(request.round, answerNanos - request.roundStartNanos, random);
                requests.add(new Request(next, request.round + 1, next, 0, 0));
                continue;
            }
            version += kind == 'w' ? 1 : 0;
            if (request.step + 1 < ROUND.length()) {
                long known = kind == '-' ? request.version : version;
                requests.add(new Request(answerNanos, request.round, request.roundStartNanos, request.step + 1, known));
            }
        }
        return rounds;
    }
}
