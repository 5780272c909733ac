package io.mandate.guard.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.guard.Fence;
import io.mandate.guard.kafka.FenceRecord.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class FenceRecordTest {
    private static final Fence FENCE = new Fence("jobs\nof the night", 7);

    private final FenceRecord before = FenceRecord.NONE.next(FENCE, "a");
    private final FenceRecord sent = before.next(FENCE, "a");

    @Test
    void theStoredFormStaysAsItIs() {
        String stored = "mandate-fence 1\n7\n3\na@1 b@3\njobs\nof the night";

        assertThat(sent.next(FENCE, "b").encode()).isEqualTo(stored);
        assertThat(FenceRecord.decode(stored, FENCE.writer())).isEqualTo(sent.next(FENCE, "b"));
    }

    @Test
    void anythingElseIsRefused() {
        for (String text : List.of(
                "", "mandate-fence 2\n7\n1\na@1\nx", "mandate-fence 1\nx\n1\na@1\nx", "mandate-fence 1\n7\n1\n\nx")) {
            assertThatIllegalArgumentException().isThrownBy(() -> FenceRecord.decode(text, FENCE.writer()));
        }
    }

    @Test
    void aLaterRecordTellsWhetherACommitTookEffect() {
        assertThat(before.outcomeOf(sent)).isEqualTo(Outcome.NOT_REACHED);
        assertThat(sent.outcomeOf(sent)).isEqualTo(Outcome.COMMITTED);
        assertThat(sent.next(FENCE, "b").outcomeOf(sent)).isEqualTo(Outcome.COMMITTED);
        assertThat(before.next(FENCE, "b").outcomeOf(sent)).isEqualTo(Outcome.OVERTAKEN);
    }

    @Test
    void anOutcomeIsForgottenAndNotGuessedAfterTooManySessions() {
        FenceRecord latest = sent;
        for (int i = 0; i < FenceRecord.WRITERS_MAX; i++) {
            assertThat(latest.outcomeOf(sent)).isEqualTo(Outcome.COMMITTED);
            latest = latest.next(FENCE, "session" + i).next(FENCE, "session" + i);
        }
        assertThat(latest.outcomeOf(sent)).isEqualTo(Outcome.FORGOTTEN);
    }
}
