package io.mandate.election.partition;

import io.mandate.election.Term;
import java.util.concurrent.CompletableFuture;

/** A partition that this member owns, for as long as its term lasts. Thread-safe. */
public final class Partition {
    private final String workload;
    private final int index;
    private final Term term;

    Partition(String workload, int index, Term term) {
        this.workload = workload;
        this.index = index;
        this.term = term;
    }

    /** The name of the workload. */
    public String workload() {
        return workload;
    }

    /** The number of the partition, from 0. */
    public int index() {
        return index;
    }

    /**
     * The term in the partition's election. Pass it to the guards of the resources that the work writes. Its token
     * grows with every owner of this partition.
     */
    public Term term() {
        return term;
    }

    /**
     * Completes when the partition must move to another member: finish the current piece of work and return, within the
     * drain timeout.
     */
    public CompletableFuture<Void> drainRequested() {
        return term.resignRequested();
    }

    @Override
    public String toString() {
        return "partition " + index + " of " + workload + " with token " + term.token();
    }
}
