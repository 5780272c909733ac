package io.mandate.election.internal.jobs.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import io.mandate.election.internal.jobs.rules.JobRuns;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.shared.JobForm;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RunHistoryTest {
    private static final Instant SATURDAY = Instant.parse("2027-01-02T00:00:00Z");

    private JobRecord job = new JobRecord(
            new JobRecord.Holder("shop", 1, "every PT1S", JobForm.UNKNOWN),
            Control.NONE,
            JobRecord.Progress.since(SATURDAY),
            JobRecord.Totals.NONE,
            Unfinished.NONE);

    private void run(long minute, String failure) {
        Instant slot = SATURDAY.plusSeconds(60 * minute);
        JobRun.Result result = failure.isEmpty() ? JobRun.Result.SUCCEEDED : JobRun.Result.FAILED;
        add(new JobRun(
                slot, false, 1, "host-1", slot.plusMillis(12), Optional.of(slot.plusMillis(345)), result, failure));
    }

    private void add(JobRun run) {
        job = job.with(job.totals().plus(run));
    }

    private List<String> failures() {
        return job.totals().history().stream()
                .map(each -> each.run().failure())
                .filter(failure -> !failure.isEmpty())
                .toList();
    }

    @Test
    void aHealthyJobKeepsThirtyRunsInAKilobyte() {
        LongStream.range(0, 100).forEach(minute -> run(minute, ""));

        assertThat(job.totals().history())
                .extracting(NumberedRun::number)
                .isEqualTo(LongStream.range(0, 30).mapToObj(age -> 100 - age).toList());
        assertThat(JobRecordText.write(job)).hasSizeLessThan(1_024);
    }

    @Test
    void successesPushNoneOfTheLastTenFailuresOut() {
        LongStream.range(0, 5_000).forEach(minute -> run(minute, minute < 12 ? "at " + minute : ""));

        assertThat(failures()).hasSize(10).startsWith("at 11").endsWith("at 2");
    }

    @Test
    void longFailuresOfEveryMinuteLeaveOneOfEachOfSevenDays() {
        LongStream.range(0, 9 * 1_440).forEach(minute -> run(minute, minute / 1_440 + "x".repeat(290) + minute));

        assertThat(failures().stream().map(failure -> failure.charAt(0)).distinct())
                .containsExactly('8', '7', '6', '5', '4', '3', '2');
    }

    @Test
    void anyRunsStayWithinTheBoundAndAreReadAsTheyWereKept() {
        Random random = new Random(1);
        List<JobRun> all = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            Instant slot = SATURDAY.plusSeconds(random.nextInt(2_000_000)).plusNanos(random.nextInt());
            Instant began = slot.plusNanos(random.nextInt());
            JobRun run = JobRuns.ended(
                    JobRuns.running(new JobStep.Begin(slot, 1 + i % 3, i % 5 == 0), "a, ä".repeat(i % 25), began),
                    Optional.of(began.plusNanos(random.nextInt())).filter(end -> random.nextInt(9) > 0),
                    List.of(JobRun.Result.values()).get(1 + random.nextInt(4)),
                    i + "\t,\n " + "𝄞".repeat(random.nextInt(1 + i)));
            all.add(run);
            add(run);

            assertThat(JobRecordText.read(JobRecordText.write(job))).isEqualTo(job);
            assertThat(RunHistoryText.write(job.totals().earlier()).getBytes(StandardCharsets.UTF_8).length)
                    .isLessThanOrEqualTo(RunHistory.BYTES_MAX);
            assertThat(job.totals().history()).hasSizeGreaterThan(Math.min(i, 5));
            for (NumberedRun kept : job.totals().history()) {
                assertThat(facts(kept.run())).isEqualTo(facts(all.get((int) kept.number() - 1)));
            }
        }
    }

    private static List<Object> facts(JobRun run) {
        return List.of(
                run.slot(),
                run.requested(),
                run.attempt(),
                run.candidate(),
                run.result(),
                run.failure(),
                run.lateness().toMillis(),
                run.duration().map(Duration::toMillis));
    }

    @Test
    void theLineKeepsItsFormat() {
        run(0, "no route");
        run(1, "");
        run(2, "");

        assertThat(JobRecordText.write(job).lines())
                .contains("history-1\t-2 PT-499680H-1M 12 333 S 1 1 2,1 PT1M 12 333 F 1 1 3\thost-1\t\tno route");
    }

    @Test
    void aDamagedLineIsRefusedWithTheRemedy() {
        for (String line :
                List.of("", "\t", "\t1 PT1S 0 0 X 1 1 1\ta", "\t1 PT1S 0 0 S 1 1 2\ta", "\t1 PT99999999999H")) {
            assertThatThrownBy(() -> JobRecordText.read(JobRecordText.write(job) + "\nhistory-1" + line))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("--forget");
        }
    }
}
