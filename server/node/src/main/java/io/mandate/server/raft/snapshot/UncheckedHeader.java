package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.Position;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.codec.EntryCodec;
import java.util.Optional;

/**
 * Detects damage in a snapshot header that has no checksum, as in data directories of format 5. It checks the header's
 * index, term and configuration for consistency with the snapshot's keyspace and the log. The methods throw if they
 * find a contradiction. A changed peer URL goes unnoticed if the log no longer has the configuration.
 */
final class UncheckedHeader {
    private UncheckedHeader() {}

    /**
     * Checks the header against the keyspace, which has a checksum and records the last entry with requests. Only
     * Raft's own entries can follow that entry.
     */
    static void requireFitsKeyspace(StoredSnapshot stored, Keyspace content) {
        Position last = stored.snapshot().last();
        boolean fits = content.appliedIndex() == last.index()
                ? content.appliedTerm() == last.term()
                : content.appliedIndex() < last.index() && content.appliedTerm() <= last.term();
        if (!fits) {
            throw contradicted(stored, "its keyspace with " + lastApplied(content));
        }
        Members members = Members.of(stored.snapshot().configuration());
        for (long member : stored.snapshot().configuration().members()) {
            if (!members.equals(Members.NONE)
                    && !members.contains(member)
                    && !members.removed().contains(member)) {
                throw SnapshotReader.damaged(stored.file(), "it has the unknown member " + Long.toHexString(member));
            }
        }
    }

    /**
     * Checks the header against the log, which must confirm the term if the keyspace does not. With a damaged term, the
     * log would otherwise be dropped, as if a leader's snapshot had replaced it.
     */
    static void requireFitsLog(StoredSnapshot stored, Keyspace content, SegmentLog log, int group) {
        Position last = stored.snapshot().last();
        Optional<Entry> same = entry(log, group, last.index());
        if (same.isEmpty()) {
            if (entry(log, group, last.index() + 1)
                    .filter(next -> next.term() < last.term())
                    .isPresent()) {
                throw contradicted(stored, "the next entry of the log has an earlier term");
            }
        } else if (same.get().term() == last.term()) {
            requireConfigurationOfLog(stored, log, group);
        } else if (content.appliedIndex() != last.index()) {
            throw contradicted(stored, "the log has it in term " + same.get().term());
        }
    }

    private static void requireConfigurationOfLog(StoredSnapshot stored, SegmentLog log, int group) {
        for (long index = stored.snapshot().last().index(); index >= log.firstIndex(group); index--) {
            if (entry(log, group, index).orElseThrow().content() instanceof Configuration inLog) {
                if (!inLog.equals(stored.snapshot().configuration())) {
                    throw SnapshotReader.damaged(stored.file(), "its members differ from the list in entry " + index);
                }
                return;
            }
        }
    }

    private static Optional<Entry> entry(SegmentLog log, int group, long index) {
        return log.read(group, index).map(entry -> EntryCodec.read(index, entry));
    }

    private static String lastApplied(Keyspace content) {
        return "entry " + content.appliedIndex() + " of term " + content.appliedTerm();
    }

    private static RuntimeException contradicted(StoredSnapshot stored, String other) {
        return SnapshotReader.damaged(
                stored.file(), "it ends with entry " + stored.snapshot().last() + ", but " + other);
    }
}
