package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.codec.AuthCodec;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.keyspace.codec.Sink;
import io.mandate.keyspace.dedup.ClientSession;
import io.mandate.keyspace.index.LeaseEntry;
import io.mandate.keyspace.state.CapturedState;
import io.mandate.keyspace.state.StateHeader;

/** Writes a captured state as records, once, in the order of {@link SnapshotFormat}. */
final class StateRecords {
    private final CapturedState captured;
    private final KeyRecords keys;
    private boolean started;
    private int leasePart;
    private int sessionPart;

    StateRecords(CapturedState captured) {
        this.captured = captured;
        this.keys = new KeyRecords(
                captured.state(),
                captured.header().compactedRevision(),
                captured.header().revision());
    }

    /** Writes some records; returns false if there are no more. */
    boolean step(RecordSink sink) {
        if (!started) {
            started = true;
            header(captured.header(), sink);
            membersAndAlarms(sink);
            authAndRestore(sink);
            leaseClock(sink);
            return true;
        }
        if (leasePart < captured.leases().parts()) {
            captured.leases().forEach(leasePart++, lease -> lease(lease, sink));
            return true;
        }
        if (sessionPart < captured.sessions().parts()) {
            captured.sessions().forEach(sessionPart++, session -> session(session, sink));
            return true;
        }
        return keys.step(sink);
    }

    private static void header(StateHeader header, RecordSink sink) {
        Sink record = sink.start(SnapshotFormat.HEADER);
        record.number(header.appliedIndex());
        record.number(header.appliedTerm());
        record.number(header.revision());
        record.number(header.compactedRevision());
        record.number(header.grants());
        record.number(header.answerStamps());
        sink.end();
    }

    private void membersAndAlarms(RecordSink sink) {
        for (Member member : captured.members()) {
            RequestCodec.member(member, sink.start(SnapshotFormat.MEMBER));
            sink.end();
        }
        for (Alarm alarm : captured.alarms()) {
            RequestCodec.alarm(alarm, sink.start(SnapshotFormat.ALARM));
            sink.end();
        }
    }

    private void authAndRestore(RecordSink sink) {
        if (!captured.auth().equals(AuthState.INITIAL) || captured.authFence() != 0) {
            Sink record = sink.start(SnapshotFormat.AUTH);
            AuthCodec.state(captured.auth(), record);
            record.number(captured.authFence());
            sink.end();
        }
        if (!captured.revisionClock().equals(RevisionClock.INITIAL)) {
            Sink record = sink.start(SnapshotFormat.CLOCK);
            record.number(captured.revisionClock().lead());
            record.number(captured.revisionClock().restoredMicros());
            sink.end();
        }
        if (captured.restorePlan() != null) {
            RequestCodec.restorePlan(captured.restorePlan(), sink.start(SnapshotFormat.RESTORE));
            sink.end();
        }
    }

    private void leaseClock(RecordSink sink) {
        if (captured.leaseClockNanos() != 0) {
            sink.start(SnapshotFormat.LEASE_CLOCK).number(captured.leaseClockNanos());
            sink.end();
        }
    }

    private static void lease(LeaseEntry lease, RecordSink sink) {
        Sink record = sink.start(SnapshotFormat.LEASE);
        record.number(lease.id());
        record.number(lease.ttlMillis());
        record.number(lease.grantIndex());
        if (lease.endNanos() != Lease.NO_END) {
            record.number(lease.endNanos());
        }
        sink.end();
    }

    private static void session(ClientSession session, RecordSink sink) {
        Sink record = sink.start(SnapshotFormat.SESSION);
        record.number(session.id());
        record.number(session.forgottenSequence());
        sink.end();
        for (int i = 0; i < session.count(); i++) {
            ClientSession.Answer answer = session.at(i);
            Sink each = sink.start(SnapshotFormat.ANSWER);
            each.number(answer.sessionId);
            each.number(answer.sequence);
            each.number(answer.stamp);
            answer.writeOutcome(each);
            if (answer.owner != 0) {
                each.number(answer.owner);
            }
            sink.end();
        }
    }
}
