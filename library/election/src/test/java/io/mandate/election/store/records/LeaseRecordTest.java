package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaseRecordTest {
    /** As clients write it that do not date their renewals. They read these five numbers, and nothing after them. */
    private static final String WITHOUT_DATE = "15 mandate-lease-2 16391 15000 75000 42 1 ";

    @Test
    void aRecordWithoutADateIsRead() {
        assertThat(LeaseRecord.of(WITHOUT_DATE)).isEqualTo(new LeaseRecord(16_391, 15_000, 75_000, 42, true, 0));
    }

    @Test
    void theDateFollowsAllOtherFields() {
        LeaseRecord dated = new LeaseRecord(16_391, 15_000, 75_000, 42, true, 1_767_225_600_000L);
        assertThat(dated.content()).isEqualTo(WITHOUT_DATE + "1767225600000 ");
        assertThat(LeaseRecord.of(dated.content())).isEqualTo(dated);
    }

    @Test
    void theConnectionFollowsTheDate() {
        LeaseRecord bound =
                new LeaseRecord(16_391, 15_000, 75_000, 42, true, 7, new LeaseRecord.Connection("1@2/3", 150));
        assertThat(bound.content()).isEqualTo(WITHOUT_DATE + "7 5 1@2/3 150 ");
        assertThat(LeaseRecord.of(bound.content())).isEqualTo(bound);
    }

    @Test
    void aConnectionWithoutANameIsNone() {
        assertThat(LeaseRecord.of(WITHOUT_DATE + "7 0  150 ").connection()).isEqualTo(LeaseRecord.Connection.NONE);
    }
}
