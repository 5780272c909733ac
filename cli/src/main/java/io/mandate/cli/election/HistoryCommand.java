package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Table;
import io.mandate.election.TermRecord;
import io.mandate.election.spi.StoredElections;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate history}. */
@Command(
        name = "history",
        description = {
            "Print who led an election, from when to when, and why each term ended; latest first.",
            "Times are from the leaders' own clocks. Exit code 1 if there is no history."
        },
        mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ElectionStoreOptions store;

    @Mixin
    private Output output;

    @Parameters(paramLabel = "NAME", description = "The election's name.")
    private String name;

    @Override
    public Integer call() throws Exception {

        try (OpenStore open = store.open(name)) {
            List<TermRecord> terms = StoredElections.history(open.store(), name)
                    .toCompletableFuture()
                    .get();
            if (terms.isEmpty()) {
                spec.commandLine()
                        .getErr()
                        .println("mandate: election " + name + " has no history in this store"
                                + store.afterAbsence(open, name));
                return ExitCode.NO;
            }
            output.print(
                    terms.stream().map(HistoryCommand::fields).toList(),
                    () -> Table.lines(
                            List.of("TOKEN", "CANDIDATE", "FROM", "FOR", "ENDED"),
                            IntStream.range(0, terms.size())
                                    .mapToObj(i -> row(terms.get(i), i == 0))
                                    .toList()));
            return ExitCode.OK;
        }
    }

    private static List<String> row(TermRecord term, boolean latest) {
        // An earlier term without a recorded end is shown as "unheard": a killed leader cannot record the end.
        String ended =
                term.why().map(why -> why.name().toLowerCase(Locale.ROOT)).orElse(latest ? "-" : "unheard");
        return List.of(
                Long.toString(term.token()),
                Fields.printable(term.candidate()),
                term.from().truncatedTo(ChronoUnit.MILLIS).toString(),
                term.to().map(to -> length(term.from(), to)).orElse("-"),
                ended);
    }

    private static String length(Instant from, Instant to) {
        Duration length = Duration.between(from, to);
        return length.toMinutes() >= 1
                ? length.toMinutes() + "m" + length.toSecondsPart() + "s"
                : length.toMillis() / 1000.0 + "s";
    }

    private static Fields fields(TermRecord term) {
        return new Fields()
                .withExact("token", term.token())
                .with("candidate", term.candidate())
                .with("from", term.from().toString())
                .with("to", term.to().map(Instant::toString).orElse(null))
                .with(
                        "why",
                        term.why()
                                .map(why -> why.name().toLowerCase(Locale.ROOT))
                                .orElse(null));
    }
}
