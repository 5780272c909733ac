package io.mandate.raft;

/**
 * Thrown if the leader lacks an entry that this member knows to be committed. Raft rules that out, unless a majority
 * was rolled back to older disk images and elected a leader before this member's rollback checks reached it. This
 * member's log is left unchanged, because it may be the only copy.
 */
public final class ForgottenCommitError extends AssertionError {
    private static final long serialVersionUID = 1;

    ForgottenCommitError(long leader, Position ofLeader, Position committed) {
        super("the leader " + Long.toHexString(leader) + " has entry " + ofLeader + " (index/term), so it lacks"
                + " committed entries that this member has, up to " + committed);
    }
}
