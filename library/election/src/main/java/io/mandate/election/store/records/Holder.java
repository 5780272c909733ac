package io.mandate.election.store.records;

/** What the holder of a lease does. The later its death may be noticed, the longer a write of its lease lasts. */
enum Holder {
    /** Writes three times in a TTL. */
    LEADING(1),
    /** Waits directly behind a leader, and writes once in a TTL: if both die, the third leads after two. */
    NEXT(1.75),
    /** Waits behind others that wait, and writes once in four TTLs. */
    WAITING(5);

    private final double ttls;

    Holder(double ttls) {
        this.ttls = ttls;
    }

    long lastsMillis(long ttlMillis) {
        return (long) (ttls * ttlMillis);
    }
}
