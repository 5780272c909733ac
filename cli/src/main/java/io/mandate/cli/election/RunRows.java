package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Table;
import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import io.mandate.election.SkippedSlots;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The history of a job, as {@code mandate jobs} prints it. */
final class RunRows {
    /**
     * One run in the history.
     *
     * @param partition the name of the run's partition; null for a job without partitions
     */
    record Row(@Nullable String partition, NumberedRun numbered) {}

    private RunRows() {}

    /** Each range of skipped slots stands before the first run of an earlier slot. */
    static List<String> lines(List<Row> runs, List<SkippedSlots> skipped) {
        Deque<SkippedSlots> ranges = new ArrayDeque<>(skipped);
        List<List<String>> rows = new ArrayList<>();
        for (Row run : runs) {
            while (!ranges.isEmpty()
                    && ranges.getFirst().last().isAfter(run.numbered.run().slot())) {
                rows.add(row(ranges.removeFirst()));
            }
            rows.add(row(run));
        }
        ranges.forEach(range -> rows.add(row(range)));
        return Table.lines(List.of("RUN", "SLOT", "ATTEMPT", "INSTANCE", "TOOK", "RESULT", "FAILURE"), rows);
    }

    private static List<String> row(SkippedSlots range) {
        String reason = range.reason().name().toLowerCase(Locale.ROOT);
        String extent = range.count() == 1
                ? ""
                : ": " + range.count() + " slots up to " + range.last().truncatedTo(ChronoUnit.MILLIS);
        return List.of(
                "-",
                range.first().truncatedTo(ChronoUnit.MILLIS).toString(),
                "-",
                "-",
                "-",
                "skipped",
                reason + extent);
    }

    private static List<String> row(Row row) {
        JobRun run = row.numbered.run();
        return List.of(
                (row.partition == null ? "" : Fields.printable(row.partition) + "/") + row.numbered.number(),
                run.slot().truncatedTo(ChronoUnit.MILLIS).toString(),
                run.requested() ? "requested" : Integer.toString(run.attempt()),
                orDash(run.candidate()),
                took(run),
                result(run),
                orDash(run.failure()));
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : Fields.printable(text);
    }

    static String took(JobRun run) {
        return run.duration().map(RunRows::seconds).orElse("-");
    }

    static String seconds(Duration time) {
        return time.toMillis() / 1000.0 + "s";
    }

    static String result(JobRun run) {
        return run.result().name().toLowerCase(Locale.ROOT);
    }

    static Fields fields(Row row) {
        JobRun run = row.numbered.run();
        return (row.partition == null ? new Fields() : new Fields().with("partition", row.partition))
                .with("run", row.numbered.number())
                .with("slot", run.slot().toString())
                .with("requested", run.requested())
                .with("attempt", run.attempt())
                .with("candidate", run.candidate())
                .with("began", run.began().toString())
                .with("millis", run.duration().map(Duration::toMillis).orElse(null))
                .with("result", result(run))
                .with("failure", run.failure().isEmpty() ? null : run.failure());
    }
}
