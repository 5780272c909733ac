package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Table;
import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/** The history of a job, as {@code mandate jobs} prints it. */
final class RunRows {
    private RunRows() {}

    static List<String> lines(List<NumberedRun> runs) {
        return Table.lines(
                List.of("RUN", "SLOT", "ATTEMPT", "INSTANCE", "TOOK", "RESULT", "FAILURE"),
                runs.stream().map(RunRows::row).toList());
    }

    private static List<String> row(NumberedRun numbered) {
        JobRun run = numbered.run();
        return List.of(
                Long.toString(numbered.number()),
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
        return run.duration().map(took -> took.toMillis() / 1000.0 + "s").orElse("-");
    }

    static String result(JobRun run) {
        return run.result().name().toLowerCase(Locale.ROOT);
    }

    static Fields fields(NumberedRun numbered) {
        JobRun run = numbered.run();
        return new Fields()
                .with("run", numbered.number())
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
