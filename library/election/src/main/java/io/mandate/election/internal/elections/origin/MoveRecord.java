package io.mandate.election.internal.elections.origin;

import io.mandate.election.internal.TermOrigin;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The stored record of the last time that an election was moved to this store (an arrival) or away from it (a
 * departure). It also applies to the elections below that name, such as partitions. The text begins with the format's
 * name, followed by lines of a keyword and tab-separated fields; unknown lines are skipped.
 *
 * @param floor a number above all fencing tokens from before the move, which also orders moves
 * @param arrival empty if the election has left
 * @param departure empty if the election has arrived, or if the record was stored in its first form, without one
 * @param name the name of the move
 * @param earlierNames the names of the earlier moves to this store, the latest first; a move with such a name is not
 *     made again
 */
public record MoveRecord(
        String election,
        long floor,
        Optional<Arrival> arrival,
        Optional<Departure> departure,
        String name,
        List<String> earlierNames) {
    /** How many names of earlier moves and elections are kept. No running deployment is that many moves behind. */
    public static final int NAMES_MAX = 16;

    private static final String FORMAT = "mandate-move-1";

    /**
     * The sequence of fencing tokens (the counter) that a move has started in its target store.
     *
     * @param lead a head start that is added to the tokens of the elections that run the jobs after the move. While a
     *     deployment turns spreading on or off, the shared election and the jobs' own elections both have leaders. The
     *     leaders of the new configuration must have the larger tokens, so that they get the guarded resources
     *     whichever leader writes first
     * @param spread true if the elections below the name have the head start, false if the election itself has it
     */
    public record Arrival(int counter, long offset, long lead, boolean spread, List<String> formerElections) {}

    /**
     * The details of a departure. Until the arrival is recorded in the target, a process that knows both stores uses
     * them to keep acquiring locks in the source.
     *
     * @param transit the id of the {@link TransitRecord} in the other store
     * @param before the text of the record that this one has replaced; empty if there was none
     */
    public record Departure(long transit, String before) {}

    /** Whether the election has left for the store that has the {@link TransitRecord} with this id. */
    public boolean hasLeftFor(long transit) {
        return departure.filter(left -> left.transit == transit).isPresent();
    }

    /** The names of the moves that have brought the election here, the latest first. */
    public List<String> arrivals() {
        List<String> names = new ArrayList<>(earlierNames);
        arrival.ifPresent(present -> names.add(0, name));
        return names.stream().limit(NAMES_MAX).toList();
    }

    /** Returns the largest token at which a token sequence of this move begins: the floor plus the head start. */
    public long ceiling() {
        return floor + arrival.map(Arrival::lead).orElse(0L);
    }

    Origin originOf(String within) {
        if (arrival.isEmpty()) {
            String where = "move '" + name + "' has taken election " + election + " away from this store or name:"
                    + " deploy the new configuration, or move the election back with 'mandate move' or ElectionMove";
            return new Origin(0, 0, 0, List.of(), Optional.of(where));
        }
        Arrival here = arrival.get();
        long lead = here.spread != within.equals(election) ? here.lead : 0;
        return new Origin(here.counter, floor + lead, here.offset + lead, here.formerElections, Optional.empty());
    }

    /** Returns the record as the store keeps it. */
    public String text() {
        List<String> lines = new ArrayList<>(List.of(FORMAT, "move\t" + election + "\t" + floor + "\t" + name));
        earlierNames.forEach(earlier -> lines.add("earlier\t" + earlier));
        arrival.ifPresent(here -> {
            lines.add("arrival\t" + here.counter + "\t" + here.offset + "\t" + here.lead + "\t"
                    + (here.spread ? "spread" : "together"));
            here.formerElections.forEach(former -> lines.add("former\t" + former));
        });
        departure.ifPresent(left -> lines.add(
                "departure\t" + left.transit + "\t" + URLEncoder.encode(left.before, StandardCharsets.UTF_8)));
        return String.join("\n", lines);
    }

    /** Parses {@link #text}; empty for any other text. */
    public static Optional<MoveRecord> parse(String text) {
        if (!text.startsWith(FORMAT + "\n")) {
            return Optional.empty();
        }
        Map<String, List<String>> byWord = fieldsByWord(text);
        try {
            List<String> move = byWord.getOrDefault("move", List.of());
            Optional<Arrival> arrival = Optional.ofNullable(byWord.get("arrival"))
                    .map(fields -> new Arrival(
                            (int) number(fields.get(0), TermOrigin.COUNTER_MAX),
                            number(fields.get(1), Long.MAX_VALUE),
                            number(fields.get(2), Long.MAX_VALUE),
                            fields.get(3).equals("spread"),
                            byWord.getOrDefault("former", List.of())));
            Optional<Departure> departure = Optional.ofNullable(byWord.get("departure"))
                    .map(fields -> new Departure(
                            number(fields.get(0), Long.MAX_VALUE),
                            URLDecoder.decode(fields.get(1), StandardCharsets.UTF_8)));
            List<String> earlier = byWord.getOrDefault("earlier", List.of());
            return Optional.of(new MoveRecord(
                    move.get(0), number(move.get(1), Long.MAX_VALUE), arrival, departure, move.get(2), earlier));
        } catch (IndexOutOfBoundsException | IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    /**
     * Splits the text into lines of tab-separated fields, and maps each line's keyword to its other fields. The fields
     * of lines with the same keyword are concatenated in order.
     */
    static Map<String, List<String>> fieldsByWord(String text) {
        Map<String, List<String>> byWord = new HashMap<>();
        for (String line : text.split("\n", -1)) {
            List<String> fields = List.of(line.split("\t", -1));
            byWord.computeIfAbsent(fields.get(0), word -> new ArrayList<>()).addAll(fields.subList(1, fields.size()));
        }
        return byWord;
    }

    static long number(String text, long max) {
        long number = Long.parseLong(text);
        if (number < 0 || number > max) {
            throw new NumberFormatException(text + " is not between 0 and " + max);
        }
        return number;
    }
}
