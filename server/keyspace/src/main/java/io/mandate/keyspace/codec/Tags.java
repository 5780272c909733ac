package io.mandate.keyspace.codec;

import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.LeaseCheckpoint;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.TxnOperation;

/** The numbers by which the encoding of a request names commands and operations. They must stay below 32. */
final class Tags {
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

    private Tags() {}

    static int of(Command command) {
        return switch (command) {
            case TxnOperation.Put _ -> PUT;
            case TxnOperation.DeleteRange _ -> DELETE_RANGE;
            case TxnOperation.Txn _ -> TXN;
            case Command.Compact _ -> COMPACT;
            case Command.LeaseGrant _ -> LEASE_GRANT;
            case Command.LeaseRevoke _ -> LEASE_REVOKE;
            case Command.LeaseExpire _ -> LEASE_EXPIRE;
            case LeaseCheckpoint _ -> LEASE_CHECKPOINT;
            case Comparison _ -> COMPARISON;
            case Command.SetAlarm _ -> SET_ALARM;
            case Command.PublishMember _ -> PUBLISH_MEMBER;
            case AuthChange _ -> AUTH_CHANGE;
            case Command.AuthFence _ -> AUTH_FENCE;
            case Command.Login _ -> LOGIN;
            case Command.RaiseRevision _ -> RAISE_REVISION;
            case RestorePlan _ -> BEGIN_RESTORE;
            case Command.FinishRestore _ -> FINISH_RESTORE;
        };
    }
}
