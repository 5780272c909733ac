package io.mandate.server.raft.codec;

import io.mandate.raft.Entry;
import io.mandate.raft.Position;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.log.SegmentLog;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** Reads the entries of a group's log from an index to its end. */
public final class LogEntries implements Iterator<Entry> {
    private final SegmentLog log;
    private final int group;
    private final long lastIndex;
    private long nextIndex;

    public LogEntries(SegmentLog log, int group, long firstIndex) {
        this.log = log;
        this.group = group;
        this.nextIndex = firstIndex;
        this.lastIndex = log.lastIndex(group);
    }

    @Override
    public boolean hasNext() {
        return nextIndex <= lastIndex;
    }

    @Override
    public Entry next() {
        byte[] entry = log.read(group, nextIndex).orElseThrow(NoSuchElementException::new);
        return EntryCodec.read(nextIndex++, entry);
    }

    /**
     * Whether the log continues from a snapshot that ends at {@code last}. If not, the node stopped after it had stored
     * a leader's snapshot and before it could discard the log that this snapshot replaces.
     */
    public static boolean continues(SegmentLog log, int group, Position last, Path dataDirectory) {
        if (log.firstIndex(group) > last.index() + 1) {
            throw new DamagedLogException("the log of group " + group + " in " + dataDirectory
                    + " begins with entry " + log.firstIndex(group) + ", but the latest snapshot ends with entry "
                    + last.index() + ": a snapshot is missing");
        }
        if (log.lastIndex(group) < last.index()) {
            return false;
        }
        return log.read(group, last.index())
                .map(entry -> EntryCodec.read(last.index(), entry).term() == last.term())
                .orElse(true);
    }
}
