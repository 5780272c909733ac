package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.dedup.ClientSession.Answer;
import io.mandate.keyspace.index.LeaseEntry;
import io.mandate.keyspace.index.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds a state from the content of a snapshot, in the order in which snapshots have it. Not thread-safe. */
public final class StateBuilder {
    private final State state;
    private final List<Member> members = new ArrayList<>();
    private final List<Alarm> alarms = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();
    private final @Nullable Consumer<KeyValue> versions;

    /**
     * Creates a builder.
     *
     * @param versions if not null, each version is passed to it instead of being stored, so the state has no keys
     */
    public StateBuilder(KeyspaceLimits limits, @Nullable Consumer<KeyValue> versions) {
        this.state = new State(limits);
        this.versions = versions;
    }

    /** The size of the data so far. */
    public long sizeBytes() {
        return state.sizeBytes();
    }

    public void addMember(Member member) {
        members.add(member);
    }

    public void addAlarm(Alarm alarm) {
        alarms.add(alarm);
    }

    public void auth(AuthState auth, long fence) {
        state.auth(auth);
        state.authFence(fence);
    }

    public void revisionClock(RevisionClock clock) {
        state.revisionClock(clock);
    }

    public void restorePlan(RestorePlan restorePlan) {
        state.restorePlan(restorePlan);
    }

    public void leaseClock(long nanos) {
        state.leaseClockNanos(nanos);
    }

    public void addLease(long leaseId, long ttlMillis, long grantIndex, long endNanos) {
        state.leases.start(new LeaseEntry(leaseId, ttlMillis, grantIndex, endNanos));
    }

    public boolean hasLease(long leaseId) {
        return state.leases.get(leaseId) != null;
    }

    /** Adds a client session, before its answers. */
    public void addSession(long sessionId, long forgottenSequence) {
        state.sessions.restore(sessionId, forgottenSequence);
    }

    public void addAnswer(Answer answer) {
        answers.add(answer);
    }

    /** The version of a key that was added last; null if there is none. */
    public @Nullable Version newestVersion(byte[] key) {
        return state.index.head(key);
    }

    /**
     * Adds a version.
     *
     * @param version its link to the older version must be the {@linkplain #newestVersion newest version} of its key so
     *     far
     * @param inHistory whether the version is a change at or after the compacted revision
     */
    public void addVersion(Version version, boolean inHistory) {
        if (versions != null) {
            versions.accept(version.toKeyValue());
            return;
        }
        state.index.push(version);
        state.added(version);
        if (version.older() == null) {
            state.becameOldest(version);
        }
        if (inHistory) {
            state.history.stage(version);
        }
    }

    /** Returns the state; the builder must not be used afterwards. */
    public State build(StateHeader header) {
        state.history.commit();
        state.members(members);
        state.alarms(alarms);
        answers.sort(Comparator.comparingLong(answer -> answer.stamp));
        answers.forEach(state.sessions::restore);
        state.sessions.stamps(header.answerStamps());
        state.grants(header.grants());
        state.compactedRevision(header.compactedRevision());
        state.cutRevision(header.compactedRevision());
        state.trimmedRevision(header.compactedRevision());
        state.applied(header.appliedIndex(), header.appliedTerm());
        state.publish(header.revision());
        return state;
    }
}
