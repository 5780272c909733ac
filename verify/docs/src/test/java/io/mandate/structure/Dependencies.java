package io.mandate.structure;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The parts of a module or of the project, and the arrows between them. Not thread-safe. */
final class Dependencies {
    /** Parts in one cycle of which the best order can be computed, in 2^n steps. */
    private static final int CYCLE_PARTS_MAX = 20;

    private final SortedSet<String> parts = new TreeSet<>();
    /** How many dependencies between classes make up each arrow. */
    private final SortedMap<Arrow, Integer> arrows = new TreeMap<>();

    void add(String part) {
        parts.add(part);
    }

    /** Counts one dependency of a class on another; within one part it makes no arrow. */
    void add(String from, String to) {
        if (!from.equals(to)) {
            arrows.merge(new Arrow(from, to), 1, Integer::sum);
        }
    }

    SortedSet<String> parts() {
        return parts;
    }

    Set<Arrow> arrows() {
        return arrows.keySet();
    }

    /**
     * The fewest arrows without which there would be no cycle: those that run back in the best order of the parts. Of
     * several such sets, the one with the fewest dependencies between classes.
     */
    SortedSet<Arrow> runningBack() {
        NavigableSet<Arrow> back = new TreeSet<>();
        for (List<String> cycle : cycles()) {
            List<String> order = bestOrder(cycle);
            arrows.keySet().stream()
                    .filter(arrow ->
                            order.indexOf(arrow.from()) > order.indexOf(arrow.to()) && order.contains(arrow.to()))
                    .forEach(back::add);
        }
        return back;
    }

    /** Returns the largest sets of two or more parts in which each part reaches every other. */
    List<List<String>> cycles() {
        Map<String, Set<String>> reached = new HashMap<>();
        parts.forEach(part -> reached.put(part, reachedFrom(part, arrow -> true)));
        return parts.stream()
                .map(part -> parts.stream()
                        .filter(other -> reached.getOrDefault(part, Set.of()).contains(other)
                                && reached.getOrDefault(other, Set.of()).contains(part))
                        .toList())
                .filter(cycle -> !cycle.isEmpty())
                .distinct()
                .toList();
    }

    private Set<String> reachedFrom(String from, Predicate<Arrow> usable) {
        Deque<String> next = new ArrayDeque<>(List.of(from));
        Set<String> seen = new HashSet<>();
        while (!next.isEmpty()) {
            String part = next.remove();
            for (Arrow arrow : arrows.keySet()) {
                if (arrow.from().equals(part) && usable.test(arrow) && seen.add(arrow.to())) {
                    next.add(arrow.to());
                }
            }
        }
        return seen;
    }

    /** Held and Karp's dynamic programming over subsets: the cheapest way to place each set of parts on top. */
    private List<String> bestOrder(List<String> cycle) {
        int size = cycle.size();
        if (size > CYCLE_PARTS_MAX) {
            throw new IllegalStateException(size + " parts depend on each other in cycles, more than " + CYCLE_PARTS_MAX
                    + ": separate some of them first: " + cycle);
        }
        long[] cost = new long[1 << size];
        int[] last = new int[1 << size];
        Arrays.fill(cost, Long.MAX_VALUE);
        cost[0] = 0;
        for (int placed = 0; placed < cost.length - 1; placed++) {
            for (int part = 0; part < size; part++) {
                int with = placed | 1 << part;
                if (with != placed) {
                    long costs = cost[placed] + costOfArrowsFromBelow(cycle, with, part);
                    if (costs < cost[with]) {
                        cost[with] = costs;
                        last[with] = part;
                    }
                }
            }
        }
        Deque<String> order = new ArrayDeque<>();
        for (int placed = cost.length - 1; placed != 0; placed &= ~(1 << last[placed])) {
            order.addFirst(cycle.get(last[placed]));
        }
        return List.copyOf(order);
    }

    /** An arrow costs more than all dependencies between classes together. */
    private long costOfArrowsFromBelow(List<String> cycle, int placed, int part) {
        long cost = 0;
        for (int below = 0; below < cycle.size(); below++) {
            if ((placed & 1 << below) == 0) {
                Integer classes = arrows.get(new Arrow(cycle.get(below), cycle.get(part)));
                cost += classes == null ? 0 : (1L << 32) + classes;
            }
        }
        return cost;
    }

    /** The arrows to draw: without those that run back, and without those that a longer way replaces. */
    SortedSet<Arrow> drawn() {
        Set<Arrow> back = runningBack();
        return arrows.keySet().stream()
                .filter(arrow -> !back.contains(arrow))
                .filter(arrow -> !reachedFrom(arrow.from(), other -> !other.equals(arrow) && !back.contains(other))
                        .contains(arrow.to()))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
