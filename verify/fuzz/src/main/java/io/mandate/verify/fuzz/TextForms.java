package io.mandate.verify.fuzz;

import io.mandate.election.Schedule;
import io.mandate.election.Term;
import io.mandate.election.spi.TermText;
import io.mandate.store.support.Json;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The answers of stores in JSON, schedules, terms as texts, and the names of tables. */
final class TextForms {
    /** The clocks change by an hour, by half an hour, and by a whole day. */
    private static final List<ZoneId> ZONES = Stream.of("Europe/Berlin", "Australia/Lord_Howe", "Pacific/Apia")
            .map(ZoneId::of)
            .toList();

    private static final Instant BEFORE_APIA_SKIPS_A_DAY = Instant.parse("2011-12-29T00:00:00Z");
    private static final int SLOTS = 3;

    private TextForms() {}

    static List<Form> json() {
        return List.of(Form.ofText(
                "JSON",
                IllegalArgumentException.class,
                TextForms::readJson,
                "{\"a\":[1,-2.5e+3,true,null,{\"b\":\"\\u00fc\\n\\\"\"}],\"a\":{}}",
                " [ ] "));
    }

    /** Any text must survive being written as a string. */
    private static void readJson(String text) {
        Form.requireEqual(text, Json.parse(Json.write(Map.of("text", text))).text("text"));
        Json.parse(text).elements();
    }

    static List<Form> cron() {
        Stream<Form> expressions = ZONES.stream()
                .map(zone -> Form.ofText(
                        "cron in " + zone,
                        IllegalArgumentException.class,
                        expression -> follow(Schedule.cron(expression, zone)),
                        "*/15 0-6,22 1,15 jan-dec/2 mon-fri",
                        "30 2 29 feb *",
                        "5/20 * * * 7",
                        "*/20 30 2 L-3,15W,LW * ?",
                        "0 0 0 ? jan fri#2,5L",
                        "@daily"));
        Form stored = Form.ofText(
                "the schedule in a job's record",
                Form.NeverRefused.class,
                Hidden.method("election.internal.jobs.rules.ScheduleText", "slotsOf", 1)::call,
                "every PT1.5S",
                "at 2026-01-01T00:00:00Z",
                "cron 0 3 * * mon Europe/Berlin");
        return Stream.concat(expressions, Stream.of(stored)).toList();
    }

    static List<Form> names() {
        Hidden name = Hidden.method("election.internal.jdbc.sql.SqlName", "parse", 2);
        Hidden path = Hidden.method("election.internal.jdbc.sql.SqlName", "parsePath", 2);
        return List.of(
                Form.ofText(
                        "a term",
                        IllegalArgumentException.class,
                        TextForms::readTerm,
                        "v1.12.77.5.0.3529462.73686f70.686f73742d31.6f6c64-6f6c646572.end",
                        "v1.9.1.0.1767225600000.1.612f62...end"),
                Form.ofText(
                        "a column",
                        IllegalArgumentException.class,
                        text -> name.call("column", text),
                        "token",
                        "\"a\"\"b\""),
                Form.ofText(
                        "a table",
                        IllegalArgumentException.class,
                        text -> path.call("table", text),
                        "shop.\"Order\".x"));
    }

    /** A program may pass on the term that it was given. */
    private static void readTerm(String text) {
        Term term = TermText.parse(text);
        Term again = TermText.parse(TermText.of(term));
        Form.requireEqual(
                List.of(term.election(), term.candidate(), term.token()),
                List.of(again.election(), again.candidate(), again.token()));
    }

    /** An expression that was accepted must always have a next slot. */
    private static void follow(Schedule schedule) {
        Instant last = BEFORE_APIA_SKIPS_A_DAY;
        for (int i = 0; i < SLOTS; i++) {
            Instant next;
            try {
                next = schedule.next(last, last);
            } catch (IllegalArgumentException tooLate) {
                throw new AssertionError("no slot follows " + last, tooLate);
            }
            Form.requireEqual(true, next.isAfter(last));
            last = next;
        }
    }
}
