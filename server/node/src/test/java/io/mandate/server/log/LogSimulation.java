package io.mandate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A log on a disk whose power fails repeatedly, compared with a model of the acknowledged state. After each start the
 * log must have exactly that state, and of the interrupted call all, none, or the first entries.
 *
 * <p>In the end the disk damages the log. It must then be refused, be whole, or lack only a part of the last batch
 * before a crash, and say so in the notes of that batch's groups.
 */
final class LogSimulation {
    private static final int GROUPS = 3;
    private static final int STARTS = 8;
    private static final int ENTRY_BYTES_MAX = 200;

    /** The smallest segments whose layout has the sectors of the simulated disk. */
    private static final int SEGMENT_BYTES_MIN = 64 * SimulatedDisk.SECTOR_BYTES;

    private final SplittableRandom random;
    private final SimulatedDisk disk;
    private final SegmentLogOptions options;
    private final List<Model> models =
            new ArrayList<>(Stream.generate(Model::new).limit(GROUPS).toList());

    /**
     * The states of each group after each change of the current batch, of which a crash may leave any; empty if there
     * is no batch.
     */
    private final Map<Integer, List<Model>> possible = new HashMap<>();

    /** The note that the groups of the latest batch get if it is incomplete. */
    private long noteIfLost;

    /** The states of each group before the last acknowledged batch, and after each of its changes. */
    private final Map<Integer, List<Model>> ofLastBatch = new HashMap<>();

    private boolean created;

    /** Whether the damaged log was refused. */
    boolean refused;

    /** Whether the damaged log has lost a part of its last batch. */
    boolean possiblyTruncated;

    /** The number of power failures during a batch. */
    int cuts;

    /** The number of batches that deleted files. */
    int deletions;

    /** The state of a group. Immutable. */
    private record Model(long first, List<byte[]> entries, long note) {
        Model() {
            this(1, List.of(), 0);
        }

        long next() {
            return first + entries.size();
        }

        Model from(long firstKept) {
            return firstKept >= next()
                    ? new Model(firstKept, List.of(), note)
                    : new Model(
                            firstKept, List.copyOf(entries.subList((int) (firstKept - first), entries.size())), note);
        }

        Model upTo(long lastKept) {
            return lastKept < first
                    ? new Model(lastKept + 1, List.of(), note)
                    : new Model(first, List.copyOf(entries.subList(0, (int) (lastKept + 1 - first))), note);
        }

        Model with(byte[] entry) {
            List<byte[]> all = new ArrayList<>(entries);
            all.add(entry);
            return new Model(first, List.copyOf(all), note);
        }

        Model noted(long next) {
            return new Model(first, entries, next);
        }
    }

    LogSimulation(long seed, EnumSet<SimulatedDisk.PlantedFault> faults) {
        this.random = new SplittableRandom(seed);
        this.disk = new SimulatedDisk(random.split(), faults);
        int segmentBytes = SEGMENT_BYTES_MIN + 512 * random.nextInt(3);
        this.options = new SegmentLogOptions(GROUPS, segmentBytes, 2 + random.nextInt(4), true);
    }

    /**
     * Runs the simulation.
     *
     * @throws AssertionError if the log lost, invented or mixed up an entry
     */
    void run() {
        for (int start = 0; start < STARTS; start++) {
            disk.run(1 + random.nextInt(2 << random.nextInt(9)));
            runUntilCut();
            if (random.nextInt(4) != 0) { // otherwise only the process died
                disk.powerFailed();
            }
        }
        disk.run(Long.MAX_VALUE);
        try {
            SegmentLog log = open();
            check(log);
            for (int steps = 1 + random.nextInt(4); steps > 0; steps--) {
                step(log);
            }
            if (random.nextInt(4) == 0) {
                log.close();
                ofLastBatch.clear();
            }
            disk.damage(SegmentLayout.of(GROUPS, options.segmentBytes()));
            checkDamaged();
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private void checkDamaged() throws IOException {
        try {
            for (int start = random.nextInt(3); start > 0; start--) {
                disk.run(random.nextInt(12));
                try {
                    open();
                } catch (SimulatedDisk.PowerCut cut) {
                    disk.powerFailed();
                }
            }
            disk.run(Long.MAX_VALUE);
            SegmentLog log = open();
            possiblyTruncated = ofLastBatch.keySet().stream().anyMatch(group -> note(log, group) == noteIfLost);
            if (possiblyTruncated) {
                possible.putAll(ofLastBatch);
                possible.keySet().forEach(group -> requireNoteIfLost(log, group));
            }
            check(log);
        } catch (DamagedLogException damaged) {
            refused = true;
        }
    }

    private void requireNoteIfLost(SegmentLog log, int group) {
        if (note(log, group) != noteIfLost) {
            throw new AssertionError("the last batch is incomplete, but the note of group " + group + " hides that");
        }
    }

    private static long note(SegmentLog log, int group) {
        byte[] bytes = log.note(group);
        return bytes.length == 0 ? 0 : ByteBuffer.wrap(bytes).getLong();
    }

    private static byte[] bytes(long note) {
        return ByteBuffer.allocate(Long.BYTES).putLong(note).array();
    }

    private SegmentLog open() throws IOException {
        boolean create = !created;
        SegmentLog log = new SegmentLog(
                disk, new SegmentLogOptions(options.groups(), options.segmentBytes(), options.segmentsMax(), create));
        created = true;
        return log;
    }

    private void runUntilCut() {
        SegmentLog log;
        try {
            log = open();
        } catch (IOException cut) {
            return;
        }
        check(log);
        try {
            while (true) {
                step(log);
            }
        } catch (FailedLogException cut) {
            if (!(cut.getCause() instanceof SimulatedDisk.PowerCut)) {
                throw new AssertionError("failed without a planted power failure", cut);
            }
            cuts++;
        }
    }

    private void step(SegmentLog log) {
        if (random.nextInt(12) == 0) {
            read(log, random.nextInt(GROUPS));
            return;
        }
        int files = disk.files();
        LogBatch batch = new LogBatch();
        for (int changes = 1 + random.nextInt(1 + random.nextInt(6)); changes > 0; changes--) {
            change(batch, random.nextInt(GROUPS));
        }
        noteIfLost = random.nextLong();
        possible.keySet().forEach(group -> batch.noteIfLost(group, bytes(noteIfLost)));
        ofLastBatch.clear();
        log.write(batch);
        possible.forEach((group, states) -> {
            states.add(0, models.set(group, states.getLast()));
            ofLastBatch.put(group, states);
        });
        possible.clear();
        deletions += disk.files() < files ? 1 : 0;
    }

    private void change(LogBatch batch, int group) {
        List<Model> states = possible.computeIfAbsent(group, changed -> new ArrayList<>());
        Model now = states.isEmpty() ? models.get(group) : states.getLast();
        switch (random.nextInt(20)) {
            case 0, 1 -> {
                long firstKept = now.first() + random.nextInt(now.entries().size() + 3);
                batch.truncatePrefix(group, firstKept);
                states.add(now.from(firstKept));
            }
            case 2, 3 -> {
                long lastKept = now.next()
                        - 1
                        - random.nextInt(Math.min(5, now.entries().size() + 1));
                batch.truncateSuffix(group, lastKept);
                states.add(now.upTo(lastKept));
            }
            case 4 -> {
                if (random.nextInt(3) == 0) {
                    long next = now.next() + random.nextInt(10);
                    batch.reset(group, next);
                    states.add(new Model(next, List.of(), now.note()));
                }
            }
            case 5, 6 -> {
                long note = random.nextLong();
                batch.note(group, bytes(note));
                states.add(now.noted(note));
            }
            default -> append(batch, group, now, states);
        }
        if (states.isEmpty()) {
            possible.remove(group);
        }
    }

    private void append(LogBatch batch, int group, Model before, List<Model> states) {
        List<byte[]> entries = new ArrayList<>();
        Model now = before;
        for (int count = 1 + random.nextInt(1 + random.nextInt(8)); count > 0; count--) {
            byte[] entry = new byte[random.nextInt(ENTRY_BYTES_MAX)];
            random.nextBytes(entry);
            entries.add(entry);
            now = now.with(entry);
            states.add(now);
        }
        batch.append(group, before.next(), entries);
    }

    private void read(SegmentLog log, int group) {
        if (!isIn(log, group, models.get(group))) {
            throw new AssertionError(describe(group, models.get(group), log) + ": an entry differs");
        }
    }

    private static boolean isIn(SegmentLog log, int group, Model model) {
        for (int i = 0; i < model.entries().size(); i++) {
            if (!Arrays.equals(
                    log.read(group, model.first() + i).orElse(null),
                    model.entries().get(i))) {
                return false;
            }
        }
        return true;
    }

    private void check(SegmentLog log) {
        for (int number = 0; number < GROUPS; number++) {
            int group = number;
            long first = log.firstIndex(group);
            long last = log.lastIndex(group);
            long note = note(log, group);
            List<Model> expected = new ArrayList<>(List.of(models.get(group)));
            expected.addAll(possible.getOrDefault(group, List.of()));
            if (possible.containsKey(group) && note == noteIfLost) {
                expected.replaceAll(model -> model.noted(note));
            }
            // States of a batch can have the same indexes, with other entries.
            Model found = expected.stream()
                    .filter(model -> model.first() == first && model.next() == last + 1 && model.note() == note)
                    .filter(model -> isIn(log, group, model))
                    .findFirst()
                    .orElse(null);
            if (found == null) {
                throw new AssertionError(describe(group, models.get(group), log));
            }
            models.set(group, found);
        }
        possible.clear();
        ofLastBatch.clear();
    }

    private static String describe(int group, Model model, SegmentLog log) {
        return "group " + group + " was acknowledged from " + model.first() + " to " + (model.next() - 1)
                + ", and has entries from " + log.firstIndex(group) + " to " + log.lastIndex(group);
    }
}
