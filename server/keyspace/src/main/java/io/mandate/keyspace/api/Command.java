package io.mandate.keyspace.api;

import java.util.List;

/** A replicated change of the keyspace. All nodes apply the same commands in the same order, with the same outcomes. */
public sealed interface Command
        permits TxnOperation.Put,
                TxnOperation.DeleteRange,
                TxnOperation.Txn,
                Command.Compact,
                Command.LeaseGrant,
                Command.LeaseRevoke,
                Command.LeaseExpire,
                LeaseCheckpoint,
                Comparison,
                Command.SetAlarm,
                Command.PublishMember,
                AuthChange,
                Command.AuthFence,
                Command.Login,
                Command.RaiseRevision,
                RestorePlan,
                Command.FinishRestore {
    /**
     * Whether the command may need more space. A store that is full refuses such commands, and no others. As in etcd,
     * that includes a transaction with a put in any branch, whichever branch would be taken.
     */
    default boolean growsData() {
        return this instanceof TxnOperation.Txn txn
                ? txn.contains(TxnOperation.Put.class::isInstance)
                : this instanceof TxnOperation.Put || this instanceof LeaseGrant;
    }

    /** Removes the versions that were superseded at or before {@code revision}. */
    record Compact(long revision) implements Command {}

    /**
     * Creates a lease.
     *
     * @param leaseId not 0; chosen by the client, or by the node that received the request
     * @param ttlMillis 1 or more; the etcd API has narrower bounds
     */
    record LeaseGrant(long leaseId, long ttlMillis) implements Command {}

    /** Ends a lease and deletes its keys at one revision, in key order. */
    record LeaseRevoke(long leaseId) implements Command {}

    /**
     * Ends leases whose TTL has passed; the keys of each lease are deleted at a revision of their own. The command is
     * refused if it is applied in another term than {@code leaderTerm}, in which a leader proposed it. A lease whose
     * grant index differs is skipped.
     */
    record LeaseExpire(long leaderTerm, List<Expiry> expiries) implements Command {
        public LeaseExpire {
            expiries = List.copyOf(expiries);
        }
    }

    /**
     * An expired lease.
     *
     * @param grantIndex the {@link Lease#grantIndex} of the expired lease; a later lease can have the same id
     */
    record Expiry(long leaseId, long grantIndex) {}

    /** Raises or clears an alarm of one member. */
    record SetAlarm(Alarm alarm, boolean active) implements Command {}

    /**
     * Publishes a member's name and URLs, which replace the previous ones. Each member proposes this when it starts.
     */
    record PublishMember(Member member) implements Command {}

    /** Refuses, from now on, the requests that were checked against an older {@link AuthState#version}. */
    record AuthFence(long authVersion) implements Command {}

    /**
     * Announces a new auth token to all nodes. It changes nothing in the keyspace.
     *
     * @param authVersion the {@link AuthState#version} against which the password was checked
     * @param tokenHash the hash of the token, because the log must not contain the token itself
     * @param issuedMillis when the token was issued, in milliseconds since 1970
     */
    record Login(String user, long authVersion, Bytes tokenHash, long issuedMillis) implements Command {}

    /**
     * Raises the keyspace's revision to the current value of the {@link RevisionClock}, after advancing that clock past
     * {@code above} if necessary. It has no effect if the revision already exceeds {@code above}.
     *
     * @param above the number that the revision must exceed, from 0 to {@link RevisionClock#ABOVE_MAX}
     * @param nowMicros the proposer's time since 1970
     */
    record RaiseRevision(long above, long nowMicros) implements Command {}

    /**
     * Carries out the pending {@link RestorePlan}. It has no effect if no restore is pending.
     *
     * @param nowMicros the proposer's time since 1970
     */
    record FinishRestore(long nowMicros) implements Command {}
}
