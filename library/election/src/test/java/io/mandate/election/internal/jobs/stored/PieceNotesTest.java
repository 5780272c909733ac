package io.mandate.election.internal.jobs.stored;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class PieceNotesTest {
    private static final Instant SLOT = Instant.parse("2026-03-01T03:00:00Z");

    private static final String RECORD = """
            mandate-job-1
            holder|shop|7|every PT24H
            control|active|-|-
            progress|SLOT|SLOT|-
            shared-request-1|SLOT|4|true
            position-1|3|mail/ada|SLOT
            lost-1|SLOT|2
            hand-overs-1|SLOT|1
            totals|-|0|0|0""".replace('|', '\t').replace("SLOT", SLOT.toString());

    @Test
    void theStoredLinesAreReadAndWrittenUnchanged() {
        JobRecord job = JobRecordText.read(RECORD);

        assertThat(job.unfinished().pieces().lostIn(SLOT)).isEqualTo(2);
        assertThat(job.chargedAttempts(SLOT, 3)).isEqualTo(2);
        assertThat(JobRecordText.write(job)).isEqualTo(RECORD);
    }
}
