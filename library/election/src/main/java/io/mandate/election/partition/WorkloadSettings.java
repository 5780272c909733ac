package io.mandate.election.partition;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings that operators have made for a workload. As text, each setting is a line, with its fields separated by
 * tabs. The limits on pins and drained members apply only to additions: if another version has written more, all of
 * them are obeyed.
 *
 * @param paused whether rebalancing is paused, so that only partitions without an owner are assigned
 * @param pins the member of each pinned partition
 * @param drained members that must not own partitions
 */
record WorkloadSettings(boolean paused, SortedMap<Integer, String> pins, SortedSet<String> drained) {
    /** The limit of pins. Pins and drained members are limited because all settings must fit into one stored value. */
    static final int PINS_MAX = 400;

    static final int DRAINED_MAX = 100;

    static final WorkloadSettings NONE = new WorkloadSettings(false, new TreeMap<>(), new TreeSet<>());

    private static final String PAUSED = "paused";
    private static final String PIN = "pin";
    private static final String DRAIN = "drain";

    WorkloadSettings {
        pins = Collections.unmodifiableSortedMap(new TreeMap<>(pins));
        drained = Collections.unmodifiableSortedSet(new TreeSet<>(drained));
    }

    WorkloadSettings paused(boolean pauses) {
        return new WorkloadSettings(pauses, pins, drained);
    }

    /**
     * Returns a copy in which the partition is pinned to the member.
     *
     * @throws IllegalArgumentException if a new pin would exceed {@link #PINS_MAX}
     */
    WorkloadSettings pinned(int partition, String member) {
        TreeMap<Integer, String> next = new TreeMap<>(pins);
        next.put(partition, member);
        if (next.size() > Math.max(PINS_MAX, pins.size())) {
            throw new IllegalArgumentException("partition " + partition + " cannot be pinned beside " + pins.size()
                    + " others: the limit is " + PINS_MAX + "; unpin some, or change the members' weights instead");
        }
        return new WorkloadSettings(paused, next, drained);
    }

    WorkloadSettings unpinned(int partition) {
        TreeMap<Integer, String> next = new TreeMap<>(pins);
        next.remove(partition);
        return new WorkloadSettings(paused, next, drained);
    }

    /**
     * Returns a copy in which the member is drained if {@code drains} is true, and otherwise is not.
     *
     * @throws IllegalArgumentException if a newly drained member would exceed {@link #DRAINED_MAX}
     */
    WorkloadSettings drained(String member, boolean drains) {
        TreeSet<String> next = new TreeSet<>(drained);
        if (drains) {
            next.add(member);
        } else {
            next.remove(member);
        }
        if (next.size() > Math.max(DRAINED_MAX, drained.size())) {
            throw new IllegalArgumentException("member " + member + " cannot be drained beside " + drained.size()
                    + " others: the limit is " + DRAINED_MAX + "; undrain members that no longer exist");
        }
        return new WorkloadSettings(paused, pins, next);
    }

    String text() {
        List<String> lines = new ArrayList<>();
        if (paused) {
            lines.add(PAUSED);
        }
        pins.forEach((partition, member) -> lines.add(PIN + "\t" + partition + "\t" + member));
        drained.forEach(member -> lines.add(DRAIN + "\t" + member));
        return String.join("\n", lines);
    }

    /** Parses the stored text of the settings, and ignores unknown lines. */
    static WorkloadSettings parse(String text) {
        boolean paused = false;
        TreeMap<Integer, String> pins = new TreeMap<>();
        TreeSet<String> drained = new TreeSet<>();
        for (String line : text.lines().toList()) {
            String[] fields = line.split("\t", -1);
            if (fields[0].equals(PAUSED)) {
                paused = true;
            } else if (fields[0].equals(PIN) && fields.length >= 3 && fields[1].matches("\\d{1,6}")) {
                pins.put(Integer.parseInt(fields[1]), fields[2]);
            } else if (fields[0].equals(DRAIN) && fields.length >= 2) {
                drained.add(fields[1]);
            }
        }
        return new WorkloadSettings(paused, pins, drained);
    }
}
