package io.mandate.verify.simulation.schedule;

import io.mandate.verify.simulation.shared.Violations;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges an operator's requests in a {@link ShareSimulation}. A request that is answered while an earlier requested
 * slot still lacks tenants means that slot, unless the slot was given up or dismissed.
 *
 * <ul>
 *   <li><b>Twice</b>: no tenant's piece commits in two slots that the operator meant as one.
 * </ul>
 */
final class RequestedSlots {
    /** A request, which takes its slot from the time between its call and its answer. */
    static final class Request {
        private final Instant called;
        private Instant answered = Instant.MAX;

        private Request(Instant called) {
            this.called = called;
        }

        void answered(Instant now) {
            answered = now;
        }
    }

    private final List<Request> requests = new ArrayList<>();
    private final Map<Instant, Set<Integer>> billed = new TreeMap<>();

    /** When a slot was complete, given up or dismissed. */
    private final Map<Instant, Instant> closed = new HashMap<>();

    /** The requests to drop whatever is unfinished. */
    private final List<Request> sweeps = new ArrayList<>();

    Request request(Instant now) {
        requests.add(new Request(now));
        return requests.getLast();
    }

    Request sweep(Instant now) {
        sweeps.add(new Request(now));
        return sweeps.getLast();
    }

    void close(Instant slot, Instant now) {
        closed.putIfAbsent(slot, now);
    }

    void bill(Instant slot, int tenant, Instant now) {
        Set<Integer> tenants = billed.computeIfAbsent(slot, first -> new HashSet<>());
        tenants.add(tenant);
        if (tenants.size() == TenantBills.TENANTS) {
            close(slot, now);
        }
    }

    void check(Violations violations) {
        billed.forEach((first, tenants) -> billed.forEach((second, again) -> {
            if (first.isBefore(second) && !Collections.disjoint(tenants, again) && wasOpen(first, answerOf(second))) {
                violations.add("Twice: the requested slot " + second + " has billed tenants of the open slot " + first);
            }
        }));
    }

    private Instant answerOf(Instant slot) {
        return requests.stream()
                .filter(request -> !request.called.isAfter(slot) && !request.answered.isBefore(slot))
                .map(request -> request.answered)
                .max(Instant::compareTo)
                .orElseThrow();
    }

    private boolean wasOpen(Instant slot, Instant time) {
        return closed.getOrDefault(slot, Instant.MAX).isAfter(time)
                && sweeps.stream().noneMatch(sweep -> !sweep.called.isAfter(time) && !sweep.answered.isBefore(slot));
    }
}
