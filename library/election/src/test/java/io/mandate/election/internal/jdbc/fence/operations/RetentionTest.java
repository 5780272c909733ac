package io.mandate.election.internal.jdbc.fence.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The codes are stored, so they must stay as they are. */
class RetentionTest {
    private static final Retention SHORTEST = Retention.declare("codes", Duration.ofSeconds(1), 1);

    private static void assertStored(Duration age, int count, long ageCode, long countCode) {
        Retention retention = Retention.declare("codes", age, count);

        assertThat(retention).isEqualTo(new Retention(age.toMillis(), count));
        assertThat(retention.base()).isEqualTo((ageCode << 51) | (countCode << 42));
        assertThat(Retention.declare("codes", age, 1).forRow("codes", retention.base() + 7))
                .isEqualTo(retention);
    }

    @Test
    void roundBoundsAreStoredExactly() {
        assertStored(Duration.ofSeconds(1), 1, 1, 1);
        assertStored(Duration.ofDays(7), 100_000, 358, 330);
        assertStored(JdbcGuardOptions.RETENTION_AGE_MAX, JdbcGuardOptions.RETENTION_COUNT_MAX, 4_004, 465);
    }

    @Test
    void otherBoundsAreRoundedUp() {
        assertThat(Retention.declare("codes", Duration.ofSeconds(121), 1_001)).isEqualTo(new Retention(180_000, 1_200));
    }

    @Test
    void theCountOfAGuardDoesNotApplyToOperationsWithALongerAge() {
        long recorded = Retention.declare("codes", Duration.ofDays(400), 5).base();

        assertThat(SHORTEST.forRow("codes", recorded))
                .isEqualTo(new Retention(Duration.ofDays(400).toMillis(), Long.MAX_VALUE));
    }
}
