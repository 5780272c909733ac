package io.mandate.verify.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.ClientOperation.Read;
import io.mandate.verify.history.ClientOperation.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The translation for Lincheck neither hides a violation nor invents one. */
@Tag("slow")
class LincheckJudgeTest {
    private static final int SEEDS = 300;

    @Test
    void historiesOfACorrectStorePassBothCheckers() {
        for (int seed = 1; seed <= 40; seed++) {
            History history = RandomHistories.of(seed, 100, 3, seed % 8);

            LincheckJudge.Verdict verdict = LincheckJudge.judge(history.operations());

            assertThat(history.violations()).as("seed %d", seed).isEmpty();
            assertThat(verdict.refused()).as("seed %d", seed).isEmpty();
            assertThat(verdict.undecided()).as("seed %d", seed).isZero();
        }
    }

    /** That search has no windows, and leaves out no write in advance. */
    @Test
    void theVerdictIsThatOfASearchThroughAllOrders() {
        int refused = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            List<ClientOperation> operations = withARandomRead(seed);
            boolean linearizable = hasOrder(
                    RegisterOperation.ABSENT,
                    RegisterOperation.byKey(operations).getOrDefault(0, List.of()));

            assertThat(LincheckJudge.judge(operations).refused().isEmpty())
                    .as("seed %d", seed)
                    .isEqualTo(linearizable);
            refused += linearizable ? 0 : 1;
        }
        assertThat(refused).isBetween(SEEDS / 10, SEEDS - SEEDS / 10);
    }

    private static List<ClientOperation> withARandomRead(int seed) {
        History history = RandomHistories.of(seed, 9, 1, seed % 4);
        SplittableRandom random = new SplittableRandom(-seed);
        int event = random.nextInt(history.log().size() + 1);
        KeyVersion seen =
                event == 0 ? KeyVersion.ABSENT : history.log().get(event - 1).state();
        long call = random.nextInt(130);
        List<ClientOperation> operations = new ArrayList<>(history.operations());
        operations.add(new Read(0, seen.modRevision(), seen, call, call + random.nextInt(20)));
        return operations;
    }

    private static boolean hasOrder(long value, List<RegisterOperation> left) {
        List<RegisterOperation> answered = left.stream()
                .filter(operation -> operation.outcome() != Outcome.UNKNOWN)
                .toList();
        for (RegisterOperation next : left) {
            boolean mayBeFirst = answered.stream().allMatch(other -> other.returnNanos() >= next.callNanos());
            boolean holds = next.kind() != RegisterOperation.Kind.CAS
                    || (next.expected() == value) != (next.outcome() == Outcome.REFUSED);
            List<RegisterOperation> rest = new ArrayList<>(left);
            rest.remove(next);
            if (mayBeFirst && holds && (!next.sees() || next.seen() == value) && hasOrder(next.valueAfter(), rest)) {
                return true;
            }
        }
        return answered.isEmpty();
    }

    @Test
    void aWindowWithTooManyOrdersIsUndecidedAndNotAccepted() {
        List<ClientOperation> operations = new ArrayList<>();
        LongStream.rangeClosed(1, 2_001)
                .forEach(value -> operations.add(new Write(
                        0,
                        value,
                        Write.UNCONDITIONAL,
                        Outcome.APPLIED,
                        value + 1,
                        KeyVersion.ABSENT,
                        value,
                        value + 1)));

        assertThat(LincheckJudge.judge(operations)).isEqualTo(new LincheckJudge.Verdict(1, List.of(), 1));
    }
}
