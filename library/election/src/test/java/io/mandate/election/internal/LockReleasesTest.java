package io.mandate.election.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LockReleasesTest {
    @Test
    void aReleaseStillCountsWhenItIsForgotten() {
        long before = Ticks.next();
        LockReleases.note("released");
        long after = Ticks.next();
        assertThat(LockReleases.mayHaveReleasedAfter(before, "released")).isTrue();
        assertThat(LockReleases.mayHaveReleasedAfter(after, "released")).isFalse();
        assertThat(LockReleases.mayHaveReleasedAfter(before, "another")).isFalse();

        IntStream.range(0, 10_000).forEach(key -> LockReleases.note("key/" + key));

        assertThat(LockReleases.mayHaveReleasedAfter(before, "released")).isTrue();
        assertThat(LockReleases.mayHaveReleasedAfter(Ticks.next(), "released")).isFalse();
    }
}
