package io.mandate.verify.bank;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Setup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the rounds and the events of each setup. */
final class Totals {
    private static final List<Kind> COLUMNS = List.of(
            Kind.COMMITTED,
            Kind.CONFLICT,
            Kind.STALE_REFUSED,
            Kind.STALE_ENDED,
            Kind.LATE_KILL,
            Kind.NEW_FENCE_WAITED,
            Kind.BYSTANDER_WROTE);

    private static final class Sum {
        private final Map<Kind, Integer> events = new EnumMap<>(Kind.class);
        private int rounds;

        void add(Round round) {
            rounds++;
            for (Event event : round.events()) {
                events.merge(event.kind(), 1, Integer::sum);
            }
        }

        String faults() {
            return events.entrySet().stream()
                    .filter(count -> count.getKey().isFault())
                    .map(count -> count.getKey().label() + "=" + count.getValue())
                    .collect(Collectors.joining(" "));
        }

        String line(Object name) {
            return row(
                    name,
                    rounds,
                    COLUMNS.stream().map(kind -> events.getOrDefault(kind, 0)).toList(),
                    faults());
        }
    }

    private final Map<Setup, Sum> bySetup = new TreeMap<>(
            Comparator.comparing(Setup::server).thenComparing(Setup::isolation).thenComparingInt(Setup.ALL::indexOf));
    private final Sum all = new Sum();

    void add(Round round) {
        bySetup.computeIfAbsent(round.plan().setup(), first -> new Sum()).add(round);
        all.add(round);
    }

    boolean hasFaults() {
        return !all.faults().isEmpty();
    }

    String table() {
        List<String> lines = new ArrayList<>();
        lines.add(row("setup", "seeds", COLUMNS.stream().map(Kind::label).toList(), "faults"));
        bySetup.forEach((setup, sum) -> lines.add(sum.line(setup)));
        lines.add(all.line("all"));
        return String.join("\n", lines);
    }

    private static String row(Object name, Object rounds, List<?> cells, String faults) {
        StringBuilder row = new StringBuilder("%-39s %5s".formatted(name, rounds));
        for (int column = 0; column < cells.size(); column++) {
            String cell = cells.get(column).toString();
            int width = COLUMNS.get(column).label().length();
            row.append(" ".repeat(1 + Math.max(0, width - cell.length()))).append(cell);
        }
        return row.append("  ").append(faults).toString().stripTrailing();
    }
}
