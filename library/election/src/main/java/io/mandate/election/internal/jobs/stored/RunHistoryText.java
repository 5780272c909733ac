package io.mandate.election.internal.jobs.stored;

import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.ToIntFunction;

/**
 * Encodes a job's run history compactly as one line of its stored record, with about 20 bytes for a run. The first
 * field has the runs, separated by commas. The other fields form a string table of candidate names and failure
 * messages.
 *
 * <p>A run consists of these words: its number and its slot, each as the distance from the run before it in the line
 * (or from 0 and 1970); its lateness and its duration in milliseconds, with a dash for a run without an end; the letter
 * of its result, in lower case if it was requested; its attempt; and the positions of its candidate and its failure in
 * the string table.
 */
final class RunHistoryText {
    private static final List<JobRun.Result> RESULTS = List.of(
            JobRun.Result.RUNNING,
            JobRun.Result.SUCCEEDED,
            JobRun.Result.FAILED,
            JobRun.Result.TIMED_OUT,
            JobRun.Result.CUT_OFF);
    private static final List<String> LETTERS = List.of("R", "S", "F", "T", "C", "r", "s", "f", "t", "c");
    private static final String NO_END = "-";

    private RunHistoryText() {}

    /** Returns the run as it will be after encoding and decoding, which cuts its times to milliseconds. */
    static NumberedRun rounded(NumberedRun run) {
        return read(List.of(write(List.of(run)).split("\t", -1))).get(0);
    }

    static String write(List<NumberedRun> runs) {
        Map<String, Integer> texts = new LinkedHashMap<>();
        ToIntFunction<String> field = text -> texts.computeIfAbsent(text, first -> texts.size() + 1);
        StringJoiner line = new StringJoiner(",");
        long number = 0;
        Instant slot = Instant.EPOCH;
        for (NumberedRun each : runs) {
            JobRun run = each.run();
            String took =
                    run.duration().map(time -> Long.toString(time.toMillis())).orElse(NO_END);
            String result = LETTERS.get(RESULTS.indexOf(run.result()) + (run.requested() ? RESULTS.size() : 0));
            line.add((number - each.number()) + " " + Duration.between(run.slot(), slot) + " "
                    + Duration.between(run.slot(), run.began()).toMillis() + " " + took + " " + result + " "
                    + run.attempt() + " " + field.applyAsInt(run.candidate()) + " " + field.applyAsInt(run.failure()));
            number = each.number();
            slot = run.slot();
        }
        return line + "\t" + String.join("\t", texts.keySet());
    }

    /** @throws IllegalArgumentException if {@link #write} has not made these fields */
    static List<NumberedRun> read(List<String> fields) {
        List<NumberedRun> runs = new ArrayList<>();
        long number = 0;
        Instant slot = Instant.EPOCH;
        // Cache the parsed distances between slots. Most are equal, and parsing one takes longer than parsing the rest
        // of a run.
        Map<String, Duration> distances = new HashMap<>();
        try {
            for (String text : fields.get(0).split(",", -1)) {
                Iterator<String> words = List.of(text.split(" ", -1)).iterator();
                number -= Long.parseLong(words.next());
                slot = Times.possible(slot.minus(distances.computeIfAbsent(words.next(), Duration::parse)));
                runs.add(new NumberedRun(number, run(slot, words, fields)));
            }
        } catch (ArithmeticException | DateTimeException | IndexOutOfBoundsException | NoSuchElementException other) {
            throw new IllegalArgumentException("no history of runs", other);
        }
        return runs;
    }

    private static JobRun run(Instant slot, Iterator<String> words, List<String> fields) {
        Instant began = Times.possible(slot.plusMillis(Long.parseLong(words.next())));
        Optional<Instant> ended = Optional.of(words.next())
                .filter(took -> !took.equals(NO_END))
                .map(took -> Times.possible(began.plusMillis(Math.max(0, Long.parseLong(took)))));
        int letter = LETTERS.indexOf(words.next());
        return new JobRun(
                slot,
                letter >= RESULTS.size(),
                Integer.parseInt(words.next()),
                fields.get(Integer.parseInt(words.next())),
                began,
                ended,
                RESULTS.get(letter % RESULTS.size()),
                fields.get(Integer.parseInt(words.next())));
    }
}
