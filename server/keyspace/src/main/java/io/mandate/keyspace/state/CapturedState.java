package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Recovery;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.dedup.ClientSession;
import io.mandate.keyspace.index.LeaseEntry;
import io.mandate.keyspace.index.LongTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state at one moment. Later changes affect none of its parts except {@code state}, of whose versions those up to the
 * captured revision are to be read, under a pin.
 */
public record CapturedState(
        State state,
        StateHeader header,
        List<Member> members,
        List<Alarm> alarms,
        AuthState auth,
        long authFence,
        @Nullable Recovery recovery,
        RevisionClock revisionClock,
        long leaseClockNanos,
        LongTable.Captured<LeaseEntry> leases,
        LongTable.Captured<ClientSession> sessions) {}
