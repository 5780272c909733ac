package io.mandate.election.store.records;

/**
 * The role of an emulated lease's holder in its elections, which determines how long a renewal lasts. A leader's lease
 * lasts one TTL, so that its death is noticed soon. Waiting candidates get longer leases, and so write to the store
 * less often.
 */
enum Holder {
    /** The holder leads an election, and writes its lease three times in a TTL. */
    LEADING(1),
    /**
     * The holder waits directly behind a leader, and writes its lease once in a TTL. If both this holder and the leader
     * die, the third candidate leads after about two TTLs.
     */
    NEXT(1.75),
    /** The holder waits behind other waiting candidates, and writes its lease once in four TTLs. */
    WAITING(5);

    private final double ttls;

    Holder(double ttls) {
        this.ttls = ttls;
    }

    long lastsMillis(long ttlMillis) {
        return (long) (ttls * ttlMillis);
    }
}
