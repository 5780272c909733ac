package io.mandate.server.migration;

import io.mandate.server.migration.OldSegment.Item;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of all groups in a log of version 1. It finds the entries that its writer would have found at its next
 * start, but changes no file: an unfinished last write is ignored, and anything else that is wrong is damage.
 */
final class OldLog implements Closeable {
    private static final int VERSION = 1;

    private record Place(OldSegment segment, int offset) {}

    /** The entries of a group from {@code first} on. A place is null until a copy of its entry has been found. */
    private static final class Group {
        long first = 1;
        final List<@Nullable Place> places = new ArrayList<>();

        long next() {
            return first + places.size();
        }

        void reset(long next) {
            first = next;
            places.clear();
        }

        void keepFrom(long index) {
            if (index >= next()) {
                reset(index);
            } else if (index > first) {
                places.subList(0, (int) (index - first)).clear();
                first = index;
            }
        }

        void keepBefore(long index) {
            if (index <= first) {
                reset(index);
            } else if (index < next()) {
                places.subList((int) (index - first), places.size()).clear();
            }
        }
    }

    private final Path directory;
    private final List<Group> groups;
    private final List<OldSegment> segments = new ArrayList<>();

    private OldLog(Path directory, int groupCount) {
        this.directory = directory;
        this.groups = Stream.generate(Group::new).limit(groupCount).toList();
    }

    static OldLog open(Path directory, int groups) throws IOException {
        OldLog log = new OldLog(directory, groups);
        try {
            log.openSegments();
            log.replay();
            return log;
        } catch (IOException | RuntimeException failed) {
            log.close();
            throw failed;
        }
    }

    private void openSegments() throws IOException {
        List<Long> sequences = List.of();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                sequences = files.map(file -> String.valueOf(file.getFileName()))
                        .filter(name -> name.matches("[0-9]{16}\\.log"))
                        .map(name -> Long.parseLong(name.substring(0, 16)))
                        .sorted()
                        .toList();
            }
        }
        if (sequences.isEmpty()) {
            throw new DamageException(directory, "it has no file of the log");
        }
        for (long sequence : sequences) {
            long expected = sequences.get(0) + segments.size();
            if (sequence != expected) {
                throw missing(expected);
            }
            segments.add(new OldSegment(directory.resolve(name(sequence)), sequence));
        }
    }

    private static String name(long sequence) {
        return String.format(Locale.ROOT, "%016d.log", sequence);
    }

    private DamageException missing(long sequence) {
        return new DamageException(directory, name(sequence) + " is missing");
    }

    private void replay() throws IOException {
        for (int number = 0; number < segments.size(); number++) {
            OldSegment segment = segments.get(number);
            int offset = replayHead(segment, number == 0);
            Item item = segment.at(offset);
            for (; item != null && item.type() != OldSegment.Type.SEAL; item = segment.at(offset)) {
                replay(item, new Place(segment, offset));
                offset = item.end();
            }
            if (item == null) {
                requireEnd(segment, offset, segments.subList(number + 1, segments.size()));
                return;
            }
        }
        throw missing(segments.get(0).sequence() + segments.size());
    }

    /**
     * Checks that the log really ends at an offset. Only an unfinished write may follow, and one file that was created
     * but never used.
     */
    private static void requireEnd(OldSegment segment, int offset, List<OldSegment> later) throws IOException {
        if (segment.wasDurable(offset)
                || later.size() > 1
                || (!later.isEmpty() && later.get(0).wasDurable(0))) {
            throw segment.damaged(offset, "a record, as later writes follow,");
        }
    }

    /**
     * Replays the head of a file, and returns the offset after it. The oldest file's head sets each group's range of
     * entries; the head of a later file must agree with the entries replayed so far.
     */
    private int replayHead(OldSegment segment, boolean oldest) throws IOException {
        Item head = segment.at(0);
        if (head == null || head.type() != OldSegment.Type.SEGMENT || head.group() != VERSION) {
            throw segment.damaged(0, "the head of a log of version " + VERSION);
        }
        int offset = head.end();
        for (int count = head.payload().getInt(0); count > 0; count--) {
            Item state = segment.at(offset);
            if (state == null || state.type() != OldSegment.Type.GROUP) {
                throw segment.damaged(offset, "the state of a group");
            }
            Group group = groupOf(state, new Place(segment, offset));
            long next = state.payload().getLong(0);
            if (oldest) {
                group.reset(state.index());
                group.places.addAll(Collections.nCopies(Math.toIntExact(next - state.index()), null));
            } else if (group.first != state.index() || group.next() != next) {
                throw segment.damaged(offset, "the state that the earlier files give group " + state.group());
            }
            offset = state.end();
        }
        return offset;
    }

    private void replay(Item item, Place place) throws DamageException {
        Group group = groupOf(item, place);
        long index = item.index();
        switch (item.type()) {
            case ENTRY, MARKED_ENTRY -> {
                require(index == group.next(), place, "the next entry of its group");
                group.places.add(place);
            }
            case COPY, MARKED_COPY -> {
                require(index >= group.first && index < group.next(), place, "a copy of an entry of its group");
                group.places.set((int) (index - group.first), place);
            }
            case TRUNCATE_PREFIX -> group.keepFrom(index);
            case TRUNCATE_SUFFIX -> group.keepBefore(index + 1);
            case RESET -> group.reset(index);
            case SEGMENT, GROUP, SEAL -> require(false, place, "a change of a group");
        }
    }

    private Group groupOf(Item item, Place place) throws DamageException {
        require(item.group() >= 0 && item.group() < groups.size(), place, "the number of a group");
        return groups.get(item.group());
    }

    private static void require(boolean holds, Place place, String expected) throws DamageException {
        if (!holds) {
            throw place.segment().damaged(place.offset(), expected);
        }
    }

    /** The index of a group's first entry, or of its next one if it has none. */
    long firstIndex(int group) {
        return groups.get(group).first;
    }

    long lastIndex(int group) {
        return groups.get(group).next() - 1;
    }

    /** An entry from {@link #firstIndex} to {@link #lastIndex}. */
    ByteBuffer read(int group, long index) throws IOException {
        Place place = groups.get(group).places.get((int) (index - firstIndex(group)));
        Item item = place == null ? null : place.segment().at(place.offset());
        if (item == null) {
            throw damaged(group, "no file has entry " + index);
        }
        return item.payload();
    }

    DamageException damaged(int group, String problem) {
        return new DamageException(directory, "in group " + group + ", " + problem);
    }

    @Override
    public void close() throws IOException {
        for (OldSegment segment : segments) {
            segment.close();
        }
    }
}
