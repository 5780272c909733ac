package io.mandate.server.log;

import io.mandate.server.log.LogBatch.Item;
import java.util.HashMap;
import java.util.Map;

/**
 * Validates a batch before the log writes it: each group's entries must have consecutive indexes, and records must be
 * within the size limits.
 */
final class LogRules {
    private final SegmentLogOptions options;
    private final GroupIndex[] groups;

    /** The next index of each group that the batch has changed so far. */
    private final Map<Integer, Long> nextIndexes = new HashMap<>();

    LogRules(SegmentLogOptions options, GroupIndex[] groups) {
        this.options = options;
        this.groups = groups;
    }

    /** @throws IllegalArgumentException if the batch has an invalid change; the message names it */
    void requireValid(LogBatch batch) {
        for (Item item : batch.items()) {
            int group = requireGroup(item.group());
            long next = nextIndexes.getOrDefault(group, groups[group].next());
            nextIndexes.put(group, nextAfter(item, next));
        }
        batch.notesIfLost()
                .forEach(
                        (group, note) -> requireAtMost("a note", requireGroup(group), note, SegmentLog.NOTE_BYTES_MAX));
    }

    private int requireGroup(int group) {
        if (group < 0 || group >= groups.length) {
            throw new IllegalArgumentException("group " + group + ": the groups are 0 to " + (groups.length - 1));
        }
        return group;
    }

    private long nextAfter(Item item, long next) {
        return switch (item.type()) {
            case ENTRY -> {
                requireAtMost("an entry", item.group(), item.payload(), options.entryBytesMax());
                if (item.index() != next) {
                    throw new IllegalArgumentException(
                            "entry " + item.index() + " for group " + item.group() + ", whose next index is " + next);
                }
                yield next + 1;
            }
            case NOTE -> {
                requireAtMost("a note", item.group(), item.payload(), SegmentLog.NOTE_BYTES_MAX);
                yield next;
            }
            case TRUNCATE_PREFIX -> Math.max(next, requireIndex(item, 1));
            case TRUNCATE_SUFFIX -> Math.min(next, requireIndex(item, 0) + 1);
            case RESET -> requireIndex(item, 1);
            case SEGMENT, GROUP, COPY, SEAL, TAIL_MARKER -> throw new AssertionError(item.type());
        };
    }

    private static void requireAtMost(String what, int group, LogBatch.Payload payload, int bytesMax) {
        int bytes = payload.bytes.length;
        if (bytes > bytesMax) {
            throw new IllegalArgumentException(what + " of " + bytes + " bytes for group " + group
                    + ": the log accepts up to " + bytesMax + " bytes");
        }
    }

    private static long requireIndex(Item item, long least) {
        if (item.index() < least) {
            throw new IllegalArgumentException(item.type() + " " + item.index() + ": indexes start at 1");
        }
        return item.index();
    }
}
