package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordVersionTest {
    private static final String CLUSTER = "7720680588396218939";
    private static final String OTHER_CLUSTER = "7720680588396218940";

    private static String timeline(int number, String cluster) {
        return "%08X".formatted(number) + cluster;
    }

    private static RecordVersion absent(String timeline) {
        return new RecordVersion("", timeline);
    }

    /** The same row, read later. */
    private static RecordVersion in(String timeline, RecordVersion written) {
        return new RecordVersion(written.stored(), timeline);
    }

    @Test
    void aVersionSurvivesAsText() {
        for (RecordVersion version : new RecordVersion[] {
            absent(""),
            absent(timeline(1, CLUSTER)),
            absent("").next(),
            absent(timeline(1, CLUSTER)).next()
        }) {
            assertThat(RecordVersion.parse(version.toString())).isEqualTo(version);
        }
    }

    @Test
    void noTwoWritesHaveTheSameVersion() {
        assertThat(absent("").next()).isNotEqualTo(absent("").next());
    }

    @Test
    void eachFailoverBeginsAnEpoch() {
        RecordVersion first = absent(timeline(1, CLUSTER)).next();

        assertThat(first.epoch()).isZero();
        assertThat(in(timeline(2, CLUSTER), first).epoch()).isEqualTo(1);
        assertThat(in(timeline(0x1F, CLUSTER), first).next().epoch()).isEqualTo(30);
        assertThat(absent(timeline(0x1F, CLUSTER)).epoch()).isEqualTo(30);
    }

    /** As pg_upgrade and logical replication do: the new cluster begins with timeline 1. */
    @Test
    void epochsGoOnWhenTheTableMovesToAnotherCluster() {
        RecordVersion old = absent(timeline(5, CLUSTER)).next();
        RecordVersion moved = in(timeline(1, OTHER_CLUSTER), old).next();

        assertThat(old.epoch()).isEqualTo(4);
        assertThat(moved.epoch()).isEqualTo(5);
        assertThat(in(timeline(2, OTHER_CLUSTER), moved).epoch()).isEqualTo(6);
        assertThat(in(timeline(2, OTHER_CLUSTER), old).epoch())
                .as("after a failover that has lost the first write in the new cluster")
                .isEqualTo(6);
    }

    @Test
    void epochsGoOnWhenTheDatabaseHasTimelinesNoMoreOrNotYet() {
        RecordVersion old = absent(timeline(5, CLUSTER)).next();

        assertThat(in("", old).next().epoch()).isEqualTo(4);
        assertThat(in(timeline(1, OTHER_CLUSTER), in("", old).next()).epoch()).isEqualTo(5);
    }
}
