package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.dedup.ClientSession;
import io.mandate.keyspace.index.LeaseEntry;
import io.mandate.keyspace.index.LongTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of a keyspace, from which a snapshot or a hash is computed while writes continue. All components
 * are frozen except {@code state}, which is the live state: a reader must hold a pin, and ignore versions after the
 * captured revision.
 */
public record CapturedState(
        State state,
        StateHeader header,
        List<Member> members,
        List<Alarm> alarms,
        AuthState auth,
        long authFence,
        @Nullable RestorePlan restorePlan,
        RevisionClock revisionClock,
        long leaseClockNanos,
        LongTable.Captured<LeaseEntry> leases,
        LongTable.Captured<ClientSession> sessions) {}
