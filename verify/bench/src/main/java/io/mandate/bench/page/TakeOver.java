package io.mandate.bench.page;

/** The settings for which the time to the first guarded write is measured. */
public enum TakeOver {
    SHORT("TTL of 500 ms", 500),
    SHORT_ON_MYSQL("TTL of 500 ms, MySQL", 500),
    DEFAULTS("default TTL of 5 s", 5_000),
    EARLY("the same with early take-over", 5_000),
    SHEDLOCK("ShedLock, 500 ms", 500);

    /** A successor that has not written by then is recorded with this time. */
    public static final long MILLIS_MAX = 8_000;

    public final long ttlMillis;
    public final String title;

    TakeOver(String title, long ttlMillis) {
        this.title = title;
        this.ttlMillis = ttlMillis;
    }
}
