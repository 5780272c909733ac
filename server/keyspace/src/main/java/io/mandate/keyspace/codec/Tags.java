package io.mandate.keyspace.codec;

import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.LeaseCheckpoint;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.TxnOperation;

/** The numbers by which the encoding of a request names commands and operations. They must stay below 32. */
final class Tags implements Command.Handler<Integer> {
    static final int RANGE = 1;
    static final int PUT = 2;
    static final int DELETE_RANGE = 3;
    static final int TXN = 4;
    static final int COMPACT = 5;
    static final int LEASE_GRANT = 6;
    static final int LEASE_REVOKE = 7;
    static final int LEASE_EXPIRE = 8;
    static final int SET_ALARM = 9;
    static final int PUBLISH_MEMBER = 10;
    static final int AUTH_CHANGE = 11;
    static final int AUTH_FENCE = 12;
    static final int LOGIN = 13;
    static final int BEGIN_RESTORE = 14;
    static final int FINISH_RESTORE = 15;
    static final int LEASE_CHECKPOINT = 16;
    static final int COMPARISON = 17;
    static final int RAISE_REVISION = 18;

    static final Command.Handler<Integer> OF_COMMAND = new Tags();

    private Tags() {}

    @Override
    public Integer put(TxnOperation.Put put) {
        return PUT;
    }

    @Override
    public Integer deleteRange(TxnOperation.DeleteRange deleteRange) {
        return DELETE_RANGE;
    }

    @Override
    public Integer txn(TxnOperation.Txn txn) {
        return TXN;
    }

    @Override
    public Integer compact(Command.Compact compact) {
        return COMPACT;
    }

    @Override
    public Integer leaseGrant(Command.LeaseGrant grant) {
        return LEASE_GRANT;
    }

    @Override
    public Integer leaseRevoke(Command.LeaseRevoke revoke) {
        return LEASE_REVOKE;
    }

    @Override
    public Integer leaseExpire(Command.LeaseExpire expire) {
        return LEASE_EXPIRE;
    }

    @Override
    public Integer leaseCheckpoint(LeaseCheckpoint checkpoint) {
        return LEASE_CHECKPOINT;
    }

    @Override
    public Integer comparison(Comparison comparison) {
        return COMPARISON;
    }

    @Override
    public Integer setAlarm(Command.SetAlarm setAlarm) {
        return SET_ALARM;
    }

    @Override
    public Integer publishMember(Command.PublishMember publishMember) {
        return PUBLISH_MEMBER;
    }

    @Override
    public Integer authChange(AuthChange change) {
        return AUTH_CHANGE;
    }

    @Override
    public Integer authFence(Command.AuthFence fence) {
        return AUTH_FENCE;
    }

    @Override
    public Integer login(Command.Login login) {
        return LOGIN;
    }

    @Override
    public Integer raiseRevision(Command.RaiseRevision raise) {
        return RAISE_REVISION;
    }

    @Override
    public Integer beginRestore(RestorePlan restorePlan) {
        return BEGIN_RESTORE;
    }

    @Override
    public Integer finishRestore(Command.FinishRestore finish) {
        return FINISH_RESTORE;
    }
}
