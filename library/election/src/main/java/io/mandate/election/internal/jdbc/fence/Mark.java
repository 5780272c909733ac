package io.mandate.election.internal.jdbc.fence;

/**
 * A temporary value in the version column of the fence row. It proves before the commit that the transaction is still
 * the one whose fencing token was checked.
 *
 * <p>A database may roll a transaction back and run the next statement in a new one, as MySQL does after a deadlock. So
 * a transaction puts a mark into the row's version, and takes it out before it commits. If the mark is gone, the row
 * lock and the earlier changes are gone too. Counting versions would not do: another writer of the same term, who
 * waited for the row, reaches the same count.
 */
public final class Mark {
    /** The version while the transaction holds the row. */
    public final FenceVersion own;

    /**
     * The version that is written when the mark is removed. It is the mark of an enclosing write in the same
     * transaction if there is one, and otherwise an unmarked version.
     */
    public final FenceVersion outer;

    Mark(FenceVersion outer) {
        FenceVersion next = FenceVersion.next(outer.writer(), true);
        while (next.stamp() == outer.stamp()) {
            next = FenceVersion.next(outer.writer(), true);
        }
        this.own = next;
        this.outer = outer;
    }
}
