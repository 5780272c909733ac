package io.mandate.election.internal.elections.origin;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The progress of the move of one election or lock name, stored in the target store. The record has the move's
 * settings, so that another process can complete the move, and lists the locks and elections that may still be held in
 * the source. The record is written before the source is closed, and never deleted, because a delayed request could
 * then create it again. Its text has the same syntax as a {@link MoveRecord}.
 *
 * @param id is shared by all names of one move, and by their departures in the source
 * @param unfinishedMove the name of an earlier move whose remaining holders this record also covers; usually empty
 * @param handedOver the elections, by their names in the source, that the mover led there while it closed the source
 */
public record TransitRecord(
        String election,
        String formerName,
        String move,
        long id,
        boolean spread,
        long aboveToken,
        String unfinishedMove,
        Held held,
        List<String> handedOver) {
    private static final String FORMAT = "mandate-transit-1";

    /**
     * The locks and elections that may still be held in the source, by their names in the source.
     *
     * @param all whether the moved name and every name below it may still be held
     * @param until when each name is free at the latest; {@link Instant#MAX} unless the name is a timed lock
     */
    public record Held(boolean all, Map<String, Instant> until) {
        public static final Held ALL = new Held(true, Map.of());
        public static final Held NONE = new Held(false, Map.of());

        /** Returns the names that both this list and {@code later} count as held, with the times from {@code later}. */
        public Held narrowedTo(Held later) {
            if (all || later.all) {
                return all ? later : this;
            }
            Map<String, Instant> both = new HashMap<>(later.until);
            both.keySet().retainAll(until.keySet());
            return new Held(false, both);
        }
    }

    /** Returns the key of the record for a name. */
    public static String key(String election) {
        return Origins.PREFIX + "+" + URLEncoder.encode(election, StandardCharsets.UTF_8);
    }

    /** Returns the name that a lock or election at or below this record's name has in the source. */
    public String inSource(String within) {
        return formerName + within.substring(election.length());
    }

    /** The reverse of {@link #inSource}. */
    public String inTarget(String within) {
        return election + within.substring(formerName.length());
    }

    /**
     * Returns until when a lock or election at or below this record's name may be held in the source; empty if it is
     * free there.
     */
    Optional<Instant> heldUntil(String within) {
        return Optional.ofNullable(held.all ? Instant.MAX : held.until.get(inSource(within)));
    }

    /**
     * Whether an election at or below this record's name has no leader in the source, because its leader handed over to
     * the mover. Other names may still be held there.
     */
    boolean wasHandedOver(String within) {
        return handedOver.contains(inSource(within));
    }

    public TransitRecord with(Held still) {
        List<String> needed = still.equals(Held.NONE) ? List.of() : handedOver;
        return new TransitRecord(election, formerName, move, id, spread, aboveToken, unfinishedMove, still, needed);
    }

    /** Returns the record as the store keeps it. */
    public String text() {
        List<String> lines = new ArrayList<>(List.of(
                FORMAT,
                "transit\t" + election + "\t" + formerName + "\t" + move + "\t" + id + "\t"
                        + (spread ? "spread" : "together") + "\t" + aboveToken + "\t" + unfinishedMove));
        if (held.all) {
            lines.add("all-held");
        }
        new TreeMap<>(held.until)
                .forEach((name, until) -> lines.add("held\t" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "\t"
                        + (until.equals(Instant.MAX) ? "" : until)));
        handedOver.forEach(name -> lines.add("handed-over\t" + name));
        return String.join("\n", lines);
    }

    /** Parses {@link #text}; empty for any other text. */
    public static Optional<TransitRecord> parse(String text) {
        if (!text.startsWith(FORMAT + "\n")) {
            return Optional.empty();
        }
        Map<String, List<String>> byWord = MoveRecord.fieldsByWord(text);
        try {
            List<String> held = byWord.getOrDefault("held", List.of());
            Map<String, Instant> until = new HashMap<>();
            for (int i = 0; i < held.size(); i += 2) {
                until.put(
                        URLDecoder.decode(held.get(i), StandardCharsets.UTF_8),
                        held.get(i + 1).isEmpty() ? Instant.MAX : Instant.parse(held.get(i + 1)));
            }
            List<String> fields = byWord.getOrDefault("transit", List.of());
            return Optional.of(new TransitRecord(
                    fields.get(0),
                    fields.get(1),
                    fields.get(2),
                    MoveRecord.number(fields.get(3), Long.MAX_VALUE),
                    fields.get(4).equals("spread"),
                    MoveRecord.number(fields.get(5), Long.MAX_VALUE),
                    fields.get(6),
                    new Held(byWord.containsKey("all-held"), until),
                    List.copyOf(byWord.getOrDefault("handed-over", List.of()))));
        } catch (IndexOutOfBoundsException | IllegalArgumentException | DateTimeException foreign) {
            return Optional.empty();
        }
    }
}
