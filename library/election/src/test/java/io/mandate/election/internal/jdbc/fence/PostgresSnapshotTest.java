package io.mandate.election.internal.jdbc.fence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresSnapshotTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "had finished                          | 20:20:      | 19 | 30:30:      | true",
                "had not begun                         | 20:20:      | 20 | 30:30:      | false",
                "was running                           | 10:20:10,14 | 14 | 10:30:10    | false",
                "may be part of one that was running   | 10:20:10    | 14 | 30:30:      | false",
                "is no part of one that still runs     | 10:20:10,15 | 14 | 10:30:10    | true",
                "is older than all that were running   | 10:20:10    | 9  | 30:30:      | true",
                "preceded the wrap | 4294967300:4294967300: | 4294967290 | 4294967310:4294967310: | true",
                "followed the wrap | 4294967290:4294967290: | 5 | 4294967310:4294967310: | false",
            })
    void aWriterThat(String name, String then, long xmin, String now, boolean isIncluded) {
        assertThat(PostgresSnapshot.of("1", then).includes(xmin, PostgresSnapshot.of("1", now)))
                .isEqualTo(isIncluded);
    }

    @Test
    void anotherServerHasOtherTransactions() {
        assertThat(PostgresSnapshot.of("1", "20:20:").includes(19, PostgresSnapshot.of("2", "30:30:")))
                .isFalse();
    }
}
