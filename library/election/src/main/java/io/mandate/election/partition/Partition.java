package io.mandate.election.partition;

import io.mandate.election.Term;
import java.util.concurrent.CompletableFuture;

/**
 * A partition that this member owns for the length of one term. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class Partition {
    private final String workload;
    private final int index;
    private final Term term;

    Partition(String workload, int index, Term term) {
        this.workload = workload;
        this.index = index;
        this.term = term;
    }

    /** Returns the name of the workload. */
    public String workload() {
        return workload;
    }

    /** Returns the number of the partition, counted from 0. */
    public int index() {
        return index;
    }

    /**
     * Returns the member's term in the election of this partition. Pass the term to the guards of the resources that
     * the work writes. Its fencing token is larger than the tokens of all earlier owners of this partition.
     */
    public Term term() {
        return term;
    }

    /**
     * Returns a future that completes when the partition must move to another member. The work should then finish its
     * current item and return, within the drain timeout. The future fails if the partition is lost, as
     * {@link Term#resignRequested} describes.
     */
    public CompletableFuture<Void> drainRequested() {
        return term.resignRequested();
    }

    @Override
    public String toString() {
        return "partition " + index + " of " + workload + " with token " + term.token();
    }
}
