package io.mandate.verify.bank;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The step {@code bank} of {@code verify/plans/long}: runs each seed that has no {@link Result} yet, and keeps one. */
public final class RecordedRun {
    private RecordedRun() {}

    /** The arguments are the directory of results, "present" or "faulty", the first seed, and how many. */
    public static void main(String[] arguments) {
        try {
            Build build = switch (arguments[1]) {
                case "present" -> Build.present();
                case "faulty" -> Build.faulty();
                default -> throw new IllegalArgumentException("name present or faulty, not " + arguments[1]);
            };
            Path directory = Files.createDirectories(Path.of(arguments[0], "bank", arguments[1]));
            List<Result> results = run(build, Long.parseLong(arguments[2]), Long.parseLong(arguments[3]), directory);
            System.exit(Result.conclude(results, System.out));
        } catch (Exception | AssertionError | LinkageError failure) {
            // The JVM's own exit code would say that the step has finished and found a fault.
            failure.printStackTrace();
            System.exit(Result.CANNOT_RUN);
        }
    }

    private static List<Result> run(Build build, long first, long count, Path directory) throws Exception {
        List<Result> results = new ArrayList<>();
        Bank bank = new Bank(build, directory.resolve("branches-" + first + ".log"));
        try {
            for (long done = 0; done < count; done++) {
                long seed = first + done;
                Result result = Result.once(
                        directory.resolve("seed-" + seed), (empty, own) -> record(round(bank, seed), empty, own));
                result.print("seed " + seed, result.text("setup"), System.out);
                results.add(result);
            }
        } finally {
            bank.end();
        }
        return results;
    }

    private static Round round(Bank bank, long seed) throws IOException {
        try {
            return bank.run(seed);
        } catch (SQLException failed) {
            throw new IOException("seed " + seed + " could not run", failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the run was stopped");
        }
    }

    /** The result counts each kind of event and has the first fault of each kind. A file beside it has all events. */
    private static void record(Round round, Result result, Path directory) throws IOException {
        Files.write(
                directory.resolve("events.txt"),
                round.events().stream().map(Event::toString).toList());
        result.add("setup", round.plan().setup());
        result.add("server", round.plan().setup().server().name().toLowerCase(Locale.ROOT));
        // The journal of transfers is the history that was judged.
        result.add("histories", 1);
        for (Kind kind : Kind.values()) {
            List<Event> events = round.events().stream()
                    .filter(event -> event.kind() == kind)
                    .toList();
            result.add(kind.label(), events.size());
            if (kind.isFault() && !events.isEmpty()) {
                result.found(kind + ": " + events.get(0).detail());
            }
        }
    }
}
