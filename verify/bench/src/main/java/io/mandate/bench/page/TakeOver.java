package io.mandate.bench.page;

/** The settings for which the time to the first guarded write is measured. */
public enum TakeOver {
    SHORT("TTL of 500 ms", 500),
    SHORT_ON_MYSQL("TTL of 500 ms, MySQL", 500),
    DEFAULTS("default TTL of 5 s", 5_000),
    EARLY("the same with early take-over", 5_000),
    RELEASED("RELEASE, TTL of 1 s", 1_000),
    RELEASED_ON_MYSQL("RELEASE, TTL of 1 s, MySQL", 1_000),
    SHEDLOCK("ShedLock, 500 ms", 500);

    /** A successor that has not written by then is recorded with this time. */
    public static final long MILLIS_MAX = 8_000;

    public final long ttlMillis;
    private final String title;

    TakeOver(String title, long ttlMillis) {
        this.title = title;
        this.ttlMillis = ttlMillis;
    }

    /** The label of the setting's rows, with the name of the release that was measured. */
    public String title(Findings findings) {
        return title.replace("RELEASE", findings.fact("release").orElse("release"));
    }
}
