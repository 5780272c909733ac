package io.mandate.examples;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Accounts for the slots of one job of a {@link Version}. Each slot must have one row that the work wrote, or a line in
 * the log that says why it has none, and no other time may have a row. The library's records are not read.
 */
final class SlotAccount {
    private record Change(String from, String to, Instant since, Version version) {}

    private record Excuse(Instant first, Instant last, String reason) {}

    private final String job;
    private final Version first;
    private final List<Change> changes = new ArrayList<>();
    private final List<Excuse> excuses = new ArrayList<>();
    private final NavigableSet<Instant> begun = new TreeSet<>();
    private final List<String> faults = new ArrayList<>();
    private final Map<String, Integer> totals = new TreeMap<>();

    /** @param first has the job's schedule until the log says that it has changed */
    SlotAccount(String job, Version first) {
        this.job = job;
        this.first = first;
    }

    /** Reads the output of one process. Only a planted failure or a time limit excuses a failed run. */
    void read(String log, Version version) {
        find(log, "work-began", "slot=(\\S+)", line -> begun.add(time(line, 1)));
        find(
                log,
                "schedule-changed",
                "from=\"(.*)\" to=\"(.*)\" since=(\\S+)",
                line -> changes.add(new Change(line.group(1), line.group(2), time(line, 3), version)));
        find(
                log,
                "schedule-skipped",
                "slots=\\d+ first=(\\S+) last=(\\S+) reason=(\\S+)",
                line -> excuses.add(new Excuse(time(line, 1), time(line, 2), "skipped as " + line.group(3))));
        find(
                log,
                "scheduled-run-failed",
                "slot=(\\S+) attempt=\\d+ result=(TIMED_OUT|FAILED(?=\\s+.*planted))",
                line -> excuses.add(new Excuse(time(line, 1), time(line, 1), "logged as " + line.group(2))));
        find(
                log,
                "scheduled-run-cut-off",
                "slot=\\S+ cause=\"the drain",
                line -> count("runs that outlasted the drain"));
    }

    private void find(String log, String event, String fields, Consumer<MatchResult> found) {
        Pattern.compile(event + " .*?schedule=" + job + " " + fields)
                .matcher(log)
                .results()
                .forEach(found);
    }

    private static Instant time(MatchResult line, int group) {
        return Instant.parse(line.group(group));
    }

    private void count(String what) {
        totals.merge(what, 1, Integer::sum);
    }

    /** Returns what is wrong, from the first run to the last row. */
    List<String> judge(List<Instant> rows) {
        NavigableSet<Instant> slots = slots(Collections.max(rows));
        rows.stream().filter(row -> !slots.contains(row)).forEach(row -> faults.add(row + " ran, and is no slot"));
        for (Instant slot : slots) {
            int effects = Collections.frequency(rows, slot);
            Optional<Excuse> excuse = excuses.stream()
                    .filter(each -> !slot.isBefore(each.first) && !slot.isAfter(each.last))
                    .findFirst();
            count("slots");
            if (effects == 1) {
                count("with one row");
            } else if (effects == 0 && excuse.isPresent()) {
                count(excuse.get().reason);
            } else {
                faults.add(slot + " has " + effects + " rows, and the log does not say why");
            }
        }
        return faults;
    }

    Map<String, Integer> totals() {
        return totals;
    }

    private NavigableSet<Instant> slots(Instant last) {
        NavigableMap<Instant, Version> inForce = inForce();
        NavigableSet<Instant> slots = new TreeSet<>();
        inForce.forEach((since, version) -> {
            Instant until = Optional.ofNullable(inForce.higherKey(since)).orElse(last.plusNanos(1));
            Optional<Duration> delay = version.delay();
            if (delay.isPresent()) {
                // The first run of a fixed delay may be due at the very change.
                slots.addAll(delayed(begun.subSet(since, true, until, false), delay.get()));
            } else {
                Stream.iterate(
                                since.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1),
                                time -> !time.isAfter(until),
                                time -> time.plusSeconds(1))
                        .filter(version::hasSlot)
                        .forEach(slots::add);
            }
        });
        return slots.headSet(last, true);
    }

    /** The slots of a fixed delay depend on the runs. Each one that was begun counts, and they must keep the delay. */
    private NavigableSet<Instant> delayed(NavigableSet<Instant> slots, Duration delay) {
        for (Instant slot : slots) {
            Instant before = begun.lower(slot);
            if (before != null && before.plus(delay).isAfter(slot)) {
                faults.add(slot + " follows " + before + " by less than the delay of " + delay);
            }
        }
        return slots;
    }

    /** Returns the version whose schedule has the slots after each time. */
    private NavigableMap<Instant, Version> inForce() {
        changes.sort(Comparator.comparing(Change::since));
        NavigableMap<Instant, Version> inForce =
                new TreeMap<>(Map.of(begun.first().minusNanos(1), first));
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            // A change is logged before it is stored. The next one shows whether it was.
            if (i + 1 == changes.size() || changes.get(i + 1).from.equals(change.to)) {
                inForce.put(change.since, change.version);
                count("changes of the schedule");
            }
        }
        return inForce;
    }
}
