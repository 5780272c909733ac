package io.mandate.election.internal.jobs.stored;

import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.internal.jobs.stored.Control.Pause;
import io.mandate.election.internal.jobs.stored.JobRecord.Holder;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.JobRecord.Stretch;
import io.mandate.election.internal.jobs.stored.JobRecord.Totals;
import io.mandate.election.internal.jobs.stored.Repeat.Tally;
import io.mandate.election.internal.shared.ExceptionText;
import io.mandate.election.internal.shared.JobForm;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A {@link JobRecord} as text: the format's name, and then lines of a word and its fields, separated by tabs. An absent
 * time is a dash. Further lines and fields are skipped, so that a later release may add them.
 */
public final class JobRecordText {
    private static final String FORMAT = "mandate-job-1";

    // The keywords of the optional lines. Each has a version of its own, because a reader skips a line that it does not
    // know, but rejects a record whose format name it does not know.
    private static final String HISTORY = "history-1";
    private static final String TALLY = "tally-1";
    private static final String RETRIES = "retries-1";
    private static final String EXTRAS = "extras-1";
    private static final String GIVEN_UP = "given-up-1";
    private static final String WAITS = "waits-1";
    private static final String SHARED_REQUEST = "shared-request-1";
    private static final String POSITION = "position-1";
    private static final String LOST = "lost-1";
    private static final String HAND_OVERS = "hand-overs-1";

    private static final String FORM = "form-1";
    private static final String SKIPPED = "skipped-1";
    private static final String ABSENT = "-";
    private static final int SHOWN_CHARS_MAX = 60;

    /** The maximum length of a message or of a schedule's description. */
    public static final int TEXT_CHARS_MAX = 300;

    private JobRecordText() {}

    /** As {@link #field}, but a text that is cut ends in an ellipsis. */
    public static String shortened(String text) {
        return ExceptionText.shortened(text, TEXT_CHARS_MAX);
    }

    /** Truncates a text to fit a field, and replaces control characters and lone surrogates with spaces. */
    public static String field(String text) {
        return ExceptionText.field(text, TEXT_CHARS_MAX);
    }

    public static String write(JobRecord job) {
        StringBuilder text = new StringBuilder(FORMAT);
        Control control = job.control();
        Progress progress = job.progress();
        Totals totals = job.totals();
        line(
                text,
                "holder",
                job.holder().election(),
                job.holder().token(),
                job.holder().schedule());
        if (job.holder().form() != JobForm.UNKNOWN) {
            line(text, FORM, job.holder().form());
        }
        line(text, "control", control.paused() ? "paused" : "active", control.resumed(), control.requested());
        list(text, "pauses", control.pauses(), pause -> Stream.of(pause.from(), pause.until()));
        line(text, "progress", progress.through(), progress.idleSince(), progress.next());
        list(text, "stretches", progress.stretches(), stretch -> Stream.of(stretch.schedule(), stretch.until()));
        progress.running().ifPresent(run -> line(text, "running", run));
        progress.repeat().ifPresent(it -> line(text, "repeat", it.slot(), it.attempt(), it.at(), it.until()));
        progress.repeat().ifPresent(it -> line(text, TALLY, fields(it.tally()).toArray()));
        list(text, RETRIES, control.retries(), retry -> Stream.of(retry.slot(), retry.asked()));
        control.shared().ifPresent(it -> line(text, SHARED_REQUEST, it.slot(), it.count(), it.isDelivered()));
        write(text, job.unfinished());
        totals.last().ifPresent(run -> line(text, "last", run));
        if (!totals.earlier().isEmpty()) {
            line(text, HISTORY, RunHistoryText.write(totals.earlier()));
        }
        list(text, SKIPPED, totals.skipped(), it -> Stream.of(it.first(), it.last(), it.count(), it.reason()));
        line(text, "totals", totals.lastSuccess(), totals.runs(), totals.failures(), totals.skips());
        return text.toString();
    }

    private static void write(StringBuilder text, Unfinished unfinished) {
        list(text, EXTRAS, unfinished.extras(), extra -> {
            Repeat it = extra.repeat();
            return Stream.concat(
                    Stream.of(cause(extra.requested()), extra.asked(), it.slot(), it.attempt(), it.at(), it.until()),
                    fields(it.tally()));
        });
        if (unfinished.givenUpCount() > 0) {
            Stream<?> slots = unfinished.givenUp().stream()
                    .flatMap(it -> Stream.of(it.slot(), cause(it.requested()), it.attempts()));
            line(
                    text,
                    GIVEN_UP,
                    Stream.concat(Stream.of(unfinished.givenUpCount()), slots).toArray());
        }
        if (unfinished.waits() != Unfinished.Wait.NONE) {
            line(text, WAITS, unfinished.waits());
        }
        unfinished.pieces().position().ifPresent(it -> line(text, POSITION, it.done(), it.piece(), it.since()));
        list(text, LOST, unfinished.pieces().lost(), it -> Stream.of(it.slot(), it.pieces()));
        list(text, HAND_OVERS, unfinished.pieces().handOvers(), it -> Stream.of(it.slot(), it.count()));
    }

    private static Stream<?> fields(Tally tally) {
        return Stream.of(tally.failures(), tally.setbacks(), tally.deadline());
    }

    private static String cause(boolean requested) {
        return requested ? "requested" : "scheduled";
    }

    /** Writes one line with the fields of all items, unless there are none. */
    private static <T> void list(StringBuilder text, String word, List<T> items, Function<T, Stream<?>> fields) {
        if (!items.isEmpty()) {
            line(text, word, items.stream().flatMap(fields).toArray());
        }
    }

    private static void line(StringBuilder text, String word, JobRun run) {
        line(
                text,
                word,
                run.slot(),
                cause(run.requested()),
                run.attempt(),
                run.candidate(),
                run.began(),
                run.ended(),
                run.result(),
                run.failure());
    }

    private static void line(StringBuilder text, String word, Object... fields) {
        text.append('\n').append(word);
        for (Object field : fields) {
            text.append('\t')
                    .append(
                            field instanceof Optional<?> time
                                    ? time.map(Object::toString).orElse(ABSENT)
                                    : field);
        }
    }

    /**
     * Parses what {@link #write} returns.
     *
     * @throws IllegalArgumentException if it is another text; the message names a remedy
     */
    public static JobRecord read(String text) {
        try {
            return read(lines(text));
        } catch (DateTimeException | IllegalArgumentException | NoSuchElementException unreadable) {
            throw new IllegalArgumentException(
                    "the store's record of this job begins with '"
                            + field(text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX))) + "', and is not "
                            + FORMAT + ": something else writes this key; delete it by Jobs.forget or"
                            + " mandate jobs --forget, or name the schedule differently",
                    unreadable);
        }
    }

    private static Map<String, Fields> lines(String text) {
        String[] lines = text.split("\n", -1);
        if (!lines[0].equals(FORMAT)) {
            throw new IllegalArgumentException("another format");
        }
        Map<String, Fields> byWord = new HashMap<>();
        for (String line : lines) {
            Fields fields = new Fields(List.of(line.split("\t", -1)).iterator());
            byWord.put(fields.text(), fields);
        }
        return byWord;
    }

    private static JobRecord read(Map<String, Fields> lines) {
        Function<String, Optional<Fields>> line = word -> Optional.ofNullable(lines.get(word));
        Fields holder = line.apply("holder").orElseThrow();
        Fields control = line.apply("control").orElseThrow();
        Fields progress = line.apply("progress").orElseThrow();
        Fields totals = line.apply("totals").orElseThrow();
        return new JobRecord(
                new Holder(
                        holder.text(),
                        holder.number(),
                        holder.text(),
                        line.apply(FORM)
                                .map(form -> JobForm.valueOf(form.text()))
                                .orElse(JobForm.UNKNOWN)),
                control.control(line.apply("pauses"), line.apply(RETRIES), line.apply(SHARED_REQUEST)),
                new Progress(
                        progress.time(),
                        progress.time(),
                        line.apply("running").map(Fields::run),
                        line.apply("repeat").map(repeat -> repeat.repeat(line.apply(TALLY))),
                        progress.optionalTime(),
                        line.apply("stretches")
                                .map(all -> all.list(Fields::stretch))
                                .orElse(List.of())),
                new Totals(
                        line.apply("last").map(Fields::run),
                        line.apply(HISTORY)
                                .map(all -> RunHistoryText.read(all.list(Fields::text)))
                                .orElse(List.of()),
                        totals.optionalTime(),
                        totals.number(),
                        totals.number(),
                        totals.number(),
                        line.apply(SKIPPED)
                                .map(all -> all.list(Fields::skipped))
                                .orElse(List.of())),
                unfinished(line));
    }

    private static Unfinished unfinished(Function<String, Optional<Fields>> line) {
        Optional<Fields> givenUp = line.apply(GIVEN_UP);
        long count = givenUp.map(Fields::number).orElse(0L);
        return new Unfinished(
                line.apply(EXTRAS).map(all -> all.list(Fields::extra)).orElse(List.of()),
                givenUp.map(all -> all.list(Fields::givenUp)).orElse(List.of()),
                count,
                line.apply(WAITS).map(it -> Unfinished.Wait.valueOf(it.text())).orElse(Unfinished.Wait.NONE),
                new PieceNotes(
                        line.apply(POSITION).map(Fields::position),
                        line.apply(LOST).map(all -> all.list(Fields::lost)).orElse(List.of()),
                        line.apply(HAND_OVERS)
                                .map(all -> all.list(Fields::handOvers))
                                .orElse(List.of())));
    }

    /** The fields of a line that have not been read yet. */
    private record Fields(Iterator<String> rest) {
        String text() {
            return rest.next();
        }

        boolean is(String yes, String no) {
            String word = text();
            if (!word.equals(yes) && !word.equals(no)) {
                throw new IllegalArgumentException("neither " + yes + " nor " + no);
            }
            return word.equals(yes);
        }

        boolean isRequested() {
            return is("requested", "scheduled");
        }

        int count() {
            return Integer.parseInt(text());
        }

        long number() {
            return Long.parseLong(text());
        }

        Instant time() {
            return optionalTime().orElseThrow();
        }

        Optional<Instant> optionalTime() {
            return Optional.of(text())
                    .filter(field -> !field.equals(ABSENT))
                    .map(Instant::parse)
                    .map(Times::possible);
        }

        JobRun run() {
            return new JobRun(
                    time(),
                    isRequested(),
                    count(),
                    text(),
                    time(),
                    optionalTime(),
                    JobRun.Result.valueOf(text()),
                    text());
        }

        <T> List<T> list(Function<Fields, T> item) {
            List<T> items = new ArrayList<>();
            while (rest.hasNext()) {
                items.add(item.apply(this));
            }
            return items;
        }

        /**
         * Reads the control line. A record without the pauses line does not say when its pause began, so such a pause
         * starts in 1970.
         */
        Control control(Optional<Fields> pauses, Optional<Fields> retries, Optional<Fields> shared) {
            boolean paused = is("paused", "active");
            Optional<Instant> resumed = optionalTime();
            List<Pause> fromTheBeginning = paused || resumed.isPresent()
                    ? List.of(new Pause(Instant.EPOCH, resumed.filter(end -> !paused)))
                    : List.of();
            return new Control(
                    pauses.map(all -> all.list(Fields::pause)).orElse(fromTheBeginning),
                    optionalTime(),
                    retries.map(all -> all.list(Fields::retry)).orElse(List.of()),
                    shared.map(Fields::sharedRequest));
        }

        Pause pause() {
            Pause pause = new Pause(time(), optionalTime());
            if (pause.until().isEmpty() && rest.hasNext()) {
                throw new IllegalArgumentException("a pause follows one without an end");
            }
            return pause;
        }

        SkippedSlots skipped() {
            return new SkippedSlots(time(), time(), number(), SkippedSlots.Reason.valueOf(text()));
        }

        Stretch stretch() {
            return new Stretch(text(), time());
        }

        /**
         * Reads a planned attempt. In a record without the tally line, the slot's deadline is the time at which the
         * attempt would be given up.
         */
        Repeat repeat(Optional<Fields> tally) {
            Repeat repeat = new Repeat(time(), count(), time(), optionalTime(), Tally.NONE);
            return repeat.with(tally.map(Fields::tally).orElse(new Tally(0, 0, repeat.until())));
        }

        Tally tally() {
            return new Tally(count(), count(), optionalTime());
        }

        Control.Retry retry() {
            return new Control.Retry(time(), time());
        }

        Control.SharedRequest sharedRequest() {
            return new Control.SharedRequest(time(), count(), is("true", "false"));
        }

        PieceNotes.Position position() {
            return new PieceNotes.Position(count(), text(), optionalTime());
        }

        JobProgress.Lost lost() {
            return new JobProgress.Lost(time(), count());
        }

        PieceNotes.HandOvers handOvers() {
            return new PieceNotes.HandOvers(time(), count());
        }

        Unfinished.Extra extra() {
            return new Unfinished.Extra(isRequested(), time(), repeat(Optional.of(this)));
        }

        Unfinished.GivenUp givenUp() {
            return new Unfinished.GivenUp(time(), isRequested(), count());
        }
    }
}
