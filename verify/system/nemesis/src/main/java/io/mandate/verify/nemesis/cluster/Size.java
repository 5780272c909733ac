package io.mandate.verify.nemesis.cluster;

/** The two families of plans. */
public enum Size {
    /** Kilobytes of data, many clients, and three rounds of short faults. */
    SMALL("clusters", 12, 300, 300),

    /** 52 MB of data, few clients, a sequence of mishaps and then a pair of faults. */
    LARGE("large-clusters", 6, 30, 100);

    /** Where the results are. */
    public final String directory;

    final int writers;
    final long operationsPerSecond;

    /** So low that snapshots are written and sent within a scenario. */
    final int snapshotCount;

    Size(String directory, int writers, long operationsPerSecond, int snapshotCount) {
        this.directory = directory;
        this.writers = writers;
        this.operationsPerSecond = operationsPerSecond;
        this.snapshotCount = snapshotCount;
    }
}
