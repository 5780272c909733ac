package io.mandate.verify.simulation.schedule;

import io.mandate.election.Run;
import io.mandate.election.job.JobPartition;
import io.mandate.verify.simulation.shared.Violations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The database of a {@link ShareSimulation}, with a fence and records of pieces for each partition, and its judge.
 *
 * <ul>
 *   <li><b>J9</b>: no tenant is billed twice for a slot, and no slot runs with two counts of partitions.
 *   <li><b>First</b>: a first attempt finds no piece that has committed.
 *   <li><b>Lost</b>: each slot outside an operator's pause bills every tenant.
 *   <li><b>Partial</b>: a slot within a pause bills every tenant or none, unless a request was failing then.
 *   <li><b>Uneven</b>: when all is calm, the instances' shares differ by at most one partition.
 * </ul>
 */
final class TenantBills {
    static final int TENANTS = 12;

    private record Slot(Instant time, boolean requested) {}

    private record Span(Instant from, Instant until) {
        boolean has(Instant time) {
            return !time.isBefore(from) && !time.isAfter(until);
        }
    }

    private final Violations violations;
    private final Map<String, Long> fences = new HashMap<>();
    private final Set<String> pieces = new HashSet<>();
    private final Map<Slot, Set<Integer>> billed = new HashMap<>();
    private final Map<Slot, Integer> counts = new HashMap<>();
    private final Map<Integer, String> lastInstances = new HashMap<>();
    private final List<Span> pauses = new ArrayList<>();
    private final List<Span> failingRequests = new ArrayList<>();

    TenantBills(Violations violations) {
        this.violations = violations;
    }

    void began(Run run) {
        JobPartition partition = JobPartition.of(run);
        lastInstances.put(partition.index(), run.term().candidate());
        int first = counts.computeIfAbsent(new Slot(run.slot(), run.requested()), slot -> partition.count());
        if (first != partition.count()) {
            violations.add(
                    "J9: slot " + run.slot() + " runs with " + first + " and " + partition.count() + " partitions");
        }
    }

    /** Commits one piece, unless it has committed before. */
    void bill(Run run, int tenant) {
        if (fences.merge(run.job(), run.term().token(), Math::max) > run.term().token()) {
            throw new IllegalStateException("a later term has written");
        }
        Set<Integer> tenants = billed.computeIfAbsent(new Slot(run.slot(), run.requested()), slot -> new HashSet<>());
        boolean isNew = pieces.add(run.operationId() + "/" + tenant);
        if (!isNew && run.attempt() == 1) {
            violations.add("First: " + run.job() + " repeats " + run.slot() + " as attempt 1");
        } else if (isNew && !tenants.add(tenant)) {
            violations.add("J9: tenant " + tenant + " is billed twice for " + run.slot());
        }
    }

    void paused(Instant from, Instant until) {
        pauses.add(new Span(from, until));
    }

    /** A pause or a resume may have reached only some partitions in this time. */
    void requestFailed(Instant from, Instant until) {
        failingRequests.add(new Span(from, until));
    }

    void checkSlots(Instant first, Instant last, Duration period) {
        for (Instant slot = first; slot.isBefore(last); slot = slot.plus(period)) {
            int tenants = billed.getOrDefault(new Slot(slot, false), Set.of()).size();
            if (tenants < TENANTS && !isIn(pauses, slot)) {
                violations.add("Lost: slot " + slot + " has billed " + tenants + " tenants");
            } else if (tenants % TENANTS != 0 && !isIn(failingRequests, slot)) {
                violations.add("Partial: slot " + slot + " has billed " + tenants + " tenants");
            }
        }
    }

    private static boolean isIn(List<Span> spans, Instant time) {
        return spans.stream().anyMatch(span -> span.has(time));
    }

    void checkShares(int count, List<String> instances) {
        lastInstances.keySet().removeIf(index -> index >= count);
        List<Integer> shares = instances.stream()
                .map(instance -> Collections.frequency(lastInstances.values(), instance))
                .toList();
        if (Collections.max(shares) - Collections.min(shares) > 1) {
            violations.add("Uneven: " + instances + " have " + shares + " of " + count + " partitions");
        }
    }
}
