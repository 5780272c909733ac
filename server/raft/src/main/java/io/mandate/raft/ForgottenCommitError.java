package io.mandate.raft;

/**
 * The leader lacks an entry that this member knows to be committed. Raft rules that out, unless a majority has gone
 * back to older disks and has elected a leader before this member could remind it. The member's log is unchanged, and
 * may be the only copy.
 */
public final class ForgottenCommitError extends AssertionError {
    private static final long serialVersionUID = 1;

    ForgottenCommitError(long leader, Position ofLeader, Position committed) {
        super("the leader " + Long.toHexString(leader) + " has entry " + ofLeader + " (index/term), so it lacks"
                + " committed entries that this member has, up to " + committed);
    }
}
