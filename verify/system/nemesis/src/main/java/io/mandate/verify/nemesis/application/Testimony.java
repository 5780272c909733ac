package io.mandate.verify.nemesis.application;

import io.mandate.election.SkippedSlots.Reason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What the instances have reported about one resource. */
final class Testimony {
    /** A term was valid at some time until the first of these, and at some time from the second on. */
    record Validity(long firstNanos, long lastNanos) {}

    /** An answer to a write. */
    record Acknowledgement(long nanos, long position) {}

    final List<Long> terms = new ArrayList<>();
    final SortedMap<Long, Validity> validityByToken = new TreeMap<>();
    final Map<String, Long> callNanosById = new HashMap<>();
    final Map<String, Long> tokensById = new HashMap<>();
    final Map<String, Acknowledgement> acknowledgements = new HashMap<>();
    /** Why the job has left slots out, by their epoch seconds. */
    final Map<Long, Reason> skips = new HashMap<>();

    long latestSlotSecond;
    long refusedByDeadline;
    long refusedByToken;
    private @Nullable String lastAcknowledged;

    /** @param words a line of {@link Reporter} */
    void add(String... words) {
        long token = Long.parseLong(words[2]);
        switch (words[0]) {
            case "term" -> terms.add(token);
            case "valid" ->
                validityByToken.merge(
                        token,
                        new Validity(Long.parseLong(words[4]), Long.parseLong(words[3])),
                        (one, other) -> new Validity(
                                Math.min(one.firstNanos, other.firstNanos), Math.max(one.lastNanos, other.lastNanos)));
            case "call" -> {
                callNanosById.put(words[4], Long.parseLong(words[3]));
                tokensById.put(words[4], token);
            }
            case "done" -> {
                acknowledgements.put(words[4], new Acknowledgement(Long.parseLong(words[3]), Long.parseLong(words[5])));
                if (!hasAcknowledgedSince(callNanos(words[4]))) {
                    lastAcknowledged = words[4];
                }
            }
            case "over" -> refusedByDeadline++;
            case "stale" -> refusedByToken++;
            case "ran" -> latestSlotSecond = Math.max(latestSlotSecond, secondOf(words[3]));
            case "skip" ->
                LongStream.rangeClosed(secondOf(words[3]), secondOf(words[4]))
                        .forEach(slot -> skips.put(slot, Reason.valueOf(words[5])));
            default -> throw new IllegalArgumentException("no instance reports " + List.of(words));
        }
    }

    static long secondOf(String slot) {
        return Instant.parse(slot).getEpochSecond();
    }

    static String instanceOf(String id) {
        return id.substring(0, 1);
    }

    /** Empty if the term has sent no write. */
    Optional<String> holderOf(long token) {
        return tokensById.entrySet().stream()
                .filter(write -> write.getValue() == token)
                .map(write -> instanceOf(write.getKey()))
                .findAny();
    }

    long callNanos(String id) {
        return Objects.requireNonNull(callNanosById.get(id), id);
    }

    /** The id of the acknowledged write that was sent last. */
    Optional<String> lastAcknowledged() {
        return Optional.ofNullable(lastAcknowledged);
    }

    boolean hasAcknowledgedSince(long nanos) {
        return lastAcknowledged != null && callNanos(lastAcknowledged) >= nanos;
    }

    List<Long> acknowledgedNanos() {
        return acknowledgements.values().stream().map(Acknowledgement::nanos).toList();
    }
}
