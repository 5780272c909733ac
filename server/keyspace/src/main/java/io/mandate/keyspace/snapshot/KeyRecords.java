package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.index.Version;
import io.mandate.keyspace.state.State;
import java.util.Iterator;

/**
 * Writes the keys of a keyspace as snapshot records: first the keys as they were at the compacted revision, then each
 * change from there up to a given revision. Together these cover every revision that clients can still read. The caller
 * must pin the compacted revision meanwhile.
 */
public final class KeyRecords {
    private final State state;
    private final long compactedRevision;
    private final long revision;
    private final Iterator<Version> heads;
    private long position = -1;

    public KeyRecords(State state, long compactedRevision, long revision) {
        this.state = state;
        this.compactedRevision = compactedRevision;
        this.revision = revision;
        this.heads = state.newestVersions().iterator();
    }

    /** Writes at most one record; returns false if there are no more. */
    public boolean step(RecordSink sink) {
        if (position < 0) {
            // Without a compaction the history has every change.
            if (compactedRevision >= 0 && heads.hasNext()) {
                base(heads.next(), sink);
                return true;
            }
            position = state.historyPosition(compactedRevision);
        }
        Version version = state.historyAt(position);
        if (version == null || version.modRevision() > revision) {
            return false;
        }
        record(SnapshotFormat.CHANGE, version, sink);
        position++;
        return true;
    }

    private void base(Version head, RecordSink sink) {
        Version version = head.at(compactedRevision);
        if (version != null && !version.isTombstone() && version.modRevision() < compactedRevision) {
            record(SnapshotFormat.BASE, version, sink);
        }
    }

    private static void record(int type, Version version, RecordSink sink) {
        SnapshotFormat.version(version, sink.start(type));
        sink.end();
    }
}
