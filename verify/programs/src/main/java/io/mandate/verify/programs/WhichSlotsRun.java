package io.mandate.verify.programs;

import io.mandate.election.Election;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Jobs go on after a restart during which they have missed slots, and cron has slots when the clocks change. */
final class WhichSlotsRun {
    private static final Duration PERIOD = Duration.ofMillis(300);

    private WhichSlotsRun() {}

    public static void main(String[] args) throws Exception {
        Map<String, List<Instant>> before = runInstance(args[0]);
        Instant missed = Instant.now().plus(PERIOD.multipliedBy(3));
        Programs.await(() -> Instant.now().isAfter(missed));
        Map<String, List<Instant>> after = runInstance(args[0]);

        before.forEach((job, earlier) -> {
            List<Instant> later = after.getOrDefault(job, List.of());
            List<Instant> slots = new ArrayList<>(earlier);
            slots.addAll(later);
            boolean once = slots.equals(slots.stream().distinct().sorted().toList());
            System.out.println(job + (once ? " runs no slot twice" : " repeats a slot"));
            System.out.println(job + " resumes with a " + (later.get(0).isBefore(missed) ? "missed" : "new") + " slot");
            if (job.equals("catch-up")) {
                Instant last = slots.get(0).plus(PERIOD.multipliedBy(slots.size() - 1L));
                System.out.println(job + (last.equals(slots.get(slots.size() - 1)) ? " leaves no gap" : " has a gap"));
            }
        });

        printSlots("30 2 * * *", "2026-03-28T00:00:00Z");
        printSlots("30 2 * * *", "2026-10-24T00:00:00Z");
        printSlots("30 * * * *", "2026-10-25T00:00:00Z");
    }

    /** Runs an instance until each of its jobs has run two new slots, and returns the slots that each job has run. */
    private static Map<String, List<Instant>> runInstance(String url) throws Exception {
        Instant started = Instant.now();
        Map<String, List<Instant>> slots = new TreeMap<>();
        try (LeaseStore store = Programs.open(url);
                Election election = Programs.shop(store).join()) {
            Map.of(
                            "fixed-rate", election.schedule(Schedule.fixedRate(PERIOD)),
                            "fixed-delay", election.schedule(Schedule.fixedDelay(PERIOD)),
                            "catch-up",
                                    election.schedule(Schedule.fixedRate(PERIOD))
                                            .missedRuns(MissedRuns.CATCH_UP))
                    .forEach((job, builder) -> {
                        List<Instant> ran = new CopyOnWriteArrayList<>();
                        slots.put(job, ran);
                        builder.name(job).start((term, slot) -> {
                            ran.add(slot);
                            if (ran.size() == 1) {
                                throw new IllegalStateException("a failed run, which is not to be repeated");
                            }
                        });
                    });
            for (List<Instant> ran : slots.values()) {
                Programs.await(() -> ran.stream().filter(started::isBefore).count() >= 2);
            }
        }
        return slots;
    }

    private static void printSlots(String expression, String from) {
        Schedule cron = Schedule.cron(expression, ZoneId.of("Europe/Berlin"));
        Stream<Instant> slots = Stream.iterate(Instant.parse(from), slot -> cron.next(slot, slot));
        System.out.println(expression + " in Berlin: " + slots.skip(1).limit(3).toList());
    }
}
