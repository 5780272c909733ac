package io.mandate.election.spi.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
    @ParameterizedTest
    @CsvSource({"0, 4", "1, 8", "4, 64", "5, 100", "60, 100", "61, 100", "64, 100", "2147483647, 100", "-1, 100"})
    void pausesFillTheUpperHalfOfABoundThatDoubles(int failuresBefore, long boundNanos) {
        Backoff backoff = Backoff.between(Duration.ofNanos(4), Duration.ofNanos(100));
        SplittableRandom random = new SplittableRandom(1);

        LongSummaryStatistics pauses = LongStream.generate(
                        () -> backoff.pause(failuresBefore, random).toNanos())
                .limit(1_000)
                .summaryStatistics();

        assertThat(pauses.getMin()).isEqualTo(boundNanos / 2);
        assertThat(pauses.getMax()).isEqualTo(boundNanos);
    }

    @ParameterizedTest
    @CsvSource({"4, 100, 0, 4", "4, 100, 4, 64", "4, 100, 5, 100", "4, 100, -1, 100", "0, 0, 3, 0", "500, 100, 0, 100"})
    void eachJitterSpreadsOneRandomNumberOverItsRange(long first, long longest, int failuresBefore, long bound) {
        Backoff backoff = Backoff.ofNanos(first, longest);
        SplittableRandom random = new SplittableRandom(1);
        SplittableRandom twin = new SplittableRandom(1);

        assertThat(backoff.bound(failuresBefore)).hasNanos(bound);
        for (int i = 0; i < 100; i++) {
            assertThat(backoff.pauseUpToBound(failuresBefore, random)).hasNanos(twin.nextLong(bound + 1));
            assertThat(backoff.pauseAroundBound(failuresBefore, random))
                    .hasNanos((long) (bound * twin.nextDouble(0.75, 1.25)));
        }
    }

    @ParameterizedTest
    @CsvSource({"-1, 1", "1, -1", "1, 9223372036854775807"})
    void computedTimesOutOfBoundsAreRefused(long firstNanos, long longestNanos) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Backoff.ofNanos(firstNanos, longestNanos))
                .withMessageContaining("from " + firstNanos + " to " + longestNanos);
    }

    @ParameterizedTest
    @CsvSource({"PT0S, PT1S", "PT-1S, PT1S", "PT2S, PT1S", "PT1S, PT25H"})
    void pausesOutOfBoundsAreRefused(Duration first, Duration longest) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Backoff.between(first, longest))
                .withMessageContainingAll(first.toString(), longest.toString(), "PT24H");
    }
}
